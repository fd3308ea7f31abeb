cmake_minimum_required(VERSION 4.4)

# As Debian builds its packages. cmake/Optimisation.cmake changes the level for some targets.
set(CMAKE_CXX_FLAGS_RELEASE "-O2 -DNDEBUG" CACHE STRING "Flags of a release build")

project(shoal
  VERSION 0.7.0
  DESCRIPTION "Copy large files to many machines, which pass the pieces on to each other"
  LANGUAGES CXX)

list(APPEND CMAKE_MODULE_PATH "${CMAKE_CURRENT_SOURCE_DIR}/cmake")

option(SHOAL_WERROR "Treat compiler warnings as errors (CI does; a user's build need not)" OFF)
option(SHOAL_BUILD_TESTS "Build the tests and what the benchmarks need" ON)
option(SHOAL_BUILD_LONG_TESTS "Also build the test programs whose tests have the label long" ON)
set(SHOAL_SANITIZE "" CACHE STRING "Sanitizers to build with: address,undefined or thread")

set(CMAKE_CXX_STANDARD 23)
set(CMAKE_CXX_SCAN_FOR_MODULES OFF)  # There are none, and a scan would preprocess each source again.
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)
# Every library and program is one translation unit, with or without the tests, so users compile the units that were tested.
# A limit on the size of a batch would let a clash of two file-local names depend on the number of sources.
option(CMAKE_UNITY_BUILD "Compile the sources of each target together, which takes a quarter of the time" ON)
set(CMAKE_UNITY_BUILD_BATCH_SIZE 0)
if(NOT CMAKE_BUILD_TYPE AND NOT CMAKE_CONFIGURATION_TYPES)
  set(CMAKE_BUILD_TYPE Release CACHE STRING "Debug, Release, RelWithDebInfo" FORCE)
endif()
set(CMAKE_RUNTIME_OUTPUT_DIRECTORY "${CMAKE_BINARY_DIR}/bin")

include(GNUInstallDirs)
include(Compiler)
include(CompilerCache)
include(Warnings)
include(Sanitizers)
include(Dependencies)
include(ManualAndCompletions)
include(SharedHeaders)

include_directories("${PROJECT_SOURCE_DIR}" lib)

add_subdirectory(lib)
add_subdirectory(torrentgen)
add_subdirectory(tracker)
add_subdirectory(client)

include(Optimisation)
shoal_share_headers(shoal_shared_headers)

add_subdirectory(packaging)

if(SHOAL_BUILD_TESTS)
  add_subdirectory(bench)
  enable_testing()
  add_subdirectory(tests)
endif()
