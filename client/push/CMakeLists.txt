add_library(shoal_push STATIC
  addresses.cpp
  agent.cpp
  agent_link.cpp
  chmod_rules.cpp
  dry_run.cpp
  host_list.cpp
  host_status.cpp
  installer.cpp
  introductions.cpp
  launcher.cpp
  launcher_process.cpp
  live_lines.cpp
  old_agent.cpp
  origin.cpp
  peer_graph.cpp
  poller.cpp
  protocol.cpp
  push.cpp
  push_report.cpp
  source_identity.cpp
  source_tree.cpp)
target_link_libraries(shoal_push PUBLIC shoal_receive shoal_seeding PRIVATE shoal_hashing shoal_portable OpenSSL::Crypto shoal_warnings)
target_compile_options(shoal_push PRIVATE ${SHOAL_FRONT_END})
