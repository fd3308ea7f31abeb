set(readers reader.cpp bencode_change.cpp answer_readers.cpp channel_readers.cpp daemon_readers.cpp file_readers.cpp
  manifest_readers.cpp peer_readers.cpp torrent_readers.cpp tracker_readers.cpp)
set(libraries shoal_swarm shoal_swarm_engine shoal_client_channels shoal_channel shoal_daemon shoal_remote shoal_content shoal_swarm_plugin
  shoal_swarm_policy shoal_magnet shoal_each shoal_manifest shoal_chunks shoal_hashing shoal_tracker_shared shoal_tracker_web
  shoal_tracker_access shoal_tracker_protocol shoal_http shoal_cli CLI11::CLI11 LibtorrentRasterbar::torrent-rasterbar Boost::headers)

shoal_unit_test(fuzz_tests LIBRARIES ${libraries} SOURCES ${readers} readers_test.cpp)
target_compile_definitions(fuzz_tests PRIVATE "SHOAL_FUZZ_CORPUS=\"${CMAKE_CURRENT_SOURCE_DIR}/corpus\"")

if(SHOAL_SANITIZE MATCHES "fuzzer")  # the presets `fuzz` and `clang`
  add_executable(fuzz_readers ${readers} fuzz_main.cpp)
  target_link_libraries(fuzz_readers PRIVATE ${libraries} GTest::gmock shoal_warnings)
  target_link_options(fuzz_readers PRIVATE -fsanitize=fuzzer)
endif()
