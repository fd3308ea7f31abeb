#include "client/portable/system_tool.hpp"

#include <fmt/format.h>
#include <spawn.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdlib>
#include <cstring>

#include "common/base/error.hpp"
#include "common/posix/file_descriptor.hpp"
#include "common/text/text.hpp"

namespace shoal::client {
namespace {

std::vector<char*> pointers_to(std::vector<std::string>& words) {
    std::vector<char*> pointers;
    for (std::string& word : words) pointers.push_back(word.data());
    pointers.push_back(nullptr);
    return pointers;
}

FileDescriptor memory_file() {
    FileDescriptor file(::memfd_create("output", MFD_CLOEXEC));
    if (file.get() < 0) throw file_error("memfd_create", errno);
    return file;
}

std::string content_of(const FileDescriptor& file) {
    std::string bytes(static_cast<std::size_t>(::lseek(file.get(), 0, SEEK_END)), '\0');
    if (::pread(file.get(), bytes.data(), bytes.size(), 0) != std::ssize(bytes))
        throw file_error("memfd_create", EIO);
    return bytes;
}

}  // namespace

ToolResult run_system_tool(std::vector<std::string> arguments) {
    std::vector<std::string> environment;
    for (const char* name : {"PATH", "LD_LIBRARY_PATH"})
        if (const char* value = std::getenv(name)) environment.push_back(fmt::format("{}={}", name, value));

    const FileDescriptor output = memory_file();
    const FileDescriptor errors = memory_file();
    posix_spawn_file_actions_t actions;
    ::posix_spawn_file_actions_init(&actions);
    ::posix_spawn_file_actions_adddup2(&actions, output.get(), STDOUT_FILENO);
    ::posix_spawn_file_actions_adddup2(&actions, errors.get(), STDERR_FILENO);
    pid_t pid = 0;
    const int error = ::posix_spawnp(&pid, arguments.front().c_str(), &actions, nullptr,
                                     pointers_to(arguments).data(), pointers_to(environment).data());
    ::posix_spawn_file_actions_destroy(&actions);
    if (error != 0) return {{}, std::strerror(error)};

    int status = 0;
    while (::waitpid(pid, &status, 0) < 0)
        if (errno != EINTR) return {{}, std::strerror(errno)};
    if (status == 0) return {content_of(output), {}};
    std::string failure(trimmed(content_of(errors)));
    std::replace(failure.begin(), failure.end(), '\n', ' ');
    return {content_of(output), failure.empty() ? "it failed without a message" : failure};
}

std::string system_tool_output(const std::vector<std::string>& arguments) {
    ToolResult result = run_system_tool(arguments);
    if (!result.failure.empty())
        throw Error(ExitCode::kFailed, arguments.front(), result.failure,
                    "creating a portable archive needs GNU tar, gzip and the programs' libraries");
    return std::move(result.output);
}

}  // namespace shoal::client
