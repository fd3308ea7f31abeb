# Every dependency, each with the Debian package that brings it. One message names all that are missing or unsuitable.
set(SHOAL_MISSING_PACKAGES "")
set(SHOAL_UNSUITABLE "")

# libtorrent's package file sets old policies, and must find Boost by Boost's own package files too.
set(CMAKE_POLICY_DEFAULT_CMP0167 NEW)

# shoal_require(NAME DEBIAN_PACKAGES [MIN version] [BELOW version] [VERSION variable]) finds a CMake package. It compares the version
# itself, because find_package() reports an unsuitable version as a missing package. VERSION defaults to NAME_VERSION.
macro(shoal_require name debian_packages)
  cmake_parse_arguments(need "" "MIN;BELOW;VERSION" "" ${ARGN})
  if(NOT need_VERSION)
    set(need_VERSION ${name}_VERSION)
  endif()
  find_package(${name} QUIET)
  set(needs "")
  if(need_MIN)
    set(needs ", needs ${need_MIN} or later")
  endif()
  if(need_BELOW)
    string(APPEND needs ", but earlier than ${need_BELOW}")
  endif()
  if(NOT ${name}_FOUND)
    list(APPEND SHOAL_MISSING_PACKAGES "${debian_packages}")
    string(APPEND SHOAL_UNSUITABLE "    ${name}: not found${needs}\n")
  elseif((need_MIN AND ${need_VERSION} VERSION_LESS need_MIN) OR (need_BELOW AND ${need_VERSION} VERSION_GREATER_EQUAL need_BELOW))
    string(APPEND SHOAL_UNSUITABLE "    ${name}: found ${${need_VERSION}}${needs}\n")
  endif()
endmacro()

# ChildProcess needs posix_spawn_file_actions_addclosefrom_np.
find_file(SHOAL_LIBC_FEATURES features.h PATHS ${CMAKE_CXX_IMPLICIT_INCLUDE_DIRECTORIES} NO_DEFAULT_PATH)
set(glibc "")
if(SHOAL_LIBC_FEATURES)
  file(STRINGS "${SHOAL_LIBC_FEATURES}" glibc REGEX "^#define[ \t]+__GLIBC_MINOR__")
endif()
if(NOT glibc MATCHES "[0-9]+")
  string(APPEND SHOAL_UNSUITABLE "    glibc: not found, needs 2.34 or later\n")
elseif(CMAKE_MATCH_0 LESS 34)
  string(APPEND SHOAL_UNSUITABLE "    glibc: found 2.${CMAKE_MATCH_0}, needs 2.34 or later\n")
endif()

find_package(Threads REQUIRED)

# Boost 1.74 is header-only for what we use (Asio, Beast).
shoal_require(Boost libboost-dev MIN 1.74 VERSION Boost_VERSION_STRING)
shoal_require(OpenSSL libssl-dev MIN 3.0 VERSION OPENSSL_VERSION)

if(Boost_FOUND AND OpenSSL_FOUND)
  # Each minor version changes the internal headers that client/session/internals uses.
  shoal_require(LibtorrentRasterbar libtorrent-rasterbar-dev MIN 2.0.8 BELOW 2.2)
else()
  list(APPEND SHOAL_MISSING_PACKAGES libtorrent-rasterbar-dev)
endif()

shoal_require(CLI11 libcli11-dev MIN 2.1)
shoal_require(tomlplusplus libtomlplusplus-dev MIN 3.3)

shoal_require(SQLite3 libsqlite3-dev)
if(SQLite3_FOUND)
  # SQLiteCpp's package file links to SQLite by this deprecated name.
  set_property(TARGET SQLite::SQLite3 PROPERTY DEPRECATION)
  shoal_require(SQLiteCpp libsqlitecpp-dev)
else()
  list(APPEND SHOAL_MISSING_PACKAGES libsqlitecpp-dev)
endif()

