add_library(shoal_fleet STATIC fleet.cpp fleet_file.cpp watched_fleet.cpp)
target_link_libraries(shoal_fleet PUBLIC shoal_common PRIVATE shoal_cli OpenSSL::Crypto shoal_warnings)
