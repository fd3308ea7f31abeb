add_library(shoal_mirror STATIC
  cache/blob_cache.cpp
  cache/blob_directory.cpp
  cache/blob_file.cpp
  cache/blob_id.cpp
  cache/blob_supply.cpp
  cache/cache_entry.cpp
  cache/fetch_rule.cpp
  cache/leases.cpp
  cache/mirror_options.cpp
  cache/piece_feed.cpp
  cache/remote_blob.cpp
  cache/sent_prefixes.cpp
  cache/verifier.cpp
  mirror.cpp
  web/blob_response.cpp
  web/exchange.cpp
  web/hub_routes.cpp
  web/registry_routes.cpp
  web/registry_tokens.cpp
  web/routes.cpp
  web/upstream_client.cpp)
target_link_libraries(shoal_mirror
  PUBLIC shoal_common shoal_fetch shoal_http shoal_receive shoal_sources
  PRIVATE shoal_metrics shoal_url shoal_warnings nlohmann_json::nlohmann_json)