# hiredis' own CMake files name the folders of the machine that it was built on.
find_path(SHOAL_HIREDIS_INCLUDE hiredis/hiredis.h)
find_library(SHOAL_HIREDIS_LIBRARY hiredis)
if(SHOAL_HIREDIS_INCLUDE AND SHOAL_HIREDIS_LIBRARY)
  add_library(shoal_hiredis INTERFACE)
  target_include_directories(shoal_hiredis SYSTEM INTERFACE "${SHOAL_HIREDIS_INCLUDE}")
  target_link_libraries(shoal_hiredis INTERFACE "${SHOAL_HIREDIS_LIBRARY}")
else()
  list(APPEND SHOAL_MISSING_PACKAGES libhiredis-dev)
  string(APPEND SHOAL_UNSUITABLE "    hiredis: not found\n")
endif()

# xxHash is used as a header, so the programs need no further library.
find_path(SHOAL_XXHASH_INCLUDE xxhash.h)
if(SHOAL_XXHASH_INCLUDE)
  add_library(shoal_xxhash INTERFACE)
  target_include_directories(shoal_xxhash SYSTEM INTERFACE "${SHOAL_XXHASH_INCLUDE}")
  target_compile_definitions(shoal_xxhash INTERFACE XXH_INLINE_ALL)
else()
  list(APPEND SHOAL_MISSING_PACKAGES libxxhash-dev)
  string(APPEND SHOAL_UNSUITABLE "    xxHash: not found\n")
endif()

shoal_require(nlohmann_json nlohmann-json3-dev MIN 3.9)

shoal_require(fmt libfmt-dev)
if(fmt_FOUND)
  shoal_require(spdlog libspdlog-dev)
else()
  list(APPEND SHOAL_MISSING_PACKAGES libspdlog-dev)
endif()

shoal_require(CURL libcurl4-openssl-dev MIN 7.87 VERSION CURL_VERSION_STRING)

shoal_require(ZLIB zlib1g-dev)
shoal_require(EXPAT libexpat1-dev)

if(SHOAL_BUILD_TESTS)
  shoal_require(GTest "libgtest-dev libgmock-dev" MIN 1.11)
endif()

if(SHOAL_UNSUITABLE)
  set(advice "Debian 12 and 13 have suitable versions. ")
  if(SHOAL_MISSING_PACKAGES)
    string(JOIN " " packages ${SHOAL_MISSING_PACKAGES})
    string(CONCAT advice "On Debian 12 or 13, run packaging/install-deps.sh --tests, or:\n    apt-get install ${packages}\n"
      "Only the tests need GTest, and -DSHOAL_BUILD_TESTS=OFF builds without them. ")
  endif()
  message(FATAL_ERROR "These libraries are missing or have an unsupported version:\n${SHOAL_UNSUITABLE}${advice}"
    "To use a library in another directory, set CMAKE_PREFIX_PATH. "
    "The release archive needs no build and runs on any Linux: see docs/install.md.")
endif()

# Debian's library is built without assertions, but its target turns them on in Debug builds of others, and
# some public classes (entry) have another layout then.
get_target_property(definitions LibtorrentRasterbar::torrent-rasterbar INTERFACE_COMPILE_DEFINITIONS)
list(FILTER definitions EXCLUDE REGEX TORRENT_USE_ASSERTS)
# Version 2.1 deprecates functions that have no replacement in 2.0.
if(LibtorrentRasterbar_VERSION VERSION_GREATER_EQUAL 2.1)
  target_compile_options(LibtorrentRasterbar::torrent-rasterbar INTERFACE -Wno-deprecated-declarations)
endif()
set_target_properties(LibtorrentRasterbar::torrent-rasterbar PROPERTIES
  INTERFACE_COMPILE_DEFINITIONS "${definitions}")
# Its connections have another layout for clang than for g++, with which distributions build it.
if(CMAKE_CXX_COMPILER_ID STREQUAL "Clang" AND CMAKE_SYSTEM_NAME STREQUAL "Linux")
  target_compile_options(LibtorrentRasterbar::torrent-rasterbar INTERFACE
    "SHELL:-include ${PROJECT_SOURCE_DIR}/client/session/internals/libtorrent_layout.hpp")
endif()
