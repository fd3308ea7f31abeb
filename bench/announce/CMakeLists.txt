# Not part of `all`: cmake --build --preset release --target udp_load
add_executable(udp_load EXCLUDE_FROM_ALL udp_load.cpp)
target_link_libraries(udp_load PRIVATE shoal_warnings)
