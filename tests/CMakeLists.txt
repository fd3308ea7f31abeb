include(GoogleTest)

add_custom_target(unit_tests)

# Test code takes several times longer to optimise than to run. The libraries under test keep their own flags.
add_compile_options($<$<CONFIG:Release>:-O0>)
# Smaller units than the product's, so that an edit of one test recompiles less.
set(CMAKE_UNITY_BUILD_BATCH_SIZE 12)

# The default linker is slow with the many sections of unoptimised, instrumented code.
if(SHOAL_SANITIZE AND CMAKE_CXX_COMPILER_ID STREQUAL "Clang")
  find_program(SHOAL_LLD ld.lld-22)
  if(SHOAL_LLD)
    add_link_options(--ld-path=${SHOAL_LLD})
  endif()
endif()

# How many times longer than usual a test waits for what is to come: sanitizers slow the programs down.
set(SHOAL_PATIENCE 1)
if(SHOAL_SANITIZE)
  set(SHOAL_PATIENCE 3)
endif()

# Seconds after which a test that hangs is ended. What a test waits for has a bound of its own, which comes first and says what is missing.
math(EXPR SHOAL_TEST_TIMEOUT "900 * ${SHOAL_PATIENCE}")

# shoal_unit_test(NAME LIBRARIES lib... SOURCES file...): one executable, each TEST a ctest test labelled `unit`.
function(shoal_unit_test name)
  cmake_parse_arguments(arg "" "" "LIBRARIES;SOURCES" ${ARGN})
  add_executable(${name} ${arg_SOURCES})
  target_link_libraries(${name} PRIVATE ${arg_LIBRARIES} GTest::gmock GTest::gtest_main shoal_warnings)
  target_precompile_headers(${name} PRIVATE <gmock/gmock.h> <gtest/gtest.h>)
  add_dependencies(unit_tests ${name})
  gtest_discover_tests(${name} TEST_PREFIX "unit." DISCOVERY_TIMEOUT ${SHOAL_TEST_TIMEOUT} PROPERTIES LABELS unit TIMEOUT ${SHOAL_TEST_TIMEOUT})
endfunction()

# shoal_socket_test(NAME LIBRARIES lib... SOURCES file...): the same for tests that use sockets on loopback. They take long to compile.
function(shoal_socket_test name)
  cmake_parse_arguments(arg "" "" "LIBRARIES;SOURCES" ${ARGN})
  add_executable(${name} ${arg_SOURCES})
  target_link_libraries(${name} PRIVATE ${arg_LIBRARIES} GTest::gmock GTest::gtest_main shoal_warnings)
  if(SHOAL_BUILD_LONG_TESTS)
    gtest_discover_tests(${name} TEST_PREFIX "e2e." DISCOVERY_TIMEOUT ${SHOAL_TEST_TIMEOUT}
      PROPERTIES LABELS e2e LABELS long TIMEOUT ${SHOAL_TEST_TIMEOUT})
  else()
    set_target_properties(${name} PROPERTIES EXCLUDE_FROM_ALL ON)
  endif()
endfunction()

# Each Python test is a process. Debian's interpreter starts in a third of the time that a wrapper such as pyenv's needs.
find_program(SHOAL_PYTHON python3 HINTS /usr/bin)
if(NOT SHOAL_PYTHON)
  message(FATAL_ERROR "The end-to-end tests need python3. On Debian 12: apt-get install python3")
endif()
cmake_path(GET SHOAL_PYTHON PARENT_PATH SHOAL_PYTHON_DIRECTORY)
# The tests write no bytecode, and would each compile their modules again.
add_custom_target(python_bytecode ALL
  COMMAND "${SHOAL_PYTHON}" -m compileall -q tests bench WORKING_DIRECTORY "${PROJECT_SOURCE_DIR}" VERBATIM)

set(SHOAL_WHOLE_MACHINE_TESTS "test_(fanout|slow_cpu|transfer|push_bench|mirror_bench)")

