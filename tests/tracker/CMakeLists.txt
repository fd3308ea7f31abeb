shoal_unit_test(tracker_tests
  LIBRARIES shoal_tracker_access shoal_tracker_desk shoal_tracker_udp shoal_tracker_protocol shoal_tracker_swarm shoal_tracker_shared shoal_tracker_store shoal_tracker_web
    shoal_manifest SQLiteCpp
  SOURCES
    access_control_test.cpp announce_query_test.cpp api_query_test.cpp answer_table_test.cpp answer_test.cpp client_name_test.cpp id_test.cpp journal_test.cpp
    lease_table_test.cpp metrics_test.cpp registration_test.cpp selection_test.cpp size_estimate_test.cpp
    sqlite_store_test.cpp store_contract_test.cpp torrent_list_test.cpp tracker_path_test.cpp udp_packet_test.cpp udp_responder_test.cpp
    desk/announce_desk_test.cpp
    swarm/peer_blocks_test.cpp swarm/peer_directory_test.cpp swarm/peer_identity_test.cpp swarm/peer_lifetime_test.cpp swarm/peer_list_test.cpp
    swarm/peer_test.cpp swarm/swarm_index_test.cpp swarm/swarm_progress_test.cpp swarm/swarm_table_test.cpp
    shared/channel_bytes_test.cpp shared/eviction_watch_test.cpp shared/merge_completions_test.cpp shared/merge_test.cpp shared/record_bytes_test.cpp shared/redis_address_test.cpp shared/redis_master_test.cpp shared/redis_store_test.cpp)
shoal_unit_test(channel_table_tests
  LIBRARIES shoal_tracker_channels shoal_manifest
  SOURCES channels/channel_feed_test.cpp channels/channel_recovery_test.cpp channels/channel_table_test.cpp
    channels/attention_test.cpp channels/package_handout_test.cpp channels/report_table_test.cpp channels/rollout_history_test.cpp)
