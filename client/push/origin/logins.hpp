#pragma once

#include <functional>
#include <limits>
#include <map>
#include <set>
#include <vector>

#include "client/push/launch/shared_steps.hpp"
#include "client/push/origin/host_status.hpp"
#include "common/posix/stop_signal.hpp"

namespace shoal::client::push {

/// For an agent to save its state and exit.
inline constexpr std::chrono::seconds kStopGrace{10};
/// The owner, in the poller, of the descriptors that belong to no host.
inline constexpr std::size_t kNoHost = std::numeric_limits<std::size_t>::max();

/// The connections to the hosts, which the sources of one command use one after another.
class Logins {
  public:
    using OnReply = std::function<void(std::size_t host, const Reply&)>;

    /// `launcher` and `stop` outlive this object.
    Logins(const Launcher& launcher, std::size_t hosts, const StopSignal& stop);
    Logins(const Logins&) = delete;
    Logins& operator=(const Logins&) = delete;
    ~Logins();

    Poller& poller() { return poller_; }
    HostConnections& connections() { return connections_; }
    SharedSteps& steps() { return steps_; }

    /// Returns the agents that wait for the next source, with what they said of themselves.
    std::map<std::size_t, Hello> take_idle();
    /// Later sources do not wait for this host again.
    void give_up(std::size_t host, const Failed& failure) { unreachable_.emplace(host, failure); }
    [[nodiscard]] const std::map<std::size_t, Failed>& unreachable() const { return unreachable_; }

    /// Ends the work of the agents, and returns when each has exited or is idle.
    /// @param keep      another source follows, for which healthy agents stay
    /// @param on_reply  gets their last messages
    void end(const std::vector<HostStatus>& hosts, Clock::duration grace, bool keep, const OnReply& on_reply);

  private:
    /// @param restarting  hosts that are ended at `deadline` unless they have said Hello
    void await_end(std::set<std::size_t> restarting, Clock::time_point deadline, const OnReply& on_reply);

    const StopSignal& stop_;
    Poller poller_;
    HostConnections connections_;
    SharedSteps steps_;
    std::map<std::size_t, Hello> idle_;
    Clock::time_point idle_since_{};
    std::map<std::size_t, Failed> unreachable_;
};

}  // namespace shoal::client::push
