add_library(shoal_fleet STATIC derived_certificate.cpp fleet.cpp fleet_file.cpp tracker_certificate.cpp watched_fleet.cpp)
target_link_libraries(shoal_fleet PUBLIC shoal_common PRIVATE shoal_cli OpenSSL::Crypto shoal_warnings)
