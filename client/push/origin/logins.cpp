#include "client/push/origin/logins.hpp"

#include <algorithm>
#include <utility>

namespace shoal::client::push {
namespace {

std::optional<Reply> decode_last_reply(std::string_view line) {
    try {
        return decode_reply(line);
    } catch (const Error& error) {
        return Failed{error.code(), error.what()};
    }
}

}  // namespace

Logins::Logins(const Launcher& launcher, std::size_t hosts, const StopSignal& stop)
    : stop_(stop), connections_(hosts), steps_(launcher, poller_, kNoHost) {
    poller_.add(stop.file_descriptor(), kNoHost, Poller::Trigger::kChange);
}

Logins::~Logins() {
    for (const auto& [host, hello] : std::exchange(idle_, {}))
        connections_[host]->end(Clock::now() + kStopGrace);
    await_end({}, {}, [](std::size_t, const Reply&) {});
}

std::map<std::size_t, Hello> Logins::take_idle() {
    // An agent that hears nothing gives up after a minute, as while a remote source is listed.
    constexpr std::chrono::seconds kMaxIdle{30};
    if (Clock::now() - idle_since_ > kMaxIdle) idle_.clear();
    for (std::size_t host = 0; host < connections_.size(); ++host)
        if (!idle_.contains(host)) connections_[host].reset();
    return std::exchange(idle_, {});
}

void Logins::end(const std::vector<HostStatus>& hosts, Clock::duration grace, bool keep,
                 const OnReply& on_reply) {
    // A node of a shared step could still arrive during the next source.
    keep = keep && !(steps_.running() && std::ranges::any_of(hosts, &HostStatus::launching));
    if (!keep) steps_.close();
    const SharedBytes restart = shared_bytes(encode_request(Restart{}));
    const auto now = idle_since_ = Clock::now();
    std::set<std::size_t> restarting;
    for (std::size_t host = 0; host < hosts.size(); ++host) {
        if (!connections_[host] || connections_[host]->exit_code()) continue;
        const HostStatus& status = hosts[host];
        if (keep && status.state != HostState::kFailed && status.is_responsive(now)) {
            connections_[host]->send(restart);
            restarting.insert(host);
        } else {
            connections_[host]->end(status.is_responsive(now) ? now + grace : now);
        }
    }
    await_end(std::move(restarting), now + grace, on_reply);
}

void Logins::await_end(std::set<std::size_t> restarting, Clock::time_point deadline,
                       const OnReply& on_reply) {
    std::set<std::size_t> running;
    for (std::size_t host = 0; host < connections_.size(); ++host)
        if (connections_[host] && !connections_[host]->exit_code()) running.insert(host);
    const auto exchange = [&](std::size_t host) {
        for (const std::string& line : connections_[host]->exchange()) {
            const std::optional<Reply> reply = decode_last_reply(line);
            if (const auto* hello = reply ? std::get_if<Hello>(&*reply) : nullptr;
                hello && restarting.erase(host) > 0)
                idle_.emplace(host, *hello);
            else if (reply)
                on_reply(host, *reply);
        }
        if (connections_[host]->exit_code()) idle_.erase(host);
    };
    for (std::chrono::milliseconds wait{0};; wait = std::chrono::milliseconds(200)) {
        std::vector<std::size_t> ready = poller_.ready(wait);
        std::ranges::sort(ready);
        const auto now = Clock::now();
        if (now >= deadline || stop_.requested())
            for (const std::size_t host : std::exchange(restarting, {}))
                connections_[host]->end(std::min(deadline, now + kStopGrace));
        std::erase_if(running, [&](std::size_t host) {
            HostConnection& connection = *connections_[host];
            if (!connection.exit_wakes_poller() || std::ranges::binary_search(ready, host)) exchange(host);
            connection.enforce_deadline(now);
            return connection.exit_code().has_value();
        });
        if (running.empty()) steps_.end(now + std::chrono::seconds(2));
        steps_.poll(now);
        if (running.size() == idle_.size() && (!running.empty() || !steps_.running())) return;
    }
}

}  // namespace shoal::client::push
