add_library(shoal_doctor STATIC machine_checks.cpp network_checks.cpp)
target_link_libraries(shoal_doctor
  PUBLIC shoal_webseed shoal_common
  PRIVATE shoal_fetch shoal_source shoal_warnings)
