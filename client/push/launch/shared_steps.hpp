#pragma once

#include <cstddef>
#include <list>
#include <map>
#include <memory>
#include <string>
#include <vector>
#include "client/portable/tcp_sockets.hpp"
#include "client/push/launch/launcher.hpp"
#include "client/push/launch/launcher_process.hpp"

namespace shoal::client::push {

/// Starts many nodes with one srun, since each srun needs several ports and megabytes on the origin.
///
/// srun sends the same input to all tasks, and stops when one of them does not read. Each task therefore
/// opens a TCP connection to the origin, which becomes the standard streams of the usual command. bash does
/// that, so it also works on a node with an old shoal or none. Each side first sends a secret from the step's
/// environment.
class SharedSteps {
  public:
    /// Hosts by the name of their node.
    using Nodes = std::map<std::string, std::size_t>;
    /// By host; null if the node has not connected, and needs a step of its own.
    using Arrivals = std::map<std::size_t, std::unique_ptr<HostConnection>>;

    /// The poller reports `owner` when poll() has work, and a host when its connection has.
    SharedSteps(const Launcher& launcher, Poller& poller, std::size_t owner)
        : launcher_(launcher), poller_(poller), owner_(owner) {}

    /// The nodes belong to one component of the job. Throws Error.
    void start(Nodes nodes, bool with_script, Clock::time_point now);
    /// Returns each started host once. It does not block.
    Arrivals poll(Clock::time_point now);
    /// Accepts no more nodes.
    void close();
    /// Makes poll() cancel the steps that still run at `deadline`.
    void end(Clock::time_point deadline);
    [[nodiscard]] bool running() const { return !steps_.empty(); }
    /// A step has timed out and no node has ever connected, as behind a firewall.
    [[nodiscard]] bool unreachable() const { return timed_out_ && !reached_; }

  private:
    struct Step {
        std::unique_ptr<LauncherProcess> srun;
        Nodes awaited;
        std::string node_secret;
        std::string origin_secret;
        Clock::time_point last_arrival;
    };
    struct Caller {
        FileDescriptor socket;
        std::string greeting;  ///< "SECRET NODE" and a line break
    };

    void listen();
    /// Returns false while the greeting is incomplete.
    bool identify(Caller& caller, Arrivals& arrivals, Clock::time_point now);

    const Launcher& launcher_;
    Poller& poller_;
    std::size_t owner_;
    TcpListener listener_;
    std::list<Caller> callers_;
    std::list<Step> steps_;
    bool timed_out_ = false;
    bool reached_ = false;
};

}  // namespace shoal::client::push
