shoal_unit_test(hashing_tests
  LIBRARIES shoal_hashing OpenSSL::Crypto
  SOURCES
    kernel_choice_test.cpp
    lane_hasher_test.cpp
    merkle_test.cpp
    piece_hasher_test.cpp
    stream_hasher_test.cpp
    vector_sha_test.cpp)

shoal_unit_test(chunks_tests
  LIBRARIES shoal_chunks OpenSSL::Crypto
  SOURCES
    chunks/chunk_index_test.cpp
    chunks/chunker_test.cpp
    chunks/cut_content_test.cpp)

shoal_unit_test(manifest_tests
  LIBRARIES shoal_manifest LibtorrentRasterbar::torrent-rasterbar
  SOURCES
    content_walk_test.cpp
    create_test.cpp
    edit_test.cpp
    libtorrent_equality_test.cpp
    lint_test.cpp
    manifest_test.cpp
    path_filter_test.cpp
    path_rules_test.cpp
    tree_entries_test.cpp
    verify_test.cpp)

shoal_unit_test(origin_tests
  LIBRARIES shoal_origin
  SOURCES
    s3_object_test.cpp)

shoal_unit_test(each_tests
  LIBRARIES shoal_each
  SOURCES
    create_each_test.cpp)
