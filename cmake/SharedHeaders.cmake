# shoal_share_headers(NAME [HEADERS header...] [LIBRARIES library...]): in a unity build, a small library spends most of its compile
# time on the headers of the standard library and fmt. This function precompiles those and HEADERS. Every target that is already
# defined in or below the current directory then uses them instead of its own precompiled headers.
# clang's precompiled headers record paths and file times, so ccache cannot share its objects between checkouts.
function(shoal_share_headers name)
  if(NOT CMAKE_UNITY_BUILD)
    return()
  endif()
  cmake_parse_arguments(arg "" "" "HEADERS;LIBRARIES" ${ARGN})
  if(CMAKE_CXX_COMPILER_ID STREQUAL "Clang")
    # clang reads only those parts of a precompiled header that a unit uses, so further headers cost almost nothing.
    list(APPEND arg_HEADERS <condition_variable> <deque> <fstream> <future> <random> <sstream> <nlohmann/json.hpp>)
    list(APPEND arg_LIBRARIES nlohmann_json::nlohmann_json)
  endif()
  shoal_targets_below("${CMAKE_CURRENT_SOURCE_DIR}" targets)
  foreach(target IN LISTS targets)
    set_property(TARGET ${target} PROPERTY PRECOMPILE_HEADERS)
    get_target_property(type ${target} TYPE)
    if(NOT type MATCHES "^(STATIC_LIBRARY|EXECUTABLE)$")
      continue()
    endif()
    # clang rejects a precompiled header that was built with other sanitizers or language options.
    get_target_property(options ${target} COMPILE_OPTIONS)
    if(NOT CMAKE_CXX_COMPILER_ID STREQUAL "GNU" AND options MATCHES "-fno-(sanitize=|access-control)")
      continue()
    endif()

    # g++ rejects a precompiled header from another optimisation level, so each level has its own.
    set(optimisation ${options})
    list(FILTER optimisation INCLUDE REGEX "-O[0-3g]")
    if(CMAKE_BUILD_TYPE STREQUAL "Debug")
      list(FILTER optimisation EXCLUDE REGEX "CONFIG:Release")
    endif()
    string(REGEX MATCHALL "O[0-3g]" levels "${optimisation}")
    string(JOIN _ shared ${name} ${levels})
    if(NOT TARGET ${shared})
      file(CONFIGURE OUTPUT ${name}.cpp CONTENT "// Only the headers count.\n")
      add_library(${shared} STATIC "${CMAKE_CURRENT_BINARY_DIR}/${name}.cpp")
      target_compile_options(${shared} PRIVATE ${optimisation})
      target_link_libraries(${shared} PRIVATE fmt::fmt ${arg_LIBRARIES} shoal_warnings)
      target_precompile_headers(${shared} PRIVATE
        <algorithm> <array> <atomic> <chrono> <filesystem> <functional> <map> <memory> <optional> <set> <span> <string>
        <string_view> <thread> <unordered_map> <unordered_set> <utility> <variant> <vector> <fmt/format.h> ${arg_HEADERS})
    endif()
    target_precompile_headers(${target} REUSE_FROM ${shared})
    # The precompiled header is valid only where the macros of fmt are defined.
    target_compile_definitions(${target} PRIVATE $<TARGET_PROPERTY:fmt::fmt,INTERFACE_COMPILE_DEFINITIONS>)
  endforeach()
endfunction()

function(shoal_targets_below directory result)
  get_property(targets DIRECTORY "${directory}" PROPERTY BUILDSYSTEM_TARGETS)
  get_property(subdirectories DIRECTORY "${directory}" PROPERTY SUBDIRECTORIES)
  foreach(subdirectory IN LISTS subdirectories)
    shoal_targets_below("${subdirectory}" more)
    list(APPEND targets ${more})
  endforeach()
  set(${result} ${targets} PARENT_SCOPE)
endfunction()
