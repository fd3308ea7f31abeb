#pragma once

#include <cstdint>
#include <filesystem>
#include <string>
#include <string_view>

#include "client/channels/follow/local_releases.hpp"
#include "client/daemon/api/torrent_view.hpp"
#include "client/hooks/hook_runner.hpp"

namespace shoal::daemon {

/// The programs that are run for a channel, with the daemon's rights. They come by a file in its state
/// folder, which only who has these rights can write.
struct FollowHooks {
    std::string check;                  ///< program and arguments; empty: none
    std::string on_switch;              ///< the same
    std::int64_t seconds = 60;          ///< that each of them may take
    std::string mark;                   ///< chosen at random, see FollowRequest
    std::string health{};               ///< as `check`
    std::int64_t health_interval = 10;  ///< seconds

    [[nodiscard]] bool any() const { return !check.empty() || !on_switch.empty() || !health.empty(); }
};

/// JSON. Reading throws Error (kFailed).
std::string write_hooks(const FollowHooks& hooks);
FollowHooks read_hooks(const std::string& text);

/// @param event   "check", "switch" or "health": the program is told so
/// @param folder  the channel's
HookJob hook_job(const FollowHooks& hooks, std::string_view event, std::string_view channel,
                 const LocalRelease& release, const std::filesystem::path& folder,
                 const TorrentView& torrent);

/// Why a program did not say yes, with its own last line; empty: it did.
std::string refusal_of(const HookResult& result);

}  // namespace shoal::daemon
