add_library(shoal_torrent STATIC engine.cpp promised_space.cpp torrent.cpp)
target_link_libraries(shoal_torrent PUBLIC shoal_content shoal_receive shoal_swarm PRIVATE shoal_warnings)
