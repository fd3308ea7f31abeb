#pragma once

#include <libtorrent/extensions.hpp>

namespace shoal::client {

/// Makes the trackers of one tier share their shortest interval.
///
/// With `announce_to_all_tiers`, libtorrent sets its timer only by the first working tracker of each tier. If
/// another one asks for a shorter interval, its announces would be late, and it would drop this host.
class TierSchedule : public libtorrent::plugin {
  public:
    libtorrent::feature_flags_t implemented_features() override { return alert_feature; }
    void on_alert(const libtorrent::alert* alert) override;
};

}  // namespace shoal::client
