# The page travels inside the program.
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS "${CMAKE_CURRENT_SOURCE_DIR}/page.html")
file(READ page.html SHOAL_PAGE_HTML)
configure_file(page.cpp.in page.cpp @ONLY)

add_library(shoal_tracker_web STATIC
  answer_routes.cpp
  answer_table.cpp
  api.cpp
  api_query.cpp
  channel_history.cpp channel_routes.cpp
  channel_status.cpp
  credentials.cpp
  fleet_gate.cpp
  head_streams.cpp
  host_report.cpp
  host_routes.cpp
  json_answer.cpp
  lease_routes.cpp
  partial_uploads.cpp
  registration.cpp
  routes.cpp
  status_json.cpp
  torrent_list.cpp
  torrent_registry.cpp
  vitals.cpp
  "${CMAKE_CURRENT_BINARY_DIR}/page.cpp")
target_link_libraries(shoal_tracker_web
  PUBLIC shoal_fleet shoal_http shoal_metrics shoal_tracker_channels shoal_tracker_swarm
  PRIVATE shoal_manifest shoal_tracker_access shoal_tracker_desk shoal_tracker_protocol shoal_warnings
    nlohmann_json::nlohmann_json)
