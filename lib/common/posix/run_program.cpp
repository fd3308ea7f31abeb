#include "common/posix/run_program.hpp"

#include <chrono>
#include <csignal>
#include <utility>

#include "common/posix/child_process.hpp"

namespace shoal {

ProgramResult run_program(std::vector<std::string> command, std::size_t max_bytes,
                          const std::function<bool()>& stopped,
                          std::optional<std::vector<std::string>> environment) {
    ChildProcess child(std::move(command), ChildProcess::Streams::kPipes, ChildProcess::Isolation::kNone,
                       std::move(environment));
    child.input().close();
    Poller poller;
    child.add_to(poller);
    ProgramResult result;
    for (bool exited = false; !exited;) {
        poller.ready(std::chrono::milliseconds(100));
        exited = child.has_exited();
        result.output += child.read_output();
        result.errors += child.read_errors();
        if (stopped() || result.output.size() + result.errors.size() > max_bytes) {
            child.signal(SIGKILL);
            break;
        }
    }
    result.exit_code = child.wait();
    return result;
}

}  // namespace shoal
