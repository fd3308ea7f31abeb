shoal_unit_test(hashing_tests
  LIBRARIES shoal_hashing OpenSSL::Crypto
  SOURCES
    content_test.cpp
    kernel_choice_test.cpp
    lane_hasher_test.cpp
    merkle_test.cpp
    piece_hasher_test.cpp
    stream_hasher_test.cpp
    vector_sha_test.cpp)

shoal_unit_test(chunks_tests
  LIBRARIES shoal_chunks OpenSSL::Crypto
  SOURCES
    chunks/chunk_ids_test.cpp
    chunks/chunk_index_test.cpp
    chunks/chunker_test.cpp
    chunks/cut_content_test.cpp
    chunks/sample_test.cpp)
