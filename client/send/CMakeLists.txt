add_library(shoal_send STATIC
  content_snapshot.cpp download_cache.cpp hash_checkpoints.cpp hash_file.cpp local_copy.cpp prepare.cpp range_fetcher.cpp
  read_ahead.cpp remote_content.cpp seed.cpp seeder.cpp source_check.cpp source_mounts.cpp source_record.cpp user_cache.cpp)
target_link_libraries(shoal_send PUBLIC shoal_content shoal_session shoal_sources shoal_torrent PRIVATE nlohmann_json::nlohmann_json shoal_warnings)
