add_library(shoal_join STATIC disk_use.cpp host_agents.cpp host_setup.cpp installed_copy.cpp local_tracker.cpp user_service.cpp)
target_link_libraries(shoal_join PUBLIC shoal_push shoal_publish PRIVATE shoal_init shoal_portable shoal_warnings)
