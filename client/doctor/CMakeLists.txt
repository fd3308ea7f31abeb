add_library(shoal_doctor STATIC card_checks.cpp channel_checks.cpp examine.cpp machine_checks.cpp mirror_checks.cpp network_checks.cpp
  source_address.cpp)
target_link_libraries(shoal_doctor
  PUBLIC shoal_remote shoal_swarm shoal_webseed shoal_common
  PRIVATE shoal_client_channels shoal_client_fleet shoal_fetch shoal_metainfo shoal_session LibtorrentRasterbar::torrent-rasterbar shoal_warnings)

set(rule "${PROJECT_SOURCE_DIR}/packaging/libtorrent-needed.sh")
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS "${rule}")
execute_process(COMMAND sh "${rule}" "${LibtorrentRasterbar_VERSION}" OUTPUT_VARIABLE needed OUTPUT_STRIP_TRAILING_WHITESPACE COMMAND_ERROR_IS_FATAL ANY)
target_compile_definitions(shoal_doctor PRIVATE "SHOAL_NEEDED_LIBTORRENT=\"${needed}\"")
