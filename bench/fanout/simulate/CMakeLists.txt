# Fan-out of one file in simulated time, driven by the client's own swarm policy.
add_library(shoal_simulate STATIC links.cpp membership.cpp origins.cpp scenario.cpp transfers.cpp zones.cpp)
target_link_libraries(shoal_simulate PUBLIC shoal_policy PRIVATE shoal_common shoal_warnings)

add_executable(shoal-simulate main.cpp)
target_link_libraries(shoal-simulate PRIVATE shoal_simulate shoal_cli nlohmann_json::nlohmann_json shoal_warnings)
target_compile_options(shoal-simulate PRIVATE $<$<CONFIG:Release>:-Og>)  # it only parses options
