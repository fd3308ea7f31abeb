add_library(shoal_receive STATIC
  abandoned_staging.cpp
  attributes.cpp
  destination_checks.cpp
  directories.cpp
  file_set.cpp
  replacement.cpp
  tree_exchange.cpp
  tree_listing.cpp
  tree_survey.cpp
  work_directory.cpp)
target_link_libraries(shoal_receive PUBLIC shoal_content PRIVATE shoal_hashing shoal_warnings)
