file(GLOB files RELATIVE "${CMAKE_CURRENT_SOURCE_DIR}" CONFIGURE_DEPENDS */test_*.py)
shoal_program_tests(e2e ${files})

# They look at what the whole machine has left over, or change its settings for a while: one at a time, and therefore first.
get_property(tests DIRECTORY PROPERTY TESTS)
list(FILTER tests INCLUDE REGEX "${SHOAL_WHOLE_MACHINE_TESTS}\\.")
set_tests_properties(${tests} PROPERTIES RESOURCE_LOCK fanout COST 1000)

# They wait and work in the ways that slowed clocks and threads must reach. No sanitizer: they run with those libraries loaded first.
foreach(probe time_scale_probe slow_cpu_probe)
  add_executable(${probe} bench/${probe}.cpp)
  target_link_libraries(${probe} PRIVATE shoal_warnings)
  target_compile_options(${probe} PRIVATE -fno-sanitize=all)
  target_link_options(${probe} PRIVATE -fno-sanitize=all)
  set_target_properties(${probe} PROPERTIES DISABLE_PRECOMPILE_HEADERS ON)
endforeach()

foreach(library no_locks reflinks other_libtorrent)
  add_library(${library} MODULE client/${library}.cpp)
  target_link_libraries(${library} PRIVATE shoal_warnings ${CMAKE_DL_LIBS})
  target_compile_options(${library} PRIVATE -O2 -fno-exceptions -fno-rtti -fno-sanitize=all)
  target_link_options(${library} PRIVATE -fno-sanitize=all -Wl,--as-needed -Wl,--no-undefined)
  set_target_properties(${library} PROPERTIES LIBRARY_OUTPUT_DIRECTORY "${CMAKE_RUNTIME_OUTPUT_DIRECTORY}")
endforeach()
