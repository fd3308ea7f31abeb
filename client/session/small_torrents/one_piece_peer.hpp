#pragma once

#include <cstdint>
#include <libtorrent/extensions.hpp>
#include <libtorrent/peer_connection_handle.hpp>
#include <memory>
#include <utility>

#include "client/session/small_torrents/upload_queue.hpp"

namespace shoal::client {

/// Of a torrent that has one piece only: its peers, and who of them has it.
struct OnePieceSwarm {
    std::shared_ptr<UploadQueue> queue;
    /// Peers that have it or are being sent it: of many that ask for it together one is to be served, and
    /// then those that ask for others. Who has it counts also after hanging up, for it serves others.
    std::shared_ptr<std::uint32_t> copies = std::make_shared<std::uint32_t>(0);
};

/// A peer of such a torrent. It waits in the session's queue for what it wants, and gives its slot back as
/// soon as it has it.
class OnePiecePeer : public libtorrent::peer_plugin {
  public:
    OnePiecePeer(libtorrent::peer_connection_handle connection, std::shared_ptr<OnePieceSwarm> swarm)
        : connection_(std::move(connection)),
          host_(connection_.remote().address()),
          swarm_(std::move(swarm)) {}

    bool on_interested() override;
    bool on_have(libtorrent::piece_index_t piece) override;
    bool on_have_all() override;
    bool on_bitfield(const libtorrent::bitfield& pieces) override;
    /// libtorrent allows the first five pieces to everybody, slot or not: an origin would send all of such
    /// torrents to all its peers at once, and none of them would have anything for the others until late.
    bool on_allowed_fast(libtorrent::piece_index_t) override { return true; }
    void sent_unchoke() override;
    void sent_choke() override;
    void sent_payload(int bytes) override;
    void on_disconnect(const libtorrent::error_code& why) override;

  private:
    void count();
    /// Where its slot has ended before it took anything. A torrent that only seems to have a copy would wait
    /// behind all newer ones.
    void uncount();
    void has_it();
    void end_slot();

    libtorrent::peer_connection_handle connection_;
    UploadQueue::Host host_;
    std::shared_ptr<OnePieceSwarm> swarm_;
    bool counted_ = false;
    bool has_it_ = false;
    bool served_ = false;    ///< it has a slot
    bool takes_it_ = false;  ///< since it was unchoked
};

}  // namespace shoal::client
