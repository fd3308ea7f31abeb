add_subdirectory(policy)
add_subdirectory(swarm)
add_subdirectory(fleet)
add_subdirectory(session)
add_subdirectory(hooks)
add_subdirectory(metainfo)
add_subdirectory(content)
add_subdirectory(receive)
add_subdirectory(webseed)
add_subdirectory(channels/tracker_api)
add_subdirectory(mirror)
add_subdirectory(daemon)
add_subdirectory(channels/follow)
add_subdirectory(doctor)
add_subdirectory(remote)
add_subdirectory(remote/preheat)
add_subdirectory(output)
add_subdirectory(send)
add_subdirectory(channels/publish)
add_subdirectory(channels/init)
add_subdirectory(portable)
add_subdirectory(push)

add_executable(shoal
  app.cpp
  commands/add.cpp
  commands/channel.cpp
  commands/common_options.cpp
  commands/control.cpp
  commands/daemon.cpp
  commands/daemon_config.cpp
  commands/dht_node.cpp
  commands/doctor.cpp
  commands/fleet.cpp
  commands/follow.cpp
  commands/get.cpp
  commands/init.cpp
  commands/inspect.cpp
  commands/key.cpp
  commands/mirror.cpp
  commands/options.cpp
  commands/portable.cpp
  commands/publish.cpp
  commands/push.cpp
  commands/push_launch.cpp
  commands/push_network.cpp
  commands/seed.cpp
  commands/share.cpp
  commands/wait.cpp
  main.cpp
  session/internals/timer_clock.cpp)
target_link_libraries(shoal
  PRIVATE shoal_doctor shoal_each shoal_init shoal_portable shoal_preheat shoal_publish shoal_push shoal_swarm_engine shoal_tree_options shoal_cli shoal_warnings)
target_compile_options(shoal PRIVATE ${SHOAL_FRONT_END})
target_precompile_headers(shoal PRIVATE <CLI/CLI.hpp> <nlohmann/json.hpp>)
install(TARGETS shoal RUNTIME DESTINATION "${CMAKE_INSTALL_BINDIR}")
shoal_manual(shoal)
