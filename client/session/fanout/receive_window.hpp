#pragma once

#include <cstddef>
#include <cstdint>

namespace shoal::client {

/// Gives a connection to a very near peer a small receive buffer. Does nothing for a distant one.
///
/// libtorrent reads all that waits in a socket at once. When the network thread falls behind, that is
/// megabytes: they overflow the processor's cache and need newly allocated memory, which doubles the cost of
/// a byte just when the thread is the limit. With a small buffer the backlog stays with the sender.
void limit_receive_buffer(int socket);

/// Limits the bytes that one supplier has in flight to this host, by TCP's receive window.
///
/// Suppliers send what they are asked for in bursts. The bursts meet in the switch before the host, which
/// drops what it cannot queue (incast), and each supplier's other messages wait behind its burst. So all
/// suppliers together get a window as large as what one of them is asked for. That covers a round trip of
/// two milliseconds (see RequestDepth). A supplier that is more than one away keeps the kernel's own window.
/// After Wu et al., "ICTCP: Incast Congestion Control for TCP", CoNEXT 2010.
class ReceiveWindow {
  public:
    /// Before each request. What the kernel refuses is left as it was.
    /// @param socket     the descriptor of the TCP connection
    /// @param depth      blocks that the supplier is asked for at a time
    /// @param suppliers  that serve the host now
    void asks(int socket, std::uint32_t depth, std::size_t suppliers);

  private:
    std::uint32_t requests_left_ = 0;  ///< until the window is set again
    std::uint32_t smallest_ = 0;       ///< bytes; 0 until the supplier is known to be near
};

}  // namespace shoal::client
