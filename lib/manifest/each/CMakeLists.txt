add_library(shoal_each STATIC
  blob_list.cpp
  blob_maker.cpp
  create_each.cpp
  made_record.cpp
  manifest_folder.cpp
  verify_each.cpp)
target_link_libraries(shoal_each
  PUBLIC shoal_manifest shoal_hashing shoal_common
  PRIVATE shoal_warnings)
