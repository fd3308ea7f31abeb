#pragma once

#include <functional>
#include <map>
#include <set>

#include "client/push/launch/launch_queue.hpp"
#include "client/push/launch/shared_steps.hpp"
#include "client/push/origin/host_status.hpp"
#include "client/push/source/push_options.hpp"

namespace shoal::client::push {

/// Starts the launchers of a push, and starts them again where that may help.
class Launches {
  public:
    using OnFailure = std::function<void(std::size_t host, Failed)>;

    /// It fills `connections`, and moves the hosts between kQueued and kConnecting. The references outlive
    /// this object.
    Launches(const PushOptions& options, std::vector<HostStatus>& hosts, HostConnections& connections,
             Poller& poller, SharedSteps& steps, OnFailure fail);

    /// For a host that has failed.
    void skip(std::size_t host) {
        queue_.remove(host);
        launched_any_ = true;
    }
    /// For a host that has the connection of the previous source, which may have been lost since then.
    void reuse_login(std::size_t host) {
        skip(host);
        reused_.insert(host);
    }
    /// Throws Error if the first launcher cannot be started.
    void launch_more();
    /// Takes the connections that the nodes of shared steps have made.
    void accept_nodes();
    /// A command has run on this host. If it was still connecting, others may have waited for its login.
    void note_login(std::size_t host, Clock::time_point now);
    /// The launcher has exited before the host's result. Fails the host, or queues another launch.
    void handle_exit(std::size_t host, int code, const std::string& errors);
    /// For a host without shoal in its PATH: its failure, unless an earlier push has installed a copy.
    [[nodiscard]] std::optional<Failed> missing_program(std::size_t host) const;

  private:
    [[nodiscard]] bool shares_steps() const;
    [[nodiscard]] bool uses_script(std::size_t host) const;
    [[nodiscard]] bool was_crowded_out(const HostStatus& host, int code, const std::string& errors,
                                       Clock::time_point now) const;
    void launch(const SharedSteps::Nodes& group);
    void relaunch(std::size_t host, Clock::time_point now);
    void relaunch_alone(std::size_t host, Clock::time_point now);

    const PushOptions& options_;
    std::vector<HostStatus>& hosts_;
    HostConnections& connections_;
    Poller& poller_;
    SharedSteps& steps_;
    OnFailure fail_;
    const LaunchLimits limits_;
    const bool polls_for_exits_;  ///< which notices them later, but saves a descriptor for each host
    LaunchQueue queue_;
    std::set<std::size_t> alone_;  ///< nodes for which a shared step has not worked
    std::set<std::size_t> reused_;
    std::map<std::size_t, Failed> lacking_;
    bool launched_any_ = false;
};

}  // namespace shoal::client::push
