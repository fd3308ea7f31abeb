add_library(shoal_daemon STATIC
  api/trouble_reason.cpp
  audits.cpp
  control_server.cpp
  loop_queue.cpp
  metrics_page.cpp
  rpc/arguments.cpp
  rpc/audit_methods.cpp
  rpc/channel_methods.cpp
  rpc/content_status.cpp
  rpc/gate.cpp
  rpc/json_rpc.cpp
  rpc/mirror_methods.cpp
  rpc/rpc_call.cpp
  rpc/session_methods.cpp
  rpc/torrent_get.cpp
  rpc/torrent_lists.cpp
  rpc/torrent_methods.cpp
  state/state_database.cpp
  state/state_files.cpp
  state/state_record.cpp
  state/state_store.cpp
  torrents/rate_schedule.cpp
  torrents/seed_goal.cpp
  watch_folder.cpp)
target_link_libraries(shoal_daemon
  PUBLIC shoal_common shoal_hooks shoal_metrics
  PRIVATE shoal_http shoal_magnet shoal_warnings SQLiteCpp nlohmann_json::nlohmann_json)
target_precompile_headers(shoal_daemon PRIVATE <nlohmann/json.hpp>)

add_library(shoal_swarm_engine STATIC
  daemon.cpp
  fleet_state.cpp
  torrents/content_delivery.cpp
  torrents/content_mover.cpp
  torrents/content_places.cpp
  torrents/content_verifier.cpp
  torrents/join_queue.cpp
  torrents/legacy_upgrade.cpp
  torrents/place_index.cpp
  torrents/removals.cpp
  torrents/session_settings.cpp
  torrents/session_state.cpp
  torrents/staging_pool.cpp
  torrents/start_request.cpp
  torrents/state_health.cpp
  torrents/state_saver.cpp
  torrents/suppliers.cpp
  torrents/swarm_engine.cpp
  torrents/torrent.cpp
  torrents/torrent_copies.cpp
  torrents/torrent_merger.cpp
  torrents/torrent_outcomes.cpp
  torrents/torrent_registry.cpp
  torrents/torrent_sources.cpp
  torrents/torrent_starter.cpp
  torrents/torrent_table.cpp
  torrents/torrent_upkeep.cpp
  torrents/torrent_views.cpp
  torrents/traffic.cpp)
target_link_libraries(shoal_swarm_engine
  PUBLIC shoal_client_fleet shoal_daemon shoal_session shoal_webseed shoal_receive shoal_torrent shoal_manifest shoal_follow shoal_mirror
  PRIVATE shoal_metainfo shoal_warnings nlohmann_json::nlohmann_json)
