add_library(shoal_remote STATIC
  add_request.cpp audit.cpp content_wait.cpp daemon_trust.cpp daemons.cpp fleet.cpp fleet_hosts.cpp fleet_torrents.cpp mirror_calls.cpp row_order.cpp rpc_client.cpp torrent_calls.cpp torrent_match.cpp
  torrent_row.cpp)
target_link_libraries(shoal_remote PUBLIC shoal_client_fleet nlohmann_json::nlohmann_json PRIVATE shoal_content shoal_warnings)
