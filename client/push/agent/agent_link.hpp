#pragma once

#include <atomic>
#include <chrono>
#include <deque>
#include <optional>
#include <thread>

#include "client/portable/relay.hpp"
#include "client/push/protocol/protocol.hpp"
#include "client/push/protocol/tunnel_end.hpp"
#include "common/base/mutex.hpp"
#include "common/posix/stop_signal.hpp"
#include "common/posix/wake_event.hpp"

namespace shoal::client::push {

/// The agent's connection to the origin, on standard input and output. A thread of its own reads requests and
/// sends heartbeats, so that slow disk operations do not look like a dead host. That thread also runs the
/// host's end of a tunnel, and the Relay through which large requests arrive.
///
/// When the input ends, a Restart arrives or the origin is silent for the timeout, the link requests a stop.
/// If the agent then stays blocked for another timeout, the link ends the process.
class AgentLink {
  public:
    explicit AgentLink(StopSignal& stop);
    AgentLink(const AgentLink&) = delete;
    AgentLink& operator=(const AgentLink&) = delete;
    ~AgentLink();

    void send(const Reply& reply);
    /// Does not wait.
    std::optional<Request> receive() { return take(std::nullopt); }
    /// Waits for the next request of this type, and leaves the others queued. Returns nothing after a stop.
    template <typename Wanted>
    std::optional<Wanted> await() {
        while (!stop_.requested()) {
            if (std::optional<Request> request = take(Request(Wanted{}).index()))
                return std::get<Wanted>(std::move(*request));
            arrived_.wait_for(std::chrono::seconds(1), stop_.file_descriptor());
        }
        return std::nullopt;
    }
    /// The stop was a Restart.
    [[nodiscard]] bool restarts() const { return restarts_; }
    /// Readable when a request has arrived or the link has ended.
    [[nodiscard]] int file_descriptor() const { return arrived_.file_descriptor(); }

  private:
    /// @param type  an index of Request; none: any
    std::optional<Request> take(std::optional<std::size_t> type);
    void run();
    /// Returns when the connection or the agent ends.
    void read_requests();
    void handle(Frame frame);
    void handle_line(std::string_view line);
    void step_tunnel_and_relay();
    /// Repeats the last progress, with the reason that the disk does not respond.
    void report_blocked_disk();
    void send_line(const std::string& line);

    StopSignal& stop_;
    WakeEvent arrived_;
    WakeEvent closing_;
    // Only the thread uses these five.
    std::chrono::milliseconds timeout_ = std::chrono::minutes(1);
    LineBuffer lines_;
    Poller sockets_;
    std::optional<TunnelEnd> tunnel_;
    std::optional<Relay> relay_;
    std::atomic<Clock::time_point> next_heartbeat_{};
    std::atomic<bool> restarts_ = false;
    Mutex output_mutex_;
    Mutex mutex_;
    std::deque<Request> requests_ SHOAL_GUARDED_BY(mutex_);
    Progress last_progress_ SHOAL_GUARDED_BY(mutex_);
    std::thread thread_;
};

}  // namespace shoal::client::push
