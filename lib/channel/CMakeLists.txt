add_library(shoal_channel STATIC
  bencode_reader.cpp
  change.cpp
  channel_name.cpp
  ed25519.cpp
  expiry.cpp
  head.cpp
  host_rules.cpp
  minisign.cpp
  package_torrent.cpp
  publication.cpp
  ratchet.cpp
  release.cpp
  release_item.cpp
  release_manifest.cpp
  reports.cpp
  rollout_record.cpp
  root.cpp
  root_draft.cpp
  wave.cpp)
target_link_libraries(shoal_channel
  PUBLIC shoal_common
  PRIVATE shoal_manifest OpenSSL::Crypto nlohmann_json::nlohmann_json shoal_warnings)
