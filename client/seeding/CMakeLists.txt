add_library(shoal_seeding STATIC seeding.cpp served_content.cpp share.cpp share_each.cpp)
target_link_libraries(shoal_seeding PUBLIC shoal_origin shoal_output PRIVATE shoal_each shoal_warnings)
target_compile_options(shoal_seeding PRIVATE ${SHOAL_FRONT_END})
