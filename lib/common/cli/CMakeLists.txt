add_library(shoal_cli STATIC run_cli.cpp config_file.cpp config_settings.cpp help.cpp environment.cpp options.cpp command_doc.cpp completion.cpp man_page.cpp s3_options.cpp)
target_link_libraries(shoal_cli PUBLIC shoal_common CLI11::CLI11 PRIVATE LibtorrentRasterbar::torrent-rasterbar shoal_warnings)
# Used as headers alone: few sources need them, and the programs no further library.
target_include_directories(shoal_cli SYSTEM PRIVATE
  $<TARGET_PROPERTY:tomlplusplus::tomlplusplus,INTERFACE_INCLUDE_DIRECTORIES>)
target_compile_definitions(shoal_cli PRIVATE "SHOAL_ARCHITECTURE=\"${CMAKE_SYSTEM_PROCESSOR}\"")
target_precompile_headers(shoal_cli PRIVATE <CLI/CLI.hpp>)

# The commit is a translation unit of its own, so that a new commit compiles nothing else.
set(commit_source "${CMAKE_CURRENT_BINARY_DIR}/source_commit.cpp")
set(write_commit "${CMAKE_COMMAND}" "-DOUTPUT=${commit_source}" -P "${PROJECT_SOURCE_DIR}/cmake/Commit.cmake")
execute_process(COMMAND ${write_commit} COMMAND_ERROR_IS_FATAL ANY)
add_custom_target(shoal_commit COMMAND ${write_commit} BYPRODUCTS "${commit_source}" COMMENT "Checking the commit" VERBATIM)
target_sources(shoal_cli PRIVATE "${commit_source}")
set_source_files_properties("${commit_source}" PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON SKIP_PRECOMPILE_HEADERS ON)
