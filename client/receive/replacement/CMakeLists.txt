add_library(shoal_replacement STATIC
  abandoned_staging.cpp
  attributes.cpp
  destination_checks.cpp
  existing_version.cpp
  file_set.cpp
  replacement.cpp
  replacement_plan.cpp
  tree_listing.cpp
  tree_scan.cpp
  tree_survey.cpp
  version_switch.cpp
  work_directory.cpp)
target_link_libraries(shoal_replacement PUBLIC shoal_staging PRIVATE shoal_hashing shoal_warnings)
