add_library(shoal_tracker_channels STATIC attention.cpp channel_feed.cpp channel_log.cpp channel_recovery.cpp channel_table.cpp
  channel_view.cpp package_handout.cpp report_table.cpp rollout_history.cpp)
target_link_libraries(shoal_tracker_channels PUBLIC shoal_channel PRIVATE shoal_warnings nlohmann_json::nlohmann_json)
