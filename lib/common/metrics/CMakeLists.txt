add_library(shoal_metrics STATIC histogram.cpp page.cpp)
target_link_libraries(shoal_metrics PUBLIC shoal_common PRIVATE shoal_warnings)
