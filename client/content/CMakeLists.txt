add_library(shoal_content STATIC
  arriving_file.cpp
  chunk_layout.cpp
  chunk_reuse.cpp
  content_snapshot.cpp
  content_watch.cpp
  existing_content.cpp
  file_jobs.cpp
  file_selection.cpp
  finish_move.cpp
  finish_tree.cpp
  free_space.cpp
  hard_links.cpp
  legacy_staging.cpp
  letter_case.cpp
  link_check.cpp
  mount_points.cpp
  overlap.cpp
  private_directory.cpp
  remove_content.cpp
  resume_record.cpp
  reuse.cpp
  shared_files.cpp
  source_check.cpp
  staging_folder.cpp
  verified_note.cpp)
target_link_libraries(shoal_content
  PUBLIC shoal_source shoal_manifest shoal_chunks shoal_common
  PRIVATE nlohmann_json::nlohmann_json OpenSSL::Crypto shoal_warnings)
