add_library(shoal_node STATIC
  containerd_config.cpp hosts_directory.cpp hosts_file.cpp later_directories.cpp node_agent.cpp node_api.cpp
  node_channels.cpp node_status.cpp tracker_name.cpp)
target_link_libraries(shoal_node PUBLIC shoal_preheat PRIVATE shoal_fetch shoal_publish shoal_warnings)
target_include_directories(shoal_node SYSTEM PRIVATE $<TARGET_PROPERTY:tomlplusplus::tomlplusplus,INTERFACE_INCLUDE_DIRECTORIES>)
