#pragma once

#include <chrono>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "channel/head.hpp"
#include "client/daemon/api/engine.hpp"

namespace shoal::client {
class Swarm;
}

namespace shoal::daemon {

/// The ways of heads that need no tracker: the DHT, and the peers of a channel's torrents, which are those
/// that bear its name as a label. Both carry mutable items of BEP 44. What comes by them reaches the daemon
/// as client::ItemReceived.
class ItemExchange {
  public:
    using Time = std::chrono::steady_clock::time_point;

    /// @param random  0 to 1
    ItemExchange(client::Swarm& swarm, const Engine& engine, std::function<double()> random)
        : swarm_(swarm), engine_(engine), random_(std::move(random)) {}

    /// What a publisher on this machine says: stored in the DHT now, and again before that forgets it. Throws
    /// Error (kFailed) for what is no item.
    void say(const std::string& channel, std::vector<std::string> items, Time now);
    /// What is passed on to peers, in place of what was before; nothing of it goes to the DHT.
    void pass_on(const std::string& channel, std::vector<std::string> items);
    /// Asks the DHT for a channel's head now and then: often while no tracker can be heard.
    void look(const channel::Root& root, bool deaf, Time now);
    /// Asks the DHT for a release of which only the name is known.
    /// @param head  that of its publisher
    void ask_for_release(const channel::SignedHead& head, const channel::ReleaseName& name);
    /// Once a second.
    void tick(Time now);

  private:
    struct Said {
        std::vector<std::string> items;
        int times = 1;  ///< that they were stored
        Time again_at;
    };
    struct Looked {
        Time at;
        double patience = 1;
    };
    void tell_peers();

    client::Swarm& swarm_;
    const Engine& engine_;
    std::function<double()> random_;
    std::map<std::string, Said> said_;
    std::map<std::string, std::vector<std::string>> passed_on_;
    std::map<std::string, Looked> looked_;
    std::vector<TorrentNumber> torrents_;  ///< whose peers were told
    bool changed_ = false;
};

}  // namespace shoal::daemon
