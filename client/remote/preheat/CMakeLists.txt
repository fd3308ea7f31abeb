add_library(shoal_preheat STATIC image.cpp preheat_pull.cpp preheater.cpp registry_client.cpp registry_login.cpp)
target_link_libraries(shoal_preheat PUBLIC shoal_remote PRIVATE shoal_fetch shoal_sources shoal_url shoal_warnings)
