# unit tests of client
shoal_unit_test(policy_tests
  LIBRARIES shoal_policy shoal_simulate shoal_common
  SOURCES
    policy/first_copies_test.cpp
    policy/have_turns_test.cpp
    policy/leecher_test.cpp
    policy/link_window_test.cpp
    policy/yielding_rate_test.cpp
    policy/parts_test.cpp
    policy/places_test.cpp
    policy/rarest_first_test.cpp
    policy/ration_peers_test.cpp
    policy/ration_test.cpp
    policy/request_depth_test.cpp
    policy/simulate_parts_test.cpp
    policy/simulation_test.cpp
    policy/slots_test.cpp
    policy/standard_share_test.cpp
    policy/suppliers_test.cpp
    policy/window_test.cpp
    policy/peer_ban_test.cpp
    policy/supplier_rates_test.cpp
    policy/zone_member_test.cpp)

shoal_socket_test(policy_plugin_tests
  LIBRARIES shoal_session shoal_session_plugins
  SOURCES
    session/fanout/leecher_peer_test.cpp
    session/fanout/policy_plugin_test.cpp
    session/fanout/receive_window_test.cpp
    session/fanout/torrent_policy_test.cpp
    session/fanout/zone_peer_test.cpp
    session/internals/connection_state_test.cpp
    session/internals/dial_now_test.cpp
    session/interop/added_places_test.cpp
    session/interop/request_limits_test.cpp
    session/interop/torrent_dialler_test.cpp
    session/interop/transmission_nudge_test.cpp
    session/interop/udp_receive_buffer_test.cpp
    session/interop/utp_refusal_test.cpp
    session/interop/utp_window_test.cpp
    session/membership/member_check_test.cpp
    session/membership/member_proof_test.cpp
    session/membership/tracker_urls_test.cpp
    session/plugin_order_test.cpp
    session/stripes/stripes_test.cpp
    session/torrent/network_thread_test.cpp
    session/small_torrents/one_piece_peer_test.cpp
    session/small_torrents/passive_close_test.cpp
    session/transport/crossed_connections_test.cpp
    session/transport/no_delay_test.cpp
    session/transport/own_address_test.cpp
    session/transport/plain_handshake_test.cpp)
# It reads the private lists of plugins, in classes whose type information libtorrent hides.
set_source_files_properties(session/plugin_order_test.cpp PROPERTIES COMPILE_OPTIONS "-fno-access-control;-fno-sanitize=vptr" SKIP_PRECOMPILE_HEADERS ON)

shoal_socket_test(swarm_engine_tests
  LIBRARIES shoal_swarm_engine shoal_common
  SOURCES
    daemon/torrents/swarm_engine_place_test.cpp
    daemon/torrents/swarm_engine_test.cpp)

shoal_unit_test(daemon_tests
  LIBRARIES shoal_daemon SQLiteCpp nlohmann_json::nlohmann_json
  SOURCES
    daemon/api/trouble_reason_test.cpp
    daemon/loop_queue_test.cpp
    daemon/metrics_page_test.cpp
    daemon/rpc/gate_test.cpp
    daemon/rpc/rpc_call_test.cpp
    daemon/rpc/torrent_get_test.cpp
    daemon/rpc/torrent_set_test.cpp
    daemon/state/state_store_test.cpp
    daemon/torrents/rate_schedule_test.cpp
    daemon/torrents/seed_goal_test.cpp
    daemon/watch_folder_test.cpp
    hooks/hook_facts_test.cpp
    hooks/hook_runner_test.cpp)
shoal_unit_test(torrents_tests
  LIBRARIES shoal_swarm_engine
  SOURCES
    torrent/engine_test.cpp
    daemon/torrents/engine_steps_test.cpp
    daemon/torrents/join_queue_test.cpp
    daemon/torrents/place_index_test.cpp
    daemon/torrents/removals_test.cpp
    daemon/torrents/session_settings_test.cpp
    daemon/torrents/session_state_test.cpp
    daemon/torrents/staging_pool_test.cpp
    daemon/torrents/state_health_test.cpp
    daemon/torrents/torrent_merger_test.cpp
    daemon/torrents/torrent_table_test.cpp
    daemon/torrents/torrent_test.cpp
    daemon/torrents/traffic_test.cpp)
shoal_unit_test(follow_tests
  LIBRARIES shoal_swarm_engine
  SOURCES
    channels/tracker_api/head_feed_test.cpp
    channels/tracker_api/host_reports_test.cpp
    channels/tracker_api/rollout_waves_test.cpp
    channels/tracker_api/root_feed_test.cpp
    channels/follow/follow_plan_property_test.cpp
    channels/follow/follow_plan_test.cpp
    channels/follow/follow_store_test.cpp
    channels/follow/follower_health_test.cpp
    channels/follow/follower_repair_test.cpp
    channels/follow/follower_test.cpp
    channels/follow/kept_releases_test.cpp
    channels/follow/release_fetch_test.cpp
    channels/follow/release_folders_test.cpp
    channels/follow/release_readers_test.cpp
    channels/follow/trusted_head_test.cpp)
