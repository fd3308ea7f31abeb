add_library(shoal_content STATIC
  background_check.cpp
  content_watch.cpp
  existing_content.cpp
  file_copy.cpp
  file_jobs.cpp
  file_selection.cpp
  flush_queue.cpp
  free_space.cpp
  hard_links.cpp
  private_directory.cpp
  resume_record.cpp
  rewritten_files.cpp
  verified_note.cpp)
target_link_libraries(shoal_content
  PUBLIC shoal_metainfo shoal_manifest shoal_chunks shoal_common
  PRIVATE nlohmann_json::nlohmann_json OpenSSL::Crypto shoal_warnings)
