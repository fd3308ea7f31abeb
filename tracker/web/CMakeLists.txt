# The page travels inside the program.
file(GLOB page_paths CONFIGURE_DEPENDS page/*.html page/*.css page/*.js)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${page_paths})
set(page_files "")
foreach(path IN LISTS page_paths)
  cmake_path(GET path FILENAME name)
  file(READ "${path}" content)
  string(APPEND page_files "PageFile{\"${name}\", R\"PAGE(${content})PAGE\"},\n")
endforeach()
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
# A change of the page then compiles only this file.
set_source_files_properties("${CMAKE_CURRENT_BINARY_DIR}/page.cpp" PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