file(STRINGS long.txt SHOAL_LONG_TESTS REGEX "^[^#]")
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS long.txt)

# shoal_label_test(TEST LABEL): gives the test its label, and also `long` if long.txt says so.
function(shoal_label_test test label)
  string(REPLACE "." ";" parts "${test}")
  set(prefix "")
  set(is_long FALSE)
  foreach(part IN LISTS parts)
    string(APPEND prefix "${part}")
    if(prefix IN_LIST SHOAL_LONG_TESTS)
      set(is_long TRUE)
    elseif("!${prefix}" IN_LIST SHOAL_LONG_TESTS)
      set(is_long FALSE)
    endif()
    string(APPEND prefix ".")
  endforeach()
  # A new build has no record of durations. The costly tests start first, and the unit tests fill the end.
  set(cost 30)
  if(is_long)
    list(APPEND label long)
  elseif(label STREQUAL "e2e")
    set(cost 3)
  endif()
  set_tests_properties("${test}" PROPERTIES LABELS "${label}" COST ${cost})
endfunction()

# shoal_program_tests(LABEL file...): every `def test_x` of a Python unittest file is a ctest test, with namespaces of its own.
function(shoal_program_tests label)
  # The house tests configure the project, and Python's directory may have an older CMake and GCC.
  set(path "PATH=path_list_prepend:${SHOAL_PYTHON_DIRECTORY}")
  if(label STREQUAL "house")
    set(path "PATH=reset:")
  endif()
  foreach(file ${ARGN})
    set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS "${CMAKE_CURRENT_SOURCE_DIR}/${file}")
    file(STRINGS "${file}" lines REGEX "^class [A-Za-z0-9_]+\\(|^    def test_")
    cmake_path(GET file STEM module)
    cmake_path(GET file PARENT_PATH directory)
    # The benchmarks change settings that only the machine's own network namespace has.
    set(isolated "${PROJECT_SOURCE_DIR}/tests/support/isolated.sh")
    if(module MATCHES "^${SHOAL_WHOLE_MACHINE_TESTS}$")
      set(isolated "")
    endif()
    set(class "")
    foreach(line IN LISTS lines)
      if(line MATCHES "^class ([A-Za-z0-9_]+)")
        set(class "${CMAKE_MATCH_1}")
      elseif(line MATCHES "def (test_[A-Za-z0-9_]+)")
        set(test "${label}.${module}.${class}.${CMAKE_MATCH_1}")
        add_test(NAME "${test}"
          COMMAND ${isolated} "${SHOAL_PYTHON}" -m unittest -v "${module}.${class}.${CMAKE_MATCH_1}"
          WORKING_DIRECTORY "${CMAKE_CURRENT_SOURCE_DIR}/${directory}")
        set_tests_properties("${test}" PROPERTIES TIMEOUT ${SHOAL_TEST_TIMEOUT}
          ENVIRONMENT "SHOAL_BIN=${CMAKE_RUNTIME_OUTPUT_DIRECTORY};SHOAL_PATIENCE=${SHOAL_PATIENCE};PYTHONPATH=${PROJECT_SOURCE_DIR}/tests/support;PYTHONDONTWRITEBYTECODE=1;AWS_EC2_METADATA_DISABLED=true"
          ENVIRONMENT_MODIFICATION "${path}")
        shoal_label_test("${test}" ${label})
      endif()
    endforeach()
  endforeach()
endfunction()

add_subdirectory(common)
add_subdirectory(channel)
add_subdirectory(hashing)
add_subdirectory(manifest)
add_subdirectory(sources)
add_subdirectory(tracker)
add_subdirectory(client)
add_subdirectory(e2e)
add_subdirectory(interop)
add_subdirectory(docs)
add_subdirectory(fault)
add_subdirectory(fuzz)
add_subdirectory(house)
add_subdirectory(load)

shoal_share_headers(shoal_shared_test_headers HEADERS <gmock/gmock.h> <gtest/gtest.h> LIBRARIES GTest::gmock)
