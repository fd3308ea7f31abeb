# Statically linked, because it runs before any library of the archive is loaded. A push sends it to each host without shoal, so it must stay small.
add_executable(portable_launcher frames.cpp launcher.cpp relay.cpp relay_command.cpp tcp_sockets.cpp "${PROJECT_SOURCE_DIR}/lib/common/posix/poller.cpp")
target_link_libraries(portable_launcher PRIVATE shoal_warnings)
target_compile_options(portable_launcher PRIVATE -fno-sanitize=all)
target_link_options(portable_launcher PRIVATE -static -s -Wl,--gc-sections -fno-sanitize=all)
set_target_properties(portable_launcher PROPERTIES DISABLE_PRECOMPILE_HEADERS ON RUNTIME_OUTPUT_DIRECTORY "${CMAKE_CURRENT_BINARY_DIR}")

# Assembled without ccache, which does not notice a change of the embedded files.
add_custom_command(OUTPUT embedded.o
  COMMAND "${CMAKE_CXX_COMPILER}" -c -I "${PROJECT_SOURCE_DIR}" "${CMAKE_CURRENT_SOURCE_DIR}/embedded.s" -o embedded.o
  DEPENDS embedded.s portable_launcher "${PROJECT_SOURCE_DIR}/LICENSE"
  VERBATIM)

add_library(shoal_portable STATIC archive_file.cpp frames.cpp gzip.cpp libraries.cpp portable_archive.cpp relay.cpp system_tool.cpp
  tar.cpp tcp_sockets.cpp "${CMAKE_CURRENT_BINARY_DIR}/embedded.o")
target_link_libraries(shoal_portable PUBLIC shoal_common PRIVATE shoal_hashing shoal_url ZLIB::ZLIB shoal_warnings)
