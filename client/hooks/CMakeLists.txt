add_library(shoal_hooks STATIC hook_facts.cpp hook_runner.cpp)
target_link_libraries(shoal_hooks PUBLIC shoal_common PRIVATE shoal_warnings)
