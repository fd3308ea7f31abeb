add_subdirectory(disk)

# These use private members of libtorrent and Asio, among them a bit field, to which no pointer can be formed.
add_library(shoal_session_private STATIC
  internals/announced_id.cpp
  internals/dial_now.cpp
  internals/last_announces.cpp
  internals/library_version.cpp
  internals/payload_totals.cpp
  internals/pending_handshakes.cpp
  internals/peer_list.cpp
  internals/private_dht.cpp
  internals/tls_batches.cpp
  internals/tls_connection.cpp
  internals/tls_sockets.cpp)
target_link_libraries(shoal_session_private
  PUBLIC shoal_common LibtorrentRasterbar::torrent-rasterbar OpenSSL::SSL
  PRIVATE shoal_warnings)
target_compile_options(shoal_session_private PRIVATE -fno-access-control)

get_target_property(libtorrent_file LibtorrentRasterbar::torrent-rasterbar LOCATION)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS "${libtorrent_file}")
execute_process(COMMAND ${CMAKE_COMMAND} -E env LC_ALL=C "${CMAKE_READELF}" --notes "${libtorrent_file}" OUTPUT_VARIABLE notes ERROR_QUIET)
set(build_id unknown)
if(notes MATCHES "Build ID: ([0-9a-f]+)")
  set(build_id ${CMAKE_MATCH_1})
endif()
target_compile_definitions(shoal_session_private PRIVATE "SHOAL_LIBTORRENT_BUILD_ID=\"${build_id}\"")

add_library(shoal_session_plugins STATIC
  abuse/damage_log.cpp
  abuse/damage_watch.cpp
  abuse/place_keeper.cpp
  discovery/local_discovery.cpp
  discovery/lsd_link.cpp
  discovery/lsd_message.cpp
  discovery/refused_peers.cpp
  fanout/equal_slots.cpp
  fanout/fan_out.cpp
  fanout/fleet_peer.cpp
  fanout/have_batches.cpp
  fanout/leecher_peer.cpp
  fanout/origin_peer.cpp
  fanout/slot_peer.cpp
  fanout/standard_peer.cpp
  fanout/streamed_peer.cpp
  fanout/torrent_policy.cpp
  fanout/torrent_zone.cpp
  fanout/zone_peer.cpp
  internals/connection_state.cpp
  internals/handshake.cpp
  internals/send_hold.cpp
  internals/udp_sockets.cpp
  internals/unbound_address.cpp
  internals/utp_socket.cpp
  interop/added_places.cpp
  interop/request_limits.cpp
  interop/torrent_dialler.cpp
  interop/transmission_nudge.cpp
  interop/udp_receive_buffer.cpp
  interop/utp_refusal.cpp
  interop/utp_window.cpp
  items/item_talk.cpp
  membership/member_check.cpp
  membership/member_credentials.cpp
  membership/member_keys.cpp
  membership/member_proof.cpp
  membership/member_tls.cpp
  membership/refusal_log.cpp
  membership/tracker_trust.cpp
  membership/tracker_urls.cpp
  paths/allowed_addresses.cpp
  paths/card_list.cpp
  paths/card_traffic.cpp
  paths/fast_paths.cpp
  paths/host_cards.cpp
  paths/path_liveness.cpp
  paths/path_probe.cpp
  paths/path_table.cpp
  small_torrents/one_piece_peer.cpp
  small_torrents/upload_queue.cpp
  torrent/piece_layers.cpp
  transport/crossed_connections.cpp
  transport/yielding_sockets.cpp
  wire/tcp_state.cpp
  transport/own_address.cpp
  transport/plain_handshake.cpp
  transport/socket_tuning.cpp
  wire/connection.cpp
  wire/wire.cpp)
target_link_libraries(shoal_session_plugins
  PUBLIC shoal_policy shoal_session_private shoal_swarm shoal_common LibtorrentRasterbar::torrent-rasterbar
  PRIVATE shoal_fleet OpenSSL::Crypto ${CMAKE_DL_LIBS} shoal_warnings)
# libtorrent hides the type information of the classes that internals/ uses.
if(SHOAL_SANITIZE)
  target_compile_options(shoal_session_plugins PRIVATE -fno-sanitize=vptr)
  target_compile_options(shoal_session_private PRIVATE -fno-sanitize=vptr)
endif()
# It needs the kernel's own TCP header, which clashes with the C library's.
set_source_files_properties(wire/tcp_state.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)

add_library(shoal_session STATIC
  abuse/metadata_limit.cpp
  alert_translation.cpp
  discovery/dht_rejoin.cpp
  discovery/dht_rounds.cpp
  discovery/peer_search.cpp
  discovery/tier_schedule.cpp
  dormant/announcer.cpp
  dormant/dormant_torrents.cpp
  dormant/idle_torrents.cpp
  dormant/tracker_exchange.cpp
  dormant/udp_trackers.cpp
  internals/certificate_lookup.cpp
  items/dht_items.cpp
  complete_activity.cpp
  exact_sources.cpp
  layer_waits.cpp
  listen_settings.cpp
  peer_finder.cpp
  plugin_events.cpp
  progress_reporter.cpp
  session_settings.cpp
  session_torrents.cpp
  sessions.cpp
  stripes/session_link.cpp
  stripes/stripe_layout.cpp
  stripes/stripe_sessions.cpp
  stripes/stripe_set.cpp
  stripes/stripe_view.cpp
  stripes/striped_torrent.cpp
  torrent/torrent_control.cpp
  torrent/torrent_params.cpp
  torrent/torrent_status.cpp
  torrent_plugins.cpp
  torrent_session.cpp
  trust.cpp)
target_link_libraries(shoal_session
  PUBLIC shoal_swarm
  PRIVATE shoal_disk shoal_fetch shoal_magnet shoal_metainfo shoal_session_plugins shoal_webseed OpenSSL::Crypto shoal_warnings)
target_precompile_headers(shoal_session PRIVATE <libtorrent/session.hpp> <libtorrent/alert_types.hpp>)
