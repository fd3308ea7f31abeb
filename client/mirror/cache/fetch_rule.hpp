#pragma once

#include <chrono>
#include <cstdint>

namespace shoal::mirror {

enum class LeaseAnswer { kNone, kGranted, kDenied, kUnreachable };

/// What a host knows about a blob that it lacks.
struct FetchFacts {
    /// Since the last byte from any source, or since the first answer of a tracker.
    std::chrono::milliseconds idle{0};
    bool announced = false;    ///< a tracker has answered, or all have failed
    bool listed_seed = false;  ///< by a tracker
    bool has_peers = false;
    bool has_seed = false;                   ///< among the connected peers
    bool peer_has_next = false;              ///< the first missing piece
    LeaseAnswer lease = LeaseAnswer::kNone;  ///< the latest one
    bool seeds_absent = false;               ///< a listed seed of another blob has recently failed to connect
    std::uint32_t only_at_slow_peers = 0;    ///< missing pieces; see client::SlowSuppliers
};

/// Decides whether this host downloads a blob from the upstream. Normally only the holder of the lease does.
class FetchRule {
  public:
    struct Decision {
        bool fetch = false;
        bool ask_for_lease = false;   ///< which also renews it
        bool seed_is_absent = false;  ///< the wait for a listed seed has been in vain
    };

    Decision decide(const FetchFacts& facts);

    /// Whether the host depends on peers that are slow or silent. Such hosts share a second lease.
    static bool is_held_back(const FetchFacts& facts);

  private:
    bool independent_ = false;  ///< the swarm has failed this host, which now fetches without a lease
};

}  // namespace shoal::mirror
