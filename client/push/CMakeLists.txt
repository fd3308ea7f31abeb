add_library(shoal_push STATIC
  addresses.cpp
  agent.cpp
  agent_link.cpp
  broadcasts.cpp
  chmod_rules.cpp
  dry_run.cpp
  host_connection.cpp
  host_status.cpp
  hosts.cpp
  installer.cpp
  introductions.cpp
  inventory.cpp
  launch_queue.cpp
  launcher.cpp
  launcher_process.cpp
  launches.cpp
  network_settings.cpp
  node_connection.cpp
  old_agent.cpp
  origin.cpp
  peer_graph.cpp
  protocol.cpp
  push.cpp
  push_report.cpp
  relay_tree.cpp
  sealed_message.cpp
  shared_steps.cpp
  slurm.cpp
  source_content.cpp
  source_identity.cpp
  source_tree.cpp
  tls_choice.cpp
  tunnel_end.cpp
  tunnels.cpp)
target_link_libraries(shoal_push PUBLIC shoal_receive shoal_replacement shoal_output PRIVATE shoal_portable shoal_hashing OpenSSL::Crypto ZLIB::ZLIB shoal_warnings)
target_compile_options(shoal_push PRIVATE ${SHOAL_FRONT_END})
