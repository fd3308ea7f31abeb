#include "client/session/small_torrents/upload_queue.hpp"

namespace shoal::client {

void UploadQueue::serve() {
    // One that cannot be served, say because its torrent is being paused, must not hold up the others.
    constexpr std::size_t kRefusals = 3;
    waiting_.serve(
        [](Connection& peer) {
            const bool here = peer.native_handle() != nullptr && !peer.is_disconnecting();
            if (!here || !peer.is_choked() || !peer.is_peer_interested()) return true;
            peer.maybe_unchoke_this_peer();
            return !peer.is_choked();
        },
        kRefusals);
}

}  // namespace shoal::client
