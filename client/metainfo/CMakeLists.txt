add_library(shoal_metainfo STATIC resolve.cpp torrent_list.cpp torrent_source.cpp)
target_link_libraries(shoal_metainfo PUBLIC shoal_magnet shoal_common PRIVATE shoal_fetch shoal_manifest shoal_warnings)

# Needs no network, so whoever only reads links links only this.
add_library(shoal_magnet STATIC magnet.cpp)
target_link_libraries(shoal_magnet PUBLIC shoal_common PRIVATE shoal_warnings)
