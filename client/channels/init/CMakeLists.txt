add_library(shoal_init STATIC fleet_setup.cpp)
target_link_libraries(shoal_init PUBLIC shoal_client_fleet PRIVATE shoal_publish shoal_warnings)
target_compile_options(shoal_init PRIVATE ${SHOAL_FRONT_END})
