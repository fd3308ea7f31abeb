add_executable(torrentgen
  main.cpp
  app.cpp
  commands/create.cpp
  commands/create_each.cpp
  commands/edit.cpp
  commands/magnet.cpp
  commands/options.cpp
  commands/output.cpp
  commands/show.cpp
  commands/verify.cpp)
target_link_libraries(torrentgen
  PRIVATE shoal_each shoal_sources shoal_manifest shoal_tree_options shoal_cli nlohmann_json::nlohmann_json shoal_warnings)
target_precompile_headers(torrentgen PRIVATE <CLI/CLI.hpp> <nlohmann/json.hpp>)
install(TARGETS torrentgen RUNTIME DESTINATION "${CMAKE_INSTALL_BINDIR}")
shoal_manual(torrentgen)
