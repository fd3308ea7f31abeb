# libtorrent's plugin interface shows its internals: a plugin fits the one version that it was written against.
add_library(shoal_swarm_plugin STATIC
  added_places.cpp
  connection.cpp
  damage_watch.cpp
  equal_slots.cpp
  eviction_shield.cpp
  fading_rates.cpp
  fan_out.cpp
  first_dial.cpp
  have_batches.cpp
  item_talk.cpp
  known_supplier.cpp
  leecher_peer.cpp
  no_delay.cpp
  one_piece_peer.cpp
  origin_peer.cpp
  own_address.cpp
  passive_close.cpp
  place_keeper.cpp
  plain_handshake.cpp
  rack_dialling.cpp
  rack_key.cpp
  receive_window.cpp
  request_limits.cpp
  send_hold.cpp
  slot_peer.cpp
  standard_peer.cpp
  torrent_dialler.cpp
  torrent_policy.cpp
  transmission_nudge.cpp
  udp_receive_buffer.cpp
  udp_sockets.cpp
  upload_queue.cpp
  utp_refusal.cpp
  utp_window.cpp
  wire.cpp)
target_link_libraries(shoal_swarm_plugin
  PUBLIC shoal_swarm_policy shoal_common LibtorrentRasterbar::torrent-rasterbar
  PRIVATE shoal_warnings)
# libtorrent hides the type information of the internal classes that the plugins look at.
if(SHOAL_SANITIZE)
  target_compile_options(shoal_swarm_plugin PRIVATE $<$<CXX_COMPILER_ID:Clang>:-fno-sanitize=vptr>)
endif()
# It needs the kernel's own TCP header, which clashes with the C library's.
set_source_files_properties(receive_window.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
