add_library(shoal_disk STATIC
  block_reader.cpp
  block_writer.cpp
  check_line.cpp
  disk_io.cpp
  hash_job.cpp
  hash_queue.cpp
  job_gate.cpp
  open_files.cpp
  parts_file.cpp
  piece_check.cpp
  segment.cpp
  segment_cache.cpp
  shared_content.cpp
  storage.cpp
  storage_jobs.cpp
  writable_mapping.cpp)
target_link_libraries(shoal_disk
  PUBLIC shoal_common shoal_hashing shoal_metrics shoal_swarm LibtorrentRasterbar::torrent-rasterbar
  PRIVATE shoal_warnings)
target_precompile_headers(shoal_disk PRIVATE <libtorrent/session.hpp> <libtorrent/disk_interface.hpp>)
