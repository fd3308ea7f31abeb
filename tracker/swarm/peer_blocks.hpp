#pragma once

#include <cstddef>
#include <memory>
#include <vector>

#include "common/base/mutex.hpp"
#include "tracker/swarm/peer.hpp"

namespace shoal::tracker {

/// The memory of all shards' peers, in huge pages where the system has them. Any number of threads at once.
///
/// An answer may read fifty peers. Among millions each lies in another page of 4 KiB, and the processor takes
/// longer to look up the pages than to read the peers.
class PeerBlocks {
  public:
    static constexpr std::size_t kPeers = 64;  ///< of a block

    /// The first of kPeers free places, which last as long as this object. Throws std::bad_alloc.
    Peer* take();

  private:
    struct Unmap {
        void operator()(void* mapping) const;
    };

    void add_page() SHOAL_REQUIRES(mutex_);

    Mutex mutex_;
    std::vector<std::unique_ptr<void, Unmap>> mappings_ SHOAL_GUARDED_BY(mutex_);
    Peer* next_ SHOAL_GUARDED_BY(mutex_) = nullptr;
    std::size_t blocks_left_ SHOAL_GUARDED_BY(mutex_) = 0;  ///< from next_ on
};

}  // namespace shoal::tracker
