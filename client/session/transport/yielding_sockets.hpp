#pragma once

#include <atomic>
#include <map>
#include <memory>

#include <libtorrent/address.hpp>
#include <libtorrent/extensions.hpp>

#include "client/policy/types.hpp"
#include "common/base/mutex.hpp"

namespace shoal::client {

/// Lets the kernel pace each TCP connection at its policy::YieldingRate. All sessions of a host share one.
class YieldingSockets : public libtorrent::torrent_plugin,
                        public std::enable_shared_from_this<YieldingSockets> {
  public:
    std::shared_ptr<libtorrent::peer_plugin> new_connection(
        const libtorrent::peer_connection_handle& connection) override;

  private:
    class Peer;
    struct Minimum {
        policy::Duration round_trip;
        policy::TimePoint measured;
    };

    /// Returns the shortest round trip to an address in the last hour. A new connection may never see an
    /// empty queue itself.
    policy::Duration base_delay(const libtorrent::address& address, policy::Duration measured);

    std::atomic<int> senders_ = 0;
    Mutex mutex_;
    std::map<libtorrent::address, Minimum> minima_ SHOAL_GUARDED_BY(mutex_);
};

}  // namespace shoal::client
