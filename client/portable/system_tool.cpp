#include "client/portable/system_tool.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>
#include <system_error>

#include "common/base/error.hpp"
#include "common/posix/child_process.hpp"
#include "common/text/text.hpp"

namespace shoal::client {

ToolResult run_system_tool(std::vector<std::string> arguments) try {
    std::vector<std::string> environment;
    for (const char* name : {"PATH", "LD_LIBRARY_PATH"})
        if (const char* value = std::getenv(name)) environment.push_back(fmt::format("{}={}", name, value));

    ChildProcess tool(std::move(arguments), ChildProcess::Streams::kPipes, ChildProcess::Isolation::kNone,
                      environment);
    tool.input().close();
    Poller poller;
    tool.add_to(poller);
    std::string output;
    std::string errors;
    for (bool exited = false; !exited;) {
        poller.ready(std::chrono::milliseconds(100));
        exited = tool.has_exited();
        output += tool.read_output();
        errors += tool.read_errors();
    }
    if (tool.wait() == 0) return {std::move(output), {}};
    std::string failure(trimmed(errors));
    std::replace(failure.begin(), failure.end(), '\n', ' ');
    return {std::move(output), failure.empty() ? "it failed without a message" : failure};
} catch (const std::system_error& error) {
    return {{}, error.code().message()};
}

std::string system_tool_output(const std::vector<std::string>& arguments) {
    ToolResult result = run_system_tool(arguments);
    if (!result.failure.empty())
        throw Error(ExitCode::kFailed, arguments.front(), result.failure,
                    "creating a portable archive needs GNU tar and the programs' libraries");
    return std::move(result.output);
}

}  // namespace shoal::client
