#pragma once

#include "client/seeding/seeding.hpp"
#include "client/seeding/share.hpp"

namespace shoal::client {

/// Makes a torrent for each file and each folder in the content, and serves all of them in one session.
/// `share.torrent` names a folder. A failure ends only its own torrent; the Error that counts them is thrown
/// at the end.
void share_each(const ShareOptions& share, const SeedingOptions& seeding, Report& report,
                const StopSignal& stop);

}  // namespace shoal::client
