add_library(shoal_join STATIC
  command_script.cpp
  disk_use.cpp
  fleet_agent.cpp
  host_agents.cpp
  host_daemon.cpp
  host_join.cpp
  host_leave.cpp
  host_record.cpp
  host_service.cpp
  installed_copy.cpp
  known_hosts.cpp
  local_tracker.cpp
  user_service.cpp)
target_link_libraries(shoal_join PUBLIC shoal_push shoal_publish PRIVATE shoal_init shoal_portable shoal_warnings)
