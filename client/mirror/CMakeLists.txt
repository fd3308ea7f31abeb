add_library(shoal_mirror STATIC
  allowed_clients.cpp
  answers/answer_sharing.cpp
  answers/answer_store.cpp
  answers/public_answers.cpp
  cache/blob_cache.cpp
  cache/blob_directory.cpp
  cache/blob_file.cpp
  cache/blob_handle.cpp
  cache/blob_id.cpp
  cache/blob_supply.cpp
  cache/cache_entry.cpp
  cache/cache_limit.cpp
  cache/fetch_pause.cpp
  cache/fetch_rule.cpp
  cache/leases.cpp
  cache/mirror_options.cpp
  cache/piece_feed.cpp
  cache/range_check.cpp
  cache/remote_blob.cpp
  cache/sent_prefixes.cpp
  cache/tracker_servers.cpp
  cache/verifier.cpp
  mirror.cpp
  preheat_jobs.cpp
  s3/object_response.cpp
  s3/store_request.cpp
  s3/store_routes.cpp
  web/blob_response.cpp
  web/credentials.cpp
  web/exchange.cpp
  web/failure.cpp
  web/hub_answers.cpp
  web/hub_routes.cpp
  web/registry_manifests.cpp
  web/registry_routes.cpp
  web/repository.cpp
  web/request_counters.cpp
  web/routes.cpp
  web/token_route.cpp
  web/upstream_choice.cpp
  web/upstream_client.cpp
  web/upstream_tokens.cpp)
# g++ keeps xxHash's state in registers only with -O3, which doubles its speed.
set_source_files_properties(cache/range_check.cpp PROPERTIES COMPILE_OPTIONS $<$<CONFIG:Release>:-O3>)
target_link_libraries(shoal_mirror
  PUBLIC shoal_common shoal_fetch shoal_http shoal_receive shoal_sources
  PRIVATE shoal_metrics shoal_preheat shoal_url shoal_warnings shoal_xxhash SQLiteCpp nlohmann_json::nlohmann_json)
