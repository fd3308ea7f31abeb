configure_file(version.cpp.in version.cpp @ONLY)

add_library(shoal_common STATIC
  base64.cpp
  bencode_writer.cpp
  display_width.cpp
  empty_folders.cpp
  error.cpp
  file_io.cpp
  file_lock.cpp
  growing_file.cpp
  hex.cpp
  ip_address.cpp
  ip_network.cpp
  log.cpp
  move_file.cpp
  nearest.cpp
  open_files.cpp
  parse_json.cpp
  percent_encoding.cpp
  printable.cpp
  progress_line.cpp
  rate_meter.cpp
  reload_signal.cpp
  rename.cpp
  secret_file.cpp
  service_notifier.cpp
  socket_address.cpp
  standard_error.cpp
  stop_signal.cpp
  sync_file_systems.cpp
  text.cpp
  text_file.cpp
  url_secrets.cpp
  units.cpp
  wake_event.cpp
  "${CMAKE_CURRENT_BINARY_DIR}/version.cpp")
target_include_directories(shoal_common PUBLIC "${PROJECT_SOURCE_DIR}")
target_link_libraries(shoal_common
  PUBLIC fmt::fmt Threads::Threads
  PRIVATE shoal_warnings spdlog::spdlog nlohmann_json::nlohmann_json)

add_subdirectory(cli)
add_subdirectory(fetch)
add_subdirectory(http)
add_subdirectory(metrics)
