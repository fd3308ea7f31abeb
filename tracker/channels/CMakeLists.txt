add_library(shoal_tracker_channels STATIC channel_feed.cpp channel_log.cpp channel_recovery.cpp channel_table.cpp
  channel_view.cpp host_list.cpp host_table.cpp machine_table.cpp package_handout.cpp)
target_link_libraries(shoal_tracker_channels PUBLIC shoal_channel PRIVATE shoal_warnings)
