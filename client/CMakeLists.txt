add_subdirectory(swarm)
add_subdirectory(source)
add_subdirectory(content)
add_subdirectory(webseed)
add_subdirectory(channels)
add_subdirectory(download)
add_subdirectory(daemon)
add_subdirectory(doctor)
add_subdirectory(remote)

add_executable(shoal
  main.cpp
  app.cpp
  timer_clock.cpp
  commands/add.cpp
  commands/add_request.cpp
  commands/channel.cpp
  commands/channel_bundle.cpp
  commands/channel_file.cpp
  commands/channel_latest.cpp
  commands/channel_register.cpp
  commands/channel_root.cpp
  commands/channel_status.cpp
  commands/common_options.cpp
  commands/daemon.cpp
  commands/daemon_config.cpp
  commands/daemon_state.cpp
  commands/dht_node.cpp
  commands/doctor.cpp
  commands/done_hook.cpp
  commands/fleet.cpp
  commands/fleet_hosts.cpp
  commands/fleet_report.cpp
  commands/follow.cpp
  commands/get.cpp
  commands/key.cpp
  commands/limit.cpp
  commands/list.cpp
  commands/local_daemon.cpp
  commands/pause.cpp
  commands/publish.cpp
  commands/publisher.cpp
  commands/rate_limits.cpp
  commands/release_content.cpp
  commands/remove.cpp
  commands/report.cpp
  commands/resume.cpp
  commands/rollback.cpp
  commands/rollout.cpp
  commands/rpc_options.cpp
  commands/rpc_secret.cpp
  commands/seed.cpp
  commands/seeding.cpp
  commands/served_content.cpp
  commands/session_events.cpp
  commands/share.cpp
  commands/share_each.cpp
  commands/status.cpp
  commands/top.cpp
  commands/torrent_list_options.cpp
  commands/verify.cpp)
target_link_libraries(shoal
  PRIVATE shoal_channel shoal_client_channels shoal_doctor shoal_download shoal_each shoal_origin shoal_remote shoal_swarm_engine
    shoal_tree_options shoal_cli nlohmann_json::nlohmann_json shoal_warnings)
target_compile_options(shoal PRIVATE ${SHOAL_FRONT_END})
target_precompile_headers(shoal PRIVATE <CLI/CLI.hpp> <nlohmann/json.hpp>)
install(TARGETS shoal RUNTIME DESTINATION "${CMAKE_INSTALL_BINDIR}")
shoal_manual(shoal)
