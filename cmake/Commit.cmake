# Writes the source file OUTPUT, which defines source_commit(). Every build runs this script, which changes the file only if the
# commit has changed. A tree without .git has its commit in commit.txt, which `git archive` and copy_tree fill in.
cmake_policy(VERSION 4.4)
cmake_path(GET CMAKE_CURRENT_LIST_DIR PARENT_PATH tree)
file(STRINGS "${CMAKE_CURRENT_LIST_DIR}/commit.txt" commit)
if(EXISTS "${tree}/.git")
  execute_process(COMMAND git -C "${tree}" describe --always --abbrev=12 --dirty --exclude=* OUTPUT_VARIABLE commit ERROR_QUIET)
endif()
if(commit MATCHES "^([0-9a-f]+)(-dirty)?")
  string(SUBSTRING "${CMAKE_MATCH_1}" 0 12 commit)
  string(APPEND commit "${CMAKE_MATCH_2}")
else()
  set(commit unknown)
endif()
file(CONFIGURE OUTPUT "${OUTPUT}" CONTENT [[
#include "common/cli/source_commit.hpp"

const char* shoal::source_commit() {
    return "@commit@";
}
]] @ONLY)
