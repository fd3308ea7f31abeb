#include "client/portable/system_tool.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>
#include <system_error>

#include "common/base/error.hpp"
#include "common/posix/run_program.hpp"
#include "common/text/text.hpp"

namespace shoal::client {

ToolResult run_system_tool(std::vector<std::string> arguments) try {
    std::vector<std::string> environment;
    for (const char* name : {"PATH", "LD_LIBRARY_PATH"})
        if (const char* value = std::getenv(name)) environment.push_back(fmt::format("{}={}", name, value));

    constexpr std::size_t kMaxBytes = std::size_t{64} << 20;
    ProgramResult result = run_program(
        std::move(arguments), kMaxBytes, [] { return false; }, environment);
    if (result.output.size() + result.errors.size() > kMaxBytes) return {{}, "its output is too large"};
    if (result.exit_code == 0) return {std::move(result.output), {}};
    std::string failure(trimmed(result.errors));
    std::replace(failure.begin(), failure.end(), '\n', ' ');
    return {std::move(result.output), failure.empty() ? "it failed without a message" : failure};
} catch (const std::system_error& error) {
    return {{}, error.code().message()};
}

std::string system_tool_output(const std::vector<std::string>& arguments) {
    ToolResult result = run_system_tool(arguments);
    if (!result.failure.empty())
        throw Error(ExitCode::kFailed, arguments.front(), result.failure,
                    "creating a portable archive needs the programs' libraries");
    return std::move(result.output);
}

}  // namespace shoal::client
