# Another client to race against: libtorrent as it comes.
# Not part of `all`: cmake --build --preset release --target libtorrent_peer
add_executable(libtorrent_peer EXCLUDE_FROM_ALL libtorrent_peer.cpp)
target_link_libraries(libtorrent_peer PRIVATE LibtorrentRasterbar::torrent-rasterbar CLI11::CLI11 shoal_warnings)

# These slow the clocks and the threads of the programs that race; part of `all` for their tests, never installed. They are loaded into programs
# of others, written in C among them: they need the C library and nothing else, and no sanitizer, which would have to be there before them.
foreach(library time_scale slow_cpu)
  add_library(${library} MODULE ${library}.cpp)
  target_link_libraries(${library} PRIVATE shoal_warnings ${CMAKE_DL_LIBS})
  target_compile_options(${library} PRIVATE -O2 -fno-exceptions -fno-rtti -fno-sanitize=all -U_FORTIFY_SOURCE)
  target_link_options(${library} PRIVATE -fno-sanitize=all -Wl,--as-needed -Wl,--no-undefined)
  set_target_properties(${library} PROPERTIES LIBRARY_OUTPUT_DIRECTORY "${CMAKE_RUNTIME_OUTPUT_DIRECTORY}" DISABLE_PRECOMPILE_HEADERS ON)
endforeach()

add_subdirectory(simulate)
