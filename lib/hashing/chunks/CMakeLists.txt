add_library(shoal_chunks STATIC chunk_ids.cpp chunk_index.cpp chunker.cpp cut_content.cpp sample.cpp)
target_link_libraries(shoal_chunks
  PUBLIC shoal_hashing shoal_common
  PRIVATE OpenSSL::Crypto shoal_warnings)
