set(groups answer channel daemon file fleet manifest peer push torrent tracker)
list(TRANSFORM groups APPEND _readers.cpp OUTPUT_VARIABLE readers)
list(PREPEND readers reader.cpp require.cpp bencode_change.cpp)
set(libraries shoal_session shoal_swarm shoal_swarm_engine shoal_client_channels shoal_channel shoal_daemon shoal_remote shoal_content shoal_session_plugins
  shoal_push shoal_receive shoal_fleet shoal_policy shoal_magnet shoal_each shoal_manifest shoal_chunks shoal_hashing shoal_tracker_shared shoal_tracker_web
  shoal_tracker_access shoal_tracker_protocol shoal_http shoal_cli CLI11::CLI11 LibtorrentRasterbar::torrent-rasterbar Boost::headers)

shoal_unit_test(fuzz_tests LIBRARIES ${libraries} SOURCES ${readers} readers_test.cpp)
set(corpus "SHOAL_FUZZ_CORPUS=\"${CMAKE_CURRENT_SOURCE_DIR}/corpus\"")
target_compile_definitions(fuzz_tests PRIVATE ${corpus} SHOAL_FUZZ_READERS=all_readers SHOAL_FUZZ_CHANGES=4000)

shoal_socket_test(fuzz_session_tests LIBRARIES ${libraries} SOURCES session_readers.cpp require.cpp bencode_change.cpp readers_test.cpp)
target_compile_definitions(fuzz_session_tests PRIVATE ${corpus} SHOAL_FUZZ_READERS=session_readers SHOAL_FUZZ_CHANGES=1000)

# libFuzzer clears and reads a counter for each edge of its program after each input, which takes longer than most readers do. So each
# group of readers is a program, and the linker leaves out all code that the group cannot reach, with its counters.
if(SHOAL_SANITIZE MATCHES "fuzzer")  # the presets `fuzz`, `fuzz-fast` and `clang`
  add_library(fuzzed_readers STATIC ${readers} session_readers.cpp)
  target_link_libraries(fuzzed_readers PRIVATE ${libraries} GTest::gmock shoal_warnings)
  target_compile_options(fuzzed_readers PRIVATE -ffunction-sections -fdata-sections)
  add_custom_target(fuzz_readers)
  foreach(group IN LISTS groups ITEMS session)
    set(program fuzz_${group}_readers)
    add_executable(${program} fuzz_main.cpp)
    target_compile_definitions(${program} PRIVATE SHOAL_FUZZ_READERS=${group}_readers)
    target_link_libraries(${program} PRIVATE fuzzed_readers shoal_common shoal_warnings)
    target_link_options(${program} PRIVATE -fsanitize=fuzzer LINKER:--gc-sections,-z,start-stop-gc)
    add_dependencies(fuzz_readers ${program})
  endforeach()
endif()