shoal_unit_test(client_tests
  LIBRARIES shoal_download shoal_webseed LibtorrentRasterbar::torrent-rasterbar OpenSSL::Crypto
  SOURCES
    receive/download/download_test.cpp
    receive/download/linger_rule_test.cpp
    receive/download/progress_sum_test.cpp
    receive/download/tracker_health_test.cpp
    session/discovery/lsd_message_test.cpp
    session/dormant/announcer_test.cpp
    session/dormant/idle_torrents_test.cpp
    session/dormant/tracker_exchange_test.cpp
    session/internals/certificate_lookup_test.cpp
    session/listen_settings_test.cpp
    session/paths/card_list_test.cpp
    session/paths/path_table_test.cpp
    session/session_settings_test.cpp
    session/torrent/torrent_params_test.cpp
    metainfo/magnet_test.cpp
    metainfo/resolve_test.cpp
    metainfo/torrent_list_test.cpp
    swarm/network_cards_test.cpp
    swarm/network_profile_test.cpp
    swarm/host_zone_test.cpp
    swarm/network_threads_test.cpp
    swarm/reannounce_rule_test.cpp
    swarm/slow_reason_test.cpp
    swarm/steady_rate_test.cpp
    swarm/written_files_test.cpp
    torrent/promised_space_test.cpp
    webseed/web_seed_files_test.cpp
    webseed/web_seeds_test.cpp)
shoal_unit_test(command_logic_tests
  LIBRARIES shoal_publish
  SOURCES
    receive/download/get_queue_test.cpp
    output/fleet_report_test.cpp
    output/report_test.cpp
    output/table_test.cpp
    output/top_screen_test.cpp
    channels/publish/change_sequences_test.cpp channels/publish/channel_state_test.cpp
    channels/publish/rollout_test.cpp
    remote/add_request_test.cpp
    remote/remote_test.cpp)
shoal_unit_test(content_tests
  LIBRARIES shoal_receive
  SOURCES
    receive/reuse/chunk_reuse_test.cpp
    content/background_check_test.cpp
    content/content_watch_test.cpp
    content/file_jobs_test.cpp
    content/file_selection_test.cpp
    receive/staging/finish_move_test.cpp
    receive/staging/letter_case_test.cpp
    receive/staging/overlap_test.cpp
    content/resume_record_test.cpp
    receive/staging/staging_folder_test.cpp
    receive/update/update_plan_test.cpp
    receive/destination_test.cpp
    content/verified_note_test.cpp)
shoal_unit_test(send_tests
  LIBRARIES shoal_publish
  SOURCES
    channels/publish/local_daemon_test.cpp
    channels/publish/release_content_test.cpp
    channels/publish/release_rule_test.cpp
    channels/publish/scan_pace_test.cpp
    channels/publish/served_releases_test.cpp
    channels/publish/settled_files_test.cpp
    channels/publish/upkeep_schedule_test.cpp
    channels/publish/watch_warnings_test.cpp
    send/content_snapshot_test.cpp
    send/prepare_test.cpp
    send/read_ahead_test.cpp)
shoal_unit_test(disk_tests
  LIBRARIES shoal_disk shoal_hashing OpenSSL::Crypto
  SOURCES
    session/disk/disk_io_jobs_test.cpp
    session/disk/disk_io_test.cpp
    session/disk/hash_queue_test.cpp
    session/disk/open_files_test.cpp
    session/disk/parts_test.cpp
    session/disk/segment_cache_test.cpp
    session/disk/shared_content_test.cpp)
shoal_unit_test(push_tests
  LIBRARIES shoal_push
  SOURCES
    push/addresses_test.cpp
    push/host_status_test.cpp
    push/hosts_test.cpp
    push/zones_test.cpp
    push/introductions_test.cpp
    push/launcher_test.cpp
    push/protocol_test.cpp
    push/push_report_test.cpp
    push/relay_test.cpp
    push/relay_tree_test.cpp
    push/tunnel_end_test.cpp
    receive/replacement/work_directory_test.cpp)

shoal_unit_test(mirror_tests
  LIBRARIES shoal_mirror
  SOURCES mirror/answer_store_test.cpp mirror/credentials_test.cpp mirror/fetch_pause_test.cpp mirror/fetch_rule_test.cpp mirror/parsing_test.cpp
    mirror/range_check_test.cpp mirror/upstream_choice_test.cpp mirror/verifier_test.cpp)
shoal_unit_test(node_tests LIBRARIES shoal_node SOURCES node/hosts_file_test.cpp node/node_api_test.cpp)
