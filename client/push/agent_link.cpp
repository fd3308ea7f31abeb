#include "client/push/agent_link.hpp"

#include <poll.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <cstdlib>
#include <utility>
#include <vector>

#include "common/posix/file_io.hpp"
#include "manifest/manifest.hpp"

namespace shoal::client::push {

AgentLink::AgentLink(StopSignal& stop) : stop_(stop), thread_([this] { run(); }) {}

AgentLink::~AgentLink() {
    closing_.signal();
    thread_.join();
}

void AgentLink::send(const Reply& reply) {
    const std::string line = encode_reply(reply);
    const Lock lock(output_mutex_);
    if (write_all(STDOUT_FILENO, line) != 0) stop_.request();
}

std::optional<Request> AgentLink::receive() {
    const Lock lock(mutex_);
    if (requests_.empty()) {
        arrived_.take();
        return std::nullopt;
    }
    Request request = std::move(requests_.front());
    requests_.pop_front();
    return request;
}

void AgentLink::run() {
    try {
        read_requests();
    } catch (const Error& error) {
        send(Failed{error.code(), error.what()});
    }
    stop_.request();
    arrived_.signal();
    for (const auto deadline = Clock::now() + timeout_; Clock::now() < deadline;) {
        closing_.wait_for(std::chrono::seconds(1));
        if (closing_.take()) return;
    }
    std::_Exit(static_cast<int>(ExitCode::kFailed));
}

void AgentLink::read_requests() {
    constexpr std::chrono::milliseconds kHeartbeatEvery{1000};
    LineBuffer lines(2 * manifest::kMaxManifestBytes);
    std::vector<char> buffer(std::size_t{64} << 10);
    Clock::time_point heard = Clock::now();
    Clock::time_point next_heartbeat = heard + kHeartbeatEvery;
    while (Clock::now() - heard < timeout_) {
        std::array<pollfd, 2> watched{{{STDIN_FILENO, POLLIN, 0}, {closing_.file_descriptor(), POLLIN, 0}}};
        ::poll(watched.data(), watched.size(), static_cast<int>(kHeartbeatEvery.count() / 2));
        if (watched[1].revents != 0) return;
        if (Clock::now() >= next_heartbeat) {
            send(Heartbeat{});
            next_heartbeat = Clock::now() + kHeartbeatEvery;
        }
        if (watched[0].revents == 0) continue;
        const ssize_t count = ::read(STDIN_FILENO, buffer.data(), buffer.size());
        if (count < 0 && (errno == EINTR || errno == EAGAIN)) continue;
        if (count <= 0) return;
        for (const std::string& line : lines.add({buffer.data(), static_cast<std::size_t>(count)}))
            if (auto request = decode_request(line)) enqueue(std::move(*request));
        heard = Clock::now();
    }
}

void AgentLink::enqueue(Request request) {
    if (std::holds_alternative<Heartbeat>(request)) return;
    if (const auto* setup = std::get_if<Setup>(&request))
        timeout_ = std::chrono::milliseconds(setup->timeout_ms);
    const Lock lock(mutex_);
    requests_.push_back(std::move(request));
    arrived_.signal();
}

}  // namespace shoal::client::push
