configure_file(base/version.cpp.in version.cpp @ONLY)

add_library(shoal_common STATIC
  base/digest.cpp
  base/error.cpp
  base/log.cpp
  base/rate_meter.cpp
  net/authorities.cpp
  net/daemon_sockets.cpp
  net/host_and_port.cpp
  net/host_list.cpp
  net/interface_addresses.cpp
  net/ip_address.cpp
  net/ip_network.cpp
  net/kernel_routes.cpp
  net/resolve_name.cpp
  net/socket_address.cpp
  net/socket_user.cpp
  net/tcp_health.cpp
  posix/child_process.cpp
  posix/control_groups.cpp
  posix/copy_bytes.cpp
  posix/empty_folders.cpp
  posix/file_io.cpp
  posix/file_lock.cpp
  posix/file_stamp.cpp
  posix/list_directory.cpp
  posix/live_lines.cpp
  posix/local_user.cpp
  posix/lost_writes.cpp
  posix/mount_table.cpp
  posix/move_file.cpp
  posix/open_files.cpp
  posix/parallel_for.cpp
  posix/poller.cpp
  posix/portable_runtime.cpp
  posix/reload_signal.cpp
  posix/rename.cpp
  posix/run_program.cpp
  posix/secret_file.cpp
  posix/service_notifier.cpp
  posix/standard_error.cpp
  posix/stop_signal.cpp
  posix/text_file.cpp
  posix/thread_pool.cpp
  posix/usable_cores.cpp
  posix/usable_memory.cpp
  posix/wake_event.cpp
  posix/writer_watch.cpp
  text/base64.cpp
  text/bencode_writer.cpp
  text/display_width.cpp
  text/dump_json.cpp
  text/hex.cpp
  text/nearest.cpp
  text/parse_json.cpp
  text/percent_encoding.cpp
  text/printable.cpp
  text/text.cpp
  text/units.cpp
  text/url_secrets.cpp
  "${CMAKE_CURRENT_BINARY_DIR}/version.cpp")
# A new version then compiles nothing else.
set_source_files_properties("${CMAKE_CURRENT_BINARY_DIR}/version.cpp" PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
# It defines a macro for the headers of OpenSSL.
set_source_files_properties(base/digest.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON SKIP_PRECOMPILE_HEADERS ON)
target_link_libraries(shoal_common
  PUBLIC fmt::fmt Threads::Threads
  PRIVATE shoal_warnings OpenSSL::Crypto spdlog::spdlog nlohmann_json::nlohmann_json)

# Separate from shoal_common, because the tracker does not use libcurl. The others load it at its first use.
add_library(shoal_url STATIC net/libcurl.cpp net/url.cpp)
target_include_directories(shoal_url SYSTEM PUBLIC "$<TARGET_PROPERTY:CURL::libcurl,INTERFACE_INCLUDE_DIRECTORIES>")
target_link_libraries(shoal_url PUBLIC shoal_common PRIVATE ${CMAKE_DL_LIBS} shoal_warnings)

add_subdirectory(cli)
add_subdirectory(fetch)
add_subdirectory(fleet)
add_subdirectory(http)
add_subdirectory(metrics)
