#pragma once

#include <exception>
#include <string_view>

#include "client/daemon/api/torrent_view.hpp"

namespace shoal::daemon {

/// @param error_number  errno; 0: not the system's error
TroubleReason reason_of(int error_number);
TroubleReason reason_of(const std::exception& failure);

/// Is the content of a complete torrent not what it was any more, as far as the daemon knows?
bool content_was_changed(const TorrentView& torrent);

/// One word for a label, "disk_full"; "none" for kNone.
std::string_view name_of(TroubleReason reason);

}  // namespace shoal::daemon
