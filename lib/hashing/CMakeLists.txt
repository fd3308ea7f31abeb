add_library(shoal_hashing STATIC
  bus_error.cpp
  content.cpp
  hash_job.cpp
  hash_worker.cpp
  holes.cpp
  kernel_choice.cpp
  lane_hasher.cpp
  lane_kernel.cpp
  merkle.cpp
  piece_hasher.cpp
  stream_hasher.cpp
  zero_digests.cpp)
target_link_libraries(shoal_hashing PUBLIC shoal_common PRIVATE OpenSSL::Crypto shoal_warnings)

if(CMAKE_SYSTEM_PROCESSOR MATCHES "^(x86_64|AMD64|amd64)$")
  target_sources(shoal_hashing PRIVATE avx2_kernel.cpp avx512_kernel.cpp sha_ni_kernel.cpp)
  target_compile_definitions(shoal_hashing PRIVATE SHOAL_X86_KERNELS)
  # No code of a precompiled header may come out for such instructions, see x86_kernels.hpp.
  set_source_files_properties(avx2_kernel.cpp avx512_kernel.cpp sha_ni_kernel.cpp PROPERTIES SKIP_PRECOMPILE_HEADERS ON)
  set_source_files_properties(sha_ni_kernel.cpp PROPERTIES COMPILE_OPTIONS "-msha;-msse4.1")
  set_source_files_properties(avx2_kernel.cpp PROPERTIES COMPILE_OPTIONS "-mavx2")
  set_source_files_properties(avx512_kernel.cpp PROPERTIES COMPILE_OPTIONS "-mavx512f;-mavx512bw;-mavx512vl")
endif()

add_subdirectory(chunks)
