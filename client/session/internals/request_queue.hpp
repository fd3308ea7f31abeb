#pragma once

#include <libtorrent/peer_connection.hpp>

namespace shoal::client {

/// The members of a connection that say how many blocks libtorrent asks a peer for at a time. libtorrent has
/// no setting for either, and its library does not export the functions.
struct RequestQueue : libtorrent::peer_connection {
    static constexpr auto kDesired =
        &RequestQueue::m_desired_queue_size;  ///< libtorrent sets it with each block
    static constexpr auto kMost = &RequestQueue::m_max_out_request_queue;
};

}  // namespace shoal::client
