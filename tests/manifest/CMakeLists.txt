shoal_unit_test(manifest_tests
  LIBRARIES shoal_manifest LibtorrentRasterbar::torrent-rasterbar
  SOURCES
    ceiling_test.cpp
    content_walk_test.cpp
    create_test.cpp
    edit_test.cpp
    libtorrent_equality_test.cpp
    lint_test.cpp
    manifest_test.cpp
    path_filter_test.cpp
    path_rules_test.cpp
    piece_size_test.cpp
    tree_entries_test.cpp
    verify_test.cpp)

shoal_unit_test(each_tests
  LIBRARIES shoal_each
  SOURCES
    each/create_each_test.cpp)
