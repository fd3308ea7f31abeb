add_library(shoal_manifest STATIC
  ceiling.cpp
  chmod_rules.cpp
  content_walk.cpp
  create.cpp
  create_options.cpp
  decode.cpp
  draft.cpp
  edit.cpp
  file_groups.cpp
  find_content.cpp
  find_manifests.cpp
  lint.cpp
  manifest.cpp
  manifest_writer.cpp
  open_writers.cpp
  parse_files.cpp
  parse_info.cpp
  path_filter.cpp
  path_rules.cpp
  private_paths.cpp
  tree.cpp
  verify.cpp)
target_link_libraries(shoal_manifest
  PUBLIC shoal_common
  PRIVATE shoal_chunks shoal_hashing LibtorrentRasterbar::torrent-rasterbar shoal_warnings)

add_subdirectory(each)
add_subdirectory(options)
