#include "client/push/agent/agent_link.hpp"

#include <fcntl.h>
#include <poll.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdlib>
#include <utility>
#include <vector>

#include "client/push/agent/disk_wait.hpp"
#include "client/push/protocol/sealed_message.hpp"
#include "common/posix/file_io.hpp"
#include "common/text/units.hpp"
#include "manifest/manifest.hpp"

namespace shoal::client::push {

AgentLink::AgentLink(StopSignal& stop)
    : stop_(stop), lines_(2 * manifest::kMaxManifestBytes), thread_([this] { run(); }) {}

AgentLink::~AgentLink() {
    closing_.signal();
    thread_.join();
}

void AgentLink::send(const Reply& reply) {
    // A download reports about once a second, and the origin would have to acknowledge a heartbeat too.
    constexpr std::chrono::milliseconds kAfterProgress{1400};
    if (const auto* progress = std::get_if<Progress>(&reply)) {
        next_heartbeat_ = Clock::now() + kAfterProgress + std::chrono::milliseconds(progress->pause_ms);
        const Lock lock(mutex_);
        last_progress_ = *progress;
    } else {  // any other message ends a pause
        next_heartbeat_ = std::min(next_heartbeat_.load(), Clock::now() + kAfterProgress);
    }
    send_line(encode_reply(reply));
}

void AgentLink::report_blocked_disk() {
    Lock lock(mutex_);
    Progress progress = last_progress_;
    lock.unlock();
    progress.reason = "its disk does not respond";
    progress.waits_for_disk = true;
    send(progress);
}

void AgentLink::send_line(const std::string& line) {
    const Lock lock(output_mutex_);
    if (write_all(STDOUT_FILENO, line) != 0) stop_.request();
}

std::optional<Request> AgentLink::take(std::optional<std::size_t> type) {
    const Lock lock(mutex_);
    const auto found = type ? std::ranges::find(requests_, *type, &Request::index) : requests_.begin();
    if (found == requests_.end()) {
        arrived_.take();
        return std::nullopt;
    }
    Request request = std::move(*found);
    requests_.erase(found);
    if (!requests_.empty()) arrived_.signal();
    return request;
}

void AgentLink::run() {
    try {
        read_requests();
    } catch (const Error& error) {
        send(Failed{error.code(), error.what()});
    } catch (const std::exception& failure) {
        send(Failed{ExitCode::kFailed, failure.what()});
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
    // With a small pipe, sshd moves its backlog in memory after each write. A failure only costs time.
    ::fcntl(STDIN_FILENO, F_SETPIPE_SZ, 1 << 20);
    FrameReader frames;
    DiskWait disk_wait;
    std::vector<char> buffer(std::size_t{64} << 10);
    Clock::time_point heard = Clock::now();
    next_heartbeat_ = heard + kHeartbeatEvery;
    while (Clock::now() - heard < timeout_) {
        step_tunnel_and_relay();
        std::array<pollfd, 3> watched{{{STDIN_FILENO, POLLIN, 0},
                                       {closing_.file_descriptor(), POLLIN, 0},
                                       {sockets_.file_descriptor(), POLLIN, 0}}};
        ::poll(watched.data(), watched.size(),
               static_cast<int>((relay_ ? Relay::kReportEvery : kHeartbeatEvery / 2).count()));
        if (watched[2].revents != 0) sockets_.ready();
        if (watched[1].revents != 0) return;
        if (Clock::now() >= next_heartbeat_.load()) {
            disk_wait.poll(Clock::now()) ? report_blocked_disk() : send(Heartbeat{});
            next_heartbeat_ = Clock::now() + kHeartbeatEvery;
        }
        if (watched[0].revents == 0) continue;
        const ssize_t count = ::read(STDIN_FILENO, buffer.data(), buffer.size());
        if (count < 0 && (errno == EINTR || errno == EAGAIN)) continue;
        if (count <= 0) return;
        for (Frame& frame : frames.add({buffer.data(), static_cast<std::size_t>(count)}))
            handle(std::move(frame));
        if (restarts_) return;
        heard = Clock::now();
    }
    throw Error(ExitCode::kFailed, "the host gave up",
                "it heard nothing from the origin for " + format_duration(timeout_),
                "raise --timeout if the origin may be suspended for so long");
}

void AgentLink::step_tunnel_and_relay() {
    if (relay_) relay_->step();
    if (!tunnel_) return;
    while (std::optional<TunnelData> data = tunnel_->next()) send(*data);
}

void AgentLink::handle(Frame frame) {
    if (frame.kind == Frame::Kind::kText) {
        for (const std::string& line : lines_.add(frame.bytes)) handle_line(line);
    } else if (frame.kind == Frame::Kind::kTunnel) {
        if (tunnel_) tunnel_->receive({frame.number, std::move(frame.bytes)});
    } else if (frame.kind == Frame::Kind::kEnd) {
        const std::optional<std::string> line =
            relay_ ? unseal_message(relay_->received(), frame) : std::nullopt;
        send(RelayResult{line.has_value()});
        if (line) handle_line(*line);
    } else {
        if (!relay_)
            sockets_.add(
                relay_.emplace([this](const std::string& line) { send_line(line); }).file_descriptor());
        relay_->handle(frame);
    }
}

void AgentLink::handle_line(std::string_view line) {
    std::optional<Request> request = decode_request(line);
    if (!request || std::holds_alternative<Heartbeat>(*request)) return;
    if (std::holds_alternative<Restart>(*request)) {
        restarts_ = true;
        return;
    }
    if (const auto* open = std::get_if<OpenTunnel>(&*request)) {
        // If the source port is taken here, the tunnel closes, and the origin opens another.
        FileDescriptor socket = start_connection({"127.0.0.1", open->port},
                                                 {open->source.address.to_string(), open->source.port});
        sockets_.add(socket.get(), 0, Poller::Trigger::kChange);
        tunnel_.emplace(open->id, std::move(socket));
        return;
    }
    if (const auto* data = std::get_if<TunnelData>(&*request)) {
        if (tunnel_) tunnel_->receive(*data);
        return;
    }
    if (const auto* setup = std::get_if<Setup>(&*request))
        timeout_ = std::chrono::milliseconds(setup->timeout_ms);
    const Lock lock(mutex_);
    requests_.push_back(std::move(*request));
    arrived_.signal();
}

}  // namespace shoal::client::push
