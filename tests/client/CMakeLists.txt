# unit tests of client
shoal_unit_test(policy_tests
  LIBRARIES shoal_swarm_policy shoal_simulate shoal_common
  SOURCES
    policy_have_turns_test.cpp
    policy_leecher_test.cpp
    policy_parts_test.cpp
    policy_places_test.cpp
    policy_rack_imports_test.cpp
    policy_rack_test.cpp
    policy_rarest_first_test.cpp
    policy_link_window_test.cpp
    policy_ration_peers_test.cpp
    policy_ration_test.cpp
    policy_request_depth_test.cpp
    policy_simulation_test.cpp
    policy_slots_test.cpp
    policy_standard_share_test.cpp
    policy_window_test.cpp
    simulate_parts_test.cpp)

# Sockets on loopback, so not a unit test.
add_executable(policy_plugin_tests
  added_places_test.cpp
  fading_rates_test.cpp
  first_dial_test.cpp
  known_supplier_test.cpp
  leecher_peer_test.cpp
  network_thread_test.cpp
  no_delay_test.cpp
  one_piece_peer_test.cpp
  own_address_test.cpp
  passive_close_test.cpp
  plain_handshake_test.cpp
  policy_plugin_test.cpp
  receive_window_test.cpp
  request_limits_test.cpp
  torrent_dialler_test.cpp
  torrent_policy_test.cpp
  transmission_nudge_test.cpp
  udp_receive_buffer_test.cpp
  utp_refusal_test.cpp
  utp_window_test.cpp)
target_link_libraries(policy_plugin_tests
  PRIVATE shoal_swarm shoal_swarm_plugin GTest::gmock GTest::gtest_main shoal_warnings)
gtest_discover_tests(policy_plugin_tests TEST_PREFIX "e2e." DISCOVERY_TIMEOUT ${SHOAL_TEST_TIMEOUT} PROPERTIES LABELS e2e TIMEOUT ${SHOAL_TEST_TIMEOUT})

# Sockets on loopback too.
add_executable(swarm_engine_tests
  daemon/torrents/swarm_engine_place_test.cpp
  daemon/torrents/swarm_engine_test.cpp)
target_link_libraries(swarm_engine_tests
  PRIVATE shoal_swarm_engine shoal_common GTest::gmock GTest::gtest_main shoal_warnings)
gtest_discover_tests(swarm_engine_tests TEST_PREFIX "e2e." DISCOVERY_TIMEOUT ${SHOAL_TEST_TIMEOUT} PROPERTIES LABELS e2e TIMEOUT ${SHOAL_TEST_TIMEOUT})

shoal_unit_test(daemon_tests
  LIBRARIES shoal_daemon shoal_remote SQLiteCpp nlohmann_json::nlohmann_json
  SOURCES
    daemon/gate_test.cpp
    daemon/hook_facts_test.cpp
    daemon/hook_runner_test.cpp
    daemon/loop_queue_test.cpp
    daemon/metrics_page_test.cpp
    daemon/rate_schedule_test.cpp
    daemon/rpc_call_test.cpp
    daemon/seed_goal_test.cpp
    daemon/state_store_test.cpp
    daemon/torrent_get_test.cpp
    daemon/torrent_set_test.cpp
    daemon/trouble_reason_test.cpp
    daemon/watch_folder_test.cpp
    remote_test.cpp)
shoal_unit_test(torrents_tests
  LIBRARIES shoal_swarm_engine
  SOURCES
    daemon/torrents/content_rounds_test.cpp
    daemon/torrents/engine_steps_test.cpp
    daemon/torrents/join_queue_test.cpp
    daemon/torrents/place_index_test.cpp
    daemon/torrents/removals_test.cpp
    daemon/torrents/session_state_test.cpp
    daemon/torrents/state_health_test.cpp
    daemon/torrents/torrent_table_test.cpp
    daemon/torrents/torrent_test.cpp
    daemon/torrents/traffic_test.cpp)
shoal_unit_test(follow_tests
  LIBRARIES shoal_swarm_engine
  SOURCES
    channels/head_feed_test.cpp
    channels/rollout_waves_test.cpp
    channels/root_feed_test.cpp
    daemon/channels/follow_store_test.cpp
    daemon/channels/follower_repair_test.cpp
    daemon/channels/follower_test.cpp
    daemon/channels/kept_releases_test.cpp
    daemon/channels/release_fetch_test.cpp
    daemon/channels/release_folders_test.cpp
    daemon/channels/trusted_head_test.cpp)
shoal_unit_test(client_tests
  LIBRARIES shoal_download shoal_swarm shoal_webseed LibtorrentRasterbar::torrent-rasterbar OpenSSL::Crypto
  SOURCES
    announcer_test.cpp
    certificate_lookup_test.cpp
    download/download_test.cpp
    download/linger_rule_test.cpp
    download/lingering_test.cpp
    download/progress_sum_test.cpp
    download/tracker_health_test.cpp
    idle_torrents_test.cpp
    magnet_test.cpp
    network_profile_test.cpp
    reannounce_rule_test.cpp
    resolve_test.cpp
    session_settings_test.cpp
    slow_reason_test.cpp
    steady_rate_test.cpp
    torrent_list_test.cpp
    torrent_params_test.cpp
    tracker_exchange_test.cpp
    web_seed_files_test.cpp
    web_seeds_test.cpp)
shoal_unit_test(content_tests
  LIBRARIES shoal_content
  SOURCES
    content/chunk_reuse_test.cpp
    content/content_snapshot_test.cpp
    content/content_watch_test.cpp
    content/file_jobs_test.cpp
    content/file_selection_test.cpp
    content/finish_move_test.cpp
    content/letter_case_test.cpp
    content/overlap_test.cpp
    content/resume_record_test.cpp
    content/staging_folder_test.cpp
    content/verified_note_test.cpp)
shoal_unit_test(disk_tests
  LIBRARIES shoal_disk shoal_hashing OpenSSL::Crypto
  SOURCES
    disk/disk_io_jobs_test.cpp
    disk/disk_io_test.cpp
    disk/hash_queue_test.cpp
    disk/parts_test.cpp)
