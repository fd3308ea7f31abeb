add_library(shoal_cli STATIC run_cli.cpp config_file.cpp config_settings.cpp config_text.cpp help.cpp environment.cpp options.cpp command_doc.cpp completion.cpp man_page.cpp s3_options.cpp)
target_link_libraries(shoal_cli PUBLIC shoal_common CLI11::CLI11 PRIVATE LibtorrentRasterbar::torrent-rasterbar shoal_warnings)
# Used as headers alone: few sources need them, and the programs no further library.
target_include_directories(shoal_cli SYSTEM PRIVATE
  $<TARGET_PROPERTY:tomlplusplus::tomlplusplus,INTERFACE_INCLUDE_DIRECTORIES>)
target_precompile_headers(shoal_cli PRIVATE <CLI/CLI.hpp>)
