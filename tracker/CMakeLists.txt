add_subdirectory(protocol)
add_subdirectory(swarm)
add_subdirectory(store)
add_subdirectory(shared)
add_subdirectory(access)
add_subdirectory(channels)
add_subdirectory(desk)
add_subdirectory(udp)
add_subdirectory(web)

# An announce's way through the program: g++ 12 inlines what runs for each peer of an answer with -O3 only.
foreach(room IN ITEMS access desk protocol swarm udp)
  target_compile_options(shoal_tracker_${room} PRIVATE $<$<CONFIG:Release>:-O3>)
endforeach()

add_executable(shoal-tracker main.cpp app.cpp options.cpp service.cpp sharing.cpp)
target_link_libraries(shoal-tracker PRIVATE
  shoal_cli shoal_http shoal_metrics shoal_tracker_access shoal_tracker_channels shoal_tracker_desk shoal_tracker_shared shoal_tracker_store shoal_tracker_swarm shoal_tracker_udp shoal_tracker_web shoal_warnings)
install(TARGETS shoal-tracker RUNTIME DESTINATION "${CMAKE_INSTALL_BINDIR}")
shoal_manual(shoal-tracker)
