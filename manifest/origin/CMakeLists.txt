add_library(shoal_origin STATIC aws_profile.cpp origin.cpp remote_file.cpp s3_object.cpp)
target_link_libraries(shoal_origin
  PUBLIC shoal_manifest shoal_common
  PRIVATE shoal_fetch OpenSSL::Crypto shoal_warnings)
