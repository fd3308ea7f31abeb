add_library(shoal_tracker_store STATIC journal.cpp lease_table.cpp schema.cpp sqlite_store.cpp store_file.cpp)
target_link_libraries(shoal_tracker_store PUBLIC shoal_common PRIVATE shoal_warnings SQLiteCpp)
