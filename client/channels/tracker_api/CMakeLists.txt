add_library(shoal_client_channels STATIC
  channel_tracker.cpp
  channel_trackers.cpp
  head_feed.cpp
  host_reports.cpp
  newest_root.cpp
  rollout_waves.cpp
  root_feed.cpp
  said_head.cpp
  tracker_links.cpp
  watcher_heartbeat.cpp)
target_link_libraries(shoal_client_channels
  PUBLIC shoal_channel shoal_client_fleet
  PRIVATE nlohmann_json::nlohmann_json shoal_warnings)
