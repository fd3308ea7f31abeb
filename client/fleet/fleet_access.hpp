#pragma once

#include <filesystem>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "client/swarm/membership.hpp"
#include "common/fetch/http_request.hpp"
#include "common/fleet/watched_fleet.hpp"

namespace shoal::client {

/// A command's fleet credentials. The fleet file is read when it is first needed, so a command that talks
/// only to a daemon works for users who may not read it. Copies share the file's current content. All methods
/// are thread-safe, and throw as fleet::read_fleet_file().
class FleetAccess {
  public:
    FleetAccess() = default;
    /// @param option  the value of --fleet; without one, SHOAL_FLEET or the default file applies
    explicit FleetAccess(std::filesystem::path option) : option_(std::move(option)) {}

    /// Null without a fleet file. A file that has changed is read again.
    [[nodiscard]] std::shared_ptr<const fleet::Fleet> current() const;
    /// The path at which the fleet file is, or would be; empty for "none".
    [[nodiscard]] std::filesystem::path path() const { return watched().path(); }
    /// Reads the file again even if it seems unchanged.
    void reload() const;
    /// Whether there is a file now that this object cannot use: the first one, or that of another fleet.
    [[nodiscard]] bool file_appeared() const {
        return watched().current() ? watched().is_replaced() : watched().file_exists();
    }
    /// See WatchedFleet::claim().
    [[nodiscard]] std::string claim(std::string_view mark, std::string_view state,
                                    std::string_view alternative) const {
        return watched().claim(mark, state, alternative);
    }

    /// A request to the API of one of the fleet's trackers gets the current token, unless it has another,
    /// uses the fleet's TLS, and follows no redirect. Throws Error (kNoPeer) for the API of a tracker outside
    /// the fleet.
    void authorize(fetch::HttpRequest& request) const;
    [[nodiscard]] fetch::Authorize authorizer() const {
        return std::bind_front(&FleetAccess::authorize, *this);
    }
    /// Both are empty without a fleet.
    [[nodiscard]] MembershipSource membership() const;
    [[nodiscard]] std::vector<std::string> fingerprints() const;
    /// Returns `named`, or the fleet's trackers if it is empty. Throws Error (kUsage) for a tracker outside
    /// the fleet. Without a fleet it returns `named`.
    [[nodiscard]] std::vector<std::string> trackers(const std::vector<std::string>& named) const;
    /// Returns the trackers at which a channel is found: in a fleet all that its file lists now, those of the
    /// channel's root first. Without a fleet it returns `of_root`.
    [[nodiscard]] std::vector<std::string> channel_trackers(const std::vector<std::string>& of_root) const;
    /// Whether a request with this Authorization header may read metrics. Without a fleet, every request may.
    [[nodiscard]] bool allows_reading(std::string_view authorization) const;

  private:
    struct Shared {
        Mutex mutex;
        std::unique_ptr<fleet::WatchedFleet> watched SHOAL_GUARDED_BY(mutex);
    };
    [[nodiscard]] fleet::WatchedFleet& watched() const;

    std::filesystem::path option_;
    std::shared_ptr<Shared> shared_ = std::make_shared<Shared>();
};

}  // namespace shoal::client
