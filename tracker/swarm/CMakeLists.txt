add_library(shoal_tracker_swarm STATIC peer_blocks.cpp peer_list.cpp progress_count.cpp selection.cpp shard.cpp shard_changes.cpp shard_merge.cpp shard_progress.cpp shard_views.cpp size_estimate.cpp swarm_index.cpp swarm_table.cpp)
target_link_libraries(shoal_tracker_swarm PUBLIC shoal_common PRIVATE shoal_warnings)
