shoal_unit_test(common_tests
  LIBRARIES shoal_common nlohmann_json::nlohmann_json
  SOURCES base64_test.cpp display_width_test.cpp file_io_test.cpp hex_test.cpp ip_address_test.cpp ip_network_test.cpp nearest_test.cpp parse_json_test.cpp printable_test.cpp progress_line_test.cpp rate_meter_test.cpp rename_test.cpp secret_file_test.cpp service_notifier_test.cpp stop_signal_test.cpp text_file_test.cpp text_test.cpp units_test.cpp wake_event_test.cpp)

shoal_unit_test(http_tests LIBRARIES shoal_fetch shoal_http OpenSSL::Crypto
  SOURCES certificate_test.cpp http_loop_test.cpp http_server_test.cpp response_head_test.cpp)

shoal_unit_test(cli_tests LIBRARIES shoal_cli CLI11::CLI11 SOURCES config_file_test.cpp environment_test.cpp help_test.cpp hide_secrets_test.cpp run_cli_test.cpp)

shoal_unit_test(metrics_tests LIBRARIES shoal_metrics SOURCES metrics/histogram_test.cpp metrics/page_test.cpp)
