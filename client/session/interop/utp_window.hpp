#pragma once

#include <libtorrent/extensions.hpp>
#include <libtorrent/peer_connection_handle.hpp>
#include <memory>
#include <utility>

/// Inside client/session only: offers Transmission no larger a uTP window (BEP 29) than the socket's buffer
/// holds.
///
/// libtorrent offers 1 MiB to everybody, and has no setting for it. On a fast network Transmission 3.00 sends
/// all of that at once. The kernel drops what its buffer does not hold, and Transmission's old libutp then
/// repeats one packet a timeout, with timeouts that double: a minute and more for 64 MiB. Others recover
/// within a second or two, and keep the large window that a distant peer needs.
namespace shoal::client {

class UtpWindow : public libtorrent::torrent_plugin {
  public:
    /// Half of the buffer: the kernel charges each packet with its bookkeeping, and other peers send too.
    static constexpr int fitting(int buffer) { return buffer / 2; }

    /// @param buffer  bytes of the smallest of the session's UDP sockets, as asked of the kernel; 0 is not
    ///                known. May change on libtorrent's thread
    explicit UtpWindow(std::shared_ptr<const int> buffer) : buffer_(std::move(buffer)) {}

    std::shared_ptr<libtorrent::peer_plugin> new_connection(
        const libtorrent::peer_connection_handle& connection) override;

  private:
    std::shared_ptr<const int> buffer_;
};

}  // namespace shoal::client
