#pragma once

#include <cstdint>
#include <libtorrent/address.hpp>
#include <libtorrent/peer_connection_handle.hpp>
#include <memory>

#include "client/policy/rarest_first.hpp"

namespace shoal::client {

/// Whom a session serves next, over all its torrents of one piece. On libtorrent's network thread alone.
///
/// libtorrent gives slots that came free away every few seconds. Content of one piece is sent in less, and
/// thousands of such torrents would wait for most of that time.
class UploadQueue {
  public:
    using Connection = libtorrent::peer_connection_handle;
    using Host = libtorrent::address;

    /// @param copies  see policy::RarestFirst
    void add(const Host& host, const Connection& peer, std::shared_ptr<const std::uint32_t> copies) {
        waiting_.add(host, peer, std::move(copies));
    }
    /// It has a part of what it wants.
    void add_begun(const Host& host, const Connection& peer) { waiting_.add_begun(host, peer); }
    /// A peer of that host was unchoked, or choked again, by whomever.
    void began(const Host& host) { waiting_.began(host); }
    void ended(const Host& host) { waiting_.ended(host); }
    /// Gives away the slots that are free.
    void serve();

  private:
    policy::RarestFirst<Host, Connection> waiting_;
};

}  // namespace shoal::client
