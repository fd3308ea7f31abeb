add_library(shoal_staging STATIC
  staging/delivery_note.cpp
  staging/finish_move.cpp
  staging/finish_tree.cpp
  staging/flush_watch.cpp
  staging/legacy_staging.cpp
  staging/letter_case.cpp
  staging/link_check.cpp
  staging/mount_points.cpp
  staging/overlap.cpp
  staging/progress_marker.cpp
  staging/remove_content.cpp
  staging/staging_folder.cpp
  update/access.cpp
  update/directories.cpp
  update/move_aside.cpp
  update/renames.cpp
  update/stand_in.cpp
  update/tree_comparison.cpp
  update/tree_update.cpp
  update/update_plan.cpp
  update/update_steps.cpp)
target_link_libraries(shoal_staging PUBLIC shoal_content PRIVATE shoal_warnings)

add_library(shoal_reuse STATIC reuse/chunk_layout.cpp reuse/chunk_reuse.cpp reuse/reuse.cpp reuse/shared_files.cpp)
target_link_libraries(shoal_reuse PUBLIC shoal_content PRIVATE shoal_warnings)

add_subdirectory(replacement)

add_library(shoal_receive STATIC destination.cpp exact_delivery.cpp destination_check.cpp staged_files.cpp store_seed.cpp stored_destination.cpp transfer.cpp)
target_link_libraries(shoal_receive PUBLIC shoal_replacement shoal_reuse shoal_sources shoal_swarm shoal_webseed PRIVATE shoal_warnings)

add_subdirectory(download)
