#pragma once

namespace shoal::client {

/// Gives a connection to a very near peer a small receive buffer. Does nothing for a distant one.
///
/// libtorrent reads all that waits in a socket at once. When the network thread falls behind, that is
/// megabytes: they overflow the processor's cache and need newly allocated memory, which doubles the cost of
/// a byte just when the thread is the limit. With a small buffer the backlog stays with the sender.
void limit_receive_buffer(int socket);

}  // namespace shoal::client
