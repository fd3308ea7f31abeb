add_subdirectory(disk)
add_subdirectory(policy)
add_subdirectory(plugin)

add_library(shoal_swarm STATIC
  alert_translation.cpp
  announcer.cpp
  certificate_lookup.cpp
  dht_items.cpp
  dormant_torrents.cpp
  idle_torrents.cpp
  layer_waits.cpp
  network_profile.cpp
  piece_layers.cpp
  reannounce_rule.cpp
  session_settings.cpp
  session_torrents.cpp
  slow_reason.cpp
  steady_rate.cpp
  torrent_control.cpp
  torrent_params.cpp
  torrent_plugins.cpp
  torrent_session.cpp
  torrent_status.cpp
  tracker_exchange.cpp
  trust.cpp
  udp_trackers.cpp)
target_link_libraries(shoal_swarm
  PUBLIC shoal_common shoal_metrics
  PRIVATE shoal_disk shoal_fetch shoal_magnet shoal_source shoal_swarm_plugin LibtorrentRasterbar::torrent-rasterbar OpenSSL::Crypto shoal_warnings)
target_precompile_headers(shoal_swarm PRIVATE <libtorrent/session.hpp> <libtorrent/alert_types.hpp>)
