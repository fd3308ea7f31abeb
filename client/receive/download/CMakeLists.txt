add_library(shoal_download STATIC
  download.cpp
  download_claim.cpp
  download_health.cpp
  get_queue.cpp
  linger_rule.cpp
  progress_sum.cpp
  replaced_files.cpp
  saved_download.cpp
  tracker_health.cpp)
target_link_libraries(shoal_download
  PUBLIC shoal_content shoal_receive shoal_session shoal_torrent shoal_webseed shoal_metainfo shoal_manifest shoal_common
  PRIVATE shoal_hashing shoal_hooks shoal_warnings)
