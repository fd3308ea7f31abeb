add_library(shoal_sources STATIC
  aws_profile.cpp content_source.cpp crc.cpp file_digest.cpp http_source.cpp hub_cache_source.cpp hub_location.cpp hub_source.cpp
  local_source.cpp rate_limit.cpp refusal.cpp registry_token.cpp release_store.cpp remote_file.cpp remote_listing.cpp remote_request.cpp request_gate.cpp
  request_limit.cpp retry_rule.cpp s3_access.cpp s3_credentials.cpp s3_digest.cpp s3_listing.cpp s3_object.cpp s3_prefix_source.cpp s3_signature.cpp
  s3_source.cpp web_address.cpp)
target_link_libraries(shoal_sources
  PUBLIC shoal_manifest shoal_hashing shoal_common OpenSSL::Crypto
  PRIVATE shoal_fetch EXPAT::EXPAT LibtorrentRasterbar::torrent-rasterbar nlohmann_json::nlohmann_json shoal_warnings)
