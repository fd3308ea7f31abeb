add_library(shoal_webseed STATIC address_guard.cpp web_seed_look.cpp web_seed_files.cpp web_seeds.cpp)
target_link_libraries(shoal_webseed
  PUBLIC shoal_manifest shoal_swarm shoal_common
  PRIVATE shoal_fetch shoal_hashing OpenSSL::Crypto shoal_warnings)
