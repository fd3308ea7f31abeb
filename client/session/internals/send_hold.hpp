#pragma once

#include <libtorrent/peer_connection_handle.hpp>
#include <optional>
#include <utility>

namespace shoal::client {

/// Keeps what libtorrent writes to a peer in the connection's buffer, so that several messages leave in one
/// packet. To libtorrent the connection waits for its share of a rate limit. On its network thread alone.
class SendHold {
  public:
    explicit SendHold(libtorrent::peer_connection_handle connection) : connection_(std::move(connection)) {}

    /// @return false where something is being sent, or a real rate limit holds the connection already
    bool hold();
    /// Sends what has gathered.
    void release();

  private:
    libtorrent::peer_connection_handle connection_;
    std::optional<int> quota_;  ///< while it is held: the bytes that the connection was allowed to send
};

}  // namespace shoal::client
