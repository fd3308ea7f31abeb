#pragma once

#include <string>
#include <vector>

namespace shoal::client {

struct ToolResult {
    std::string output;
    std::string failure;  ///< why the tool did not start or exit with 0; empty on success
};

/// Runs a program from PATH to its end. It inherits only PATH and LD_LIBRARY_PATH, so that the locale and
/// variables such as TAR_OPTIONS and LD_PRELOAD do not change its output.
ToolResult run_system_tool(std::vector<std::string> arguments);

/// The output of run_system_tool(). Throws Error (kFailed) on failure.
std::string system_tool_output(const std::vector<std::string>& arguments);

}  // namespace shoal::client
