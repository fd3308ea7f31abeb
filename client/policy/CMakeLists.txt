# Pure: no libtorrent, no clock, no sockets. The plugin and the simulator in bench/fanout drive the same code.
add_library(shoal_policy STATIC
  leecher.cpp
  link_window.cpp
  origin_set.cpp
  piece_book.cpp
  places.cpp
  ration.cpp
  ration_state.cpp
  request_depth.cpp
  roster.cpp
  served_peers.cpp
  standard_share.cpp
  suppliers.cpp
  wanted_pieces.cpp
  window.cpp
  zones/election.cpp
  zones/import_grants.cpp
  zones/piece_imports.cpp
  zones/supplier_rates.cpp
  zones/zone_member.cpp
  zones/zone_turns.cpp)
target_link_libraries(shoal_policy PRIVATE shoal_warnings)
