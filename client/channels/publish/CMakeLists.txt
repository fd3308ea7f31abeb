add_library(shoal_publish STATIC
  assign.cpp named_release.cpp release_diff.cpp
  change_plan.cpp channel_file.cpp channel_root.cpp channel_state.cpp current_release.cpp fleet_channels.cpp fleet_wait.cpp
  follow_request.cpp key_files.cpp local_daemon.cpp publish.cpp publisher.cpp
  release_content.cpp release_layout.cpp renew.cpp rollback.cpp rollout.cpp settled_files.cpp
  playlist.cpp release_sample.cpp selection_snapshot.cpp served_releases.cpp
  channel_upkeep.cpp directory_scanner.cpp release_rule.cpp selection_publisher.cpp watch_directory.cpp watch_warnings.cpp)
target_link_libraries(shoal_publish PUBLIC shoal_client_channels shoal_output PRIVATE shoal_client_fleet shoal_swarm_engine shoal_warnings)
