# The optimisation of each target in a release build. The quickstart, the tests and the packages all use these levels, so the tests
# do not compile the programs again. Include this file after the targets are defined.

# Code that runs for each block of content, or for each announce, keeps -O2.
set(data_path portable_launcher shoal_chunks shoal_common shoal_disk shoal_hashing shoal_http shoal_mirror shoal_policy shoal_reuse
  shoal_session_plugins shoal_session_private shoal_tracker_web)
# g++ inlines what runs for each peer of an announce only with -O3.
set(announce_path shoal_tracker_access shoal_tracker_desk shoal_tracker_protocol shoal_tracker_swarm shoal_tracker_udp)
# These parse options, print results, or run once for each command or release.
set(commands shoal shoal-tracker torrentgen shoal_cli shoal_client_channels shoal_client_fleet shoal_doctor shoal_each shoal_fleet
  shoal_follow shoal_hooks shoal_init shoal_node shoal_output shoal_portable shoal_preheat shoal_publish shoal_remote
  shoal_tree_options shoal_webseed)

shoal_targets_below("${PROJECT_SOURCE_DIR}" targets)
list(REMOVE_ITEM targets ${data_path})
foreach(target IN LISTS targets)
  get_target_property(type ${target} TYPE)
  if(target IN_LIST announce_path)
    target_compile_options(${target} PRIVATE $<$<CONFIG:Release>:-O3>)
  elseif(target IN_LIST commands)
    target_compile_options(${target} PRIVATE $<$<CONFIG:Release>:-Og>)
  elseif(type STREQUAL "STATIC_LIBRARY")
    target_compile_options(${target} PRIVATE $<$<CONFIG:Release>:-O1>)
  endif()
endforeach()

# The clang preset does not optimise, to compile quickly. The sanitized tests of these small libraries would then run for minutes.
if(CMAKE_CXX_FLAGS_DEBUG MATCHES "-O0" AND SHOAL_SANITIZE)
  foreach(target IN ITEMS shoal_chunks shoal_hashing shoal_policy)
    target_compile_options(${target} PRIVATE $<$<CONFIG:Debug>:-O1>)
  endforeach()
endif()
