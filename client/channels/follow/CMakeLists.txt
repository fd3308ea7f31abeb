add_library(shoal_follow STATIC
  assigned_channels.cpp
  channel_followers.cpp
  follow_hooks.cpp
  follow_options.cpp
  follow_plan.cpp
  follow_record.cpp
  follow_store.cpp
  follow_view.cpp
  follower.cpp
  follower_reports.cpp
  freed_space.cpp
  item_exchange.cpp
  kept_releases.cpp
  linked_tree.cpp
  local_releases.cpp
  package_fetch.cpp
  package_swarm.cpp
  release_fetch.cpp
  release_folders.cpp
  release_hooks.cpp release_marker.cpp
  release_readers.cpp
  release_request.cpp
  space_shortage.cpp
  trusted_head.cpp
  unfollowed_releases.cpp)
target_link_libraries(shoal_follow
  PUBLIC shoal_daemon shoal_session shoal_receive shoal_manifest shoal_client_channels
  PRIVATE shoal_warnings nlohmann_json::nlohmann_json)
