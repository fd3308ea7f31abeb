#pragma once

#include <chrono>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "client/seeding/served_content.hpp"

namespace shoal::client {

struct SeedingOptions {
    SessionProfile profile;
    std::vector<std::string> peers;                     ///< "HOST:PORT" each, to connect to at once
    std::optional<std::chrono::milliseconds> seed_for;  ///< none: until stopped
    /// Called once a second; true ends the seeding. May be empty.
    std::function<bool()> enough = nullptr;
};

/// Throws Error (kUsage) if the event says that an address of the profile cannot be listened on.
void require_listeners(const Event& event, const SessionProfile& profile);

/// The event loop of a session that only seeds. It runs until a stop is requested or the options end it, and
/// reports the listening addresses and failing trackers.
void run_seeding(Swarm& swarm, const SeedingOptions& options, const Job& job,
                 const std::function<void(const Event&)>& on_event, const std::function<void()>& each_second);

/// Seeds one torrent in a session of its own. Throws Error.
/// @param items  for the DHT and for its peers, see Swarm::put_item
void seed_until_stopped(Seed seed, const SeedingOptions& options, const Job& job,
                        const std::vector<std::string>& items = {});

}  // namespace shoal::client
