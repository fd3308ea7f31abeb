#pragma once

#include <string>
#include <vector>

#include "channel/release.hpp"
#include "client/daemon/api/engine.hpp"

namespace shoal::daemon {

/// As Engine::find() takes it: of v1 where there is one.
std::string hash_of(const channel::Release& release);

/// For Engine::add() without a manifest, which then comes from peers (BEP 9). They are found by the trackers
/// of the root, the DHT, and `peers`, "HOST:PORT" each.
AddRequest magnet_request(const channel::Release& release, const channel::Root& root,
                          const std::vector<std::string>& peers);

}  // namespace shoal::daemon
