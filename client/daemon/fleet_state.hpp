#pragma once

#include <filesystem>
#include <memory>
#include <utility>

#include "client/fleet/fleet_access.hpp"

namespace shoal::daemon {

/// Keeps the daemon's state and its mirror's cache within the fleet that they belong to. Each of the two
/// directories has that fleet's mark in a file.
class FleetState {
  public:
    /// @param cache  empty: there is no mirror
    FleetState(client::FleetAccess fleet, std::filesystem::path state, std::filesystem::path cache)
        : fleet_(std::move(fleet)), state_(std::move(state)), cache_(std::move(cache)) {}

    /// Call it while the state directory is locked and nothing in it is open. Another fleet's records are set
    /// aside until its file returns, and its blobs are deleted. Throws Error: kUsage if the state belongs to
    /// a fleet and there is none, kFileSystem.
    void claim();
    /// Keeps the marks current while secrets and tokens are replaced. A failure is logged.
    void update();

  private:
    void write_marks() const;

    client::FleetAccess fleet_;
    std::filesystem::path state_;
    std::filesystem::path cache_;
    std::shared_ptr<const fleet::Fleet> marked_;
};

}  // namespace shoal::daemon
