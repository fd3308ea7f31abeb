# What a service needs beside its program, each where this installation puts such things, `cmake --install --prefix` included: below
# /usr the configuration is in /etc, as the units expect it; elsewhere it is below the prefix, and the units name it there.
# A configuration that is there already is its operator's.
string(CONFIGURE [[
  set(configuration "${CMAKE_INSTALL_PREFIX}/etc")
  if(CMAKE_INSTALL_PREFIX STREQUAL "/usr")
    set(configuration "/etc")
  endif()
  # Several installations from one build may run at once.
  string(RANDOM LENGTH 12 run)
  set(units "@CMAKE_CURRENT_BINARY_DIR@/units-${run}")
  foreach(unit shoal shoal-tracker shoal-watch@)
    file(READ "@CMAKE_CURRENT_SOURCE_DIR@/${unit}.service" text)
    string(REPLACE "=/usr/bin/" "=${CMAKE_INSTALL_PREFIX}/@CMAKE_INSTALL_BINDIR@/" text "${text}")
    string(REPLACE " /etc/" " ${configuration}/" text "${text}")
    file(WRITE "${units}/${unit}.service" "${text}")
    file(INSTALL DESTINATION "${CMAKE_INSTALL_PREFIX}/lib/systemd/system" TYPE FILE FILES "${units}/${unit}.service")
  endforeach()
  file(REMOVE_RECURSE "${units}")
  foreach(pair "shoal-daemon.toml=shoal/daemon.toml" "shoal-tracker.toml=shoal-tracker/shoal-tracker.toml")
    string(REPLACE "=" ";" pair "${pair}")
    list(GET pair 0 example)
    list(GET pair 1 place)
    if(NOT EXISTS "$ENV{DESTDIR}${configuration}/${place}")
      cmake_path(GET place PARENT_PATH folder)
      cmake_path(GET place FILENAME name)
      file(INSTALL DESTINATION "${configuration}/${folder}" TYPE FILE RENAME "${name}"
        FILES "@PROJECT_SOURCE_DIR@/examples/${example}")
    endif()
  endforeach()
]] install_for_services @ONLY)
install(CODE "${install_for_services}")
install(FILES "${PROJECT_SOURCE_DIR}/examples/shoal-daemon.toml" "${PROJECT_SOURCE_DIR}/examples/shoal-tracker.toml"
  "${PROJECT_SOURCE_DIR}/examples/shoal-yield.conf"
  DESTINATION "${CMAKE_INSTALL_DOCDIR}/examples")
# The chart holds the dashboards and the alerts, because Flux omits symbolic links when it takes a chart from Git.
install(DIRECTORY grafana helm/shoal/files/grafana prometheus python DESTINATION "${CMAKE_INSTALL_DOCDIR}/examples"
  FILES_MATCHING PATTERN "*.json" PATTERN "*.yml" PATTERN "*.py" PATTERN "__pycache__" EXCLUDE PATTERN "package" EXCLUDE PATTERN "alerts.yml" EXCLUDE)
install(FILES helm/shoal/files/alerts.yml DESTINATION "${CMAKE_INSTALL_DOCDIR}/examples/prometheus")
