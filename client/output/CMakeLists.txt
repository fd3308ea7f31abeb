add_library(shoal_output STATIC audit_report.cpp channel_report.cpp fleet_report.cpp host_list_report.cpp host_table_report.cpp mirror_report.cpp print.cpp report.cpp seeding_report.cpp table.cpp top_screen.cpp torrent_report.cpp)
target_link_libraries(shoal_output PUBLIC shoal_client_channels shoal_channel shoal_download shoal_remote shoal_send PRIVATE shoal_warnings)
