#include "client/push/launch/node_connection.hpp"

#include <sys/socket.h>
#include <unistd.h>
#include <array>
#include <cerrno>
#include <csignal>
#include <utility>
#include "common/text/text.hpp"

namespace shoal::client::push {

NodeConnection::NodeConnection(FileDescriptor socket, Poller& poller, std::size_t owner)
    : socket_(std::move(socket)) {
    poller.add(socket_.get(), owner, Poller::Trigger::kChange);
}

void NodeConnection::close_input() {
    input_closed_ = true;
    ::shutdown(socket_.get(), SHUT_WR);
}

HostConnection::Received NodeConnection::receive() {
    constexpr std::size_t kMaxBytes = 1u << 20;  // so that endless output cannot block the event loop
    Received received;
    std::array<char, 4096> buffer{};
    while (!received.exit_code && received.output.size() < kMaxBytes) {
        const ssize_t count = ::read(socket_.get(), buffer.data(), buffer.size());
        if (count < 0 && errno == EAGAIN) break;
        if (count > 0)
            received.output.append(buffer.data(), static_cast<std::size_t>(count));
        else
            received.exit_code = kCutOff;
    }
    for (const std::string& line : exit_lines_.add(received.output))
        if (line.starts_with(kExitLine))
            received.exit_code = parse_number<int>(line.substr(kExitLine.size())).value_or(kCutOff);
    // When Slurm aborts a step, it may kill the command before the shell that reports its exit code.
    if (received.exit_code == 128 + SIGKILL) received.exit_code = kCutOff;
    if (received.exit_code) socket_.close();
    return received;
}

}  // namespace shoal::client::push
