shoal_unit_test(common_tests
  LIBRARIES shoal_url nlohmann_json::nlohmann_json
  SOURCES text/base64_test.cpp text/display_width_test.cpp posix/file_io_test.cpp posix/file_stamp_test.cpp text/hex_test.cpp net/ip_address_test.cpp net/ip_network_test.cpp text/nearest_test.cpp text/parse_json_test.cpp text/printable_test.cpp net/host_list_test.cpp net/tcp_health_test.cpp net/url_test.cpp posix/child_process_test.cpp posix/list_directory_test.cpp posix/live_lines_test.cpp posix/mount_table_test.cpp posix/parallel_for_test.cpp posix/poller_test.cpp base/rate_meter_test.cpp posix/rename_test.cpp posix/secret_file_test.cpp posix/service_notifier_test.cpp posix/stop_signal_test.cpp posix/text_file_test.cpp posix/thread_pool_test.cpp text/text_test.cpp text/units_test.cpp posix/usable_memory_test.cpp posix/wake_event_test.cpp posix/run_program_test.cpp)

shoal_unit_test(http_tests LIBRARIES shoal_fetch shoal_http OpenSSL::Crypto
  SOURCES http/certificate_test.cpp fetch/http_loop_test.cpp http/http_server_test.cpp http/response_head_test.cpp)

shoal_unit_test(cli_tests LIBRARIES shoal_cli CLI11::CLI11 SOURCES cli/config_file_test.cpp cli/environment_test.cpp cli/help_test.cpp cli/hide_secrets_test.cpp cli/run_cli_test.cpp)

shoal_unit_test(metrics_tests LIBRARIES shoal_metrics SOURCES metrics/histogram_test.cpp metrics/page_test.cpp)
