#pragma once

#include <array>
#include <exception>
#include <string_view>

#include "client/daemon/api/torrent_view.hpp"

namespace shoal::daemon {

/// @param error_number  errno; 0: not the system's error
TroubleReason reason_of(int error_number);
TroubleReason reason_of(const std::exception& failure);

/// Is the content of a complete torrent not what it was any more, as far as the daemon knows?
bool content_was_changed(const TorrentView& torrent);

/// The labels of the metrics, in the order of TroubleReason.
inline constexpr auto kTroubleNames = std::to_array<std::string_view>(
    {"none", "tracker", "disk_full", "not_permitted", "missing", "file_system", "content_changed",
     "place_taken", "bad_torrent", "other"});
static_assert(kTroubleNames.size() == static_cast<std::size_t>(TroubleReason::kOther) + 1);

constexpr std::string_view name_of(TroubleReason reason) {
    return kTroubleNames.at(static_cast<std::size_t>(reason));
}

}  // namespace shoal::daemon
