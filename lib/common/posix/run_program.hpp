#pragma once

#include <cstddef>
#include <functional>
#include <optional>
#include <string>
#include <vector>

namespace shoal {

struct ProgramResult {
    int exit_code = 0;  ///< as ChildProcess::wait() returns it
    std::string output;
    std::string errors;
};

/// Runs a ChildProcess without input until it exits. Kills it once its output and errors together exceed
/// `max_bytes`, or `stopped` returns true, which is polled every 100 ms. Throws std::system_error if the
/// program cannot be started.
ProgramResult run_program(std::vector<std::string> command, std::size_t max_bytes,
                          const std::function<bool()>& stopped,
                          std::optional<std::vector<std::string>> environment = {});

}  // namespace shoal
