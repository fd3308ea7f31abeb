add_library(shoal_tracker_protocol STATIC announce_query.cpp answer.cpp connection_id.cpp query.cpp udp_packet.cpp)
target_link_libraries(shoal_tracker_protocol PUBLIC shoal_common PRIVATE shoal_warnings)
