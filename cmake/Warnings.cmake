# shoal_warnings: link it (PRIVATE) to every target of our own, never to what we include from others.
add_library(shoal_warnings INTERFACE)
target_compile_options(shoal_warnings INTERFACE
  -Wall -Wextra -Wpedantic -Wshadow -Wconversion -Wsign-conversion -Wold-style-cast
  -Woverloaded-virtual -Wnon-virtual-dtor -Wcast-qual -Wformat=2 -Wimplicit-fallthrough -Wundef
  $<$<CXX_COMPILER_ID:GNU>:-Wduplicated-cond -Wlogical-op>
  # What a mutex guards is touched only under it, see lib/common/base/mutex.hpp.
  $<$<CXX_COMPILER_ID:Clang>:-Wthread-safety>)
# Sources that are compiled together see each other's names.
if(CMAKE_UNITY_BUILD)
  target_compile_options(shoal_warnings INTERFACE -Wno-shadow $<$<CXX_COMPILER_ID:GNU>:-Wno-subobject-linkage>)
endif()
# Sanitizer instrumentation hides from g++ what its own <regex> initialises.
if(SHOAL_SANITIZE)
  target_compile_options(shoal_warnings INTERFACE $<$<CXX_COMPILER_ID:GNU>:-Wno-maybe-uninitialized>)
endif()
if(SHOAL_WERROR)
  target_compile_options(shoal_warnings INTERFACE -Werror)
endif()
