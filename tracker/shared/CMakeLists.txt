add_library(shoal_tracker_shared STATIC channel_bytes.cpp eviction_watch.cpp follower.cpp record_bytes.cpp redis_address.cpp redis_channels.cpp redis_connection.cpp redis_leases.cpp redis_master.cpp redis_store.cpp redis_stream.cpp)
target_link_libraries(shoal_tracker_shared
  PUBLIC shoal_common shoal_tracker_store
  PRIVATE shoal_warnings shoal_hiredis nlohmann_json::nlohmann_json OpenSSL::SSL OpenSSL::Crypto)
