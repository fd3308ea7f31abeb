#pragma once

#include <cstdint>
#include <libtorrent/extensions.hpp>
#include <libtorrent/fwd.hpp>
#include <libtorrent/peer_connection_handle.hpp>
#include <libtorrent/torrent_handle.hpp>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "common/base/mutex.hpp"
#include "common/net/ip_address.hpp"

/// Inside client/session only: mutable items (BEP 44) from peer to peer, where neither a tracker nor the DHT
/// carries them. Who wants to hear them says so in the extended handshake (BEP 10), under "shoal_item" in
/// "m"; the message is one item, a dictionary with k, salt, seq, sig and v.
namespace shoal::client {

/// What peers are told and what they say, between the network thread and the owner of the session.
class ItemBoard {
  public:
    using Items =
        std::map<std::string, std::vector<std::string>>;  ///< by the torrent's hash, see TorrentView
    struct Heard {
        std::string item;
        Endpoint from;  ///< where that peer can be dialled; port 0: not known
    };

    /// In place of what was told before.
    void tell(Items items);
    void add(Heard heard);
    std::vector<Heard> take();

    /// Another one after each tell().
    [[nodiscard]] std::uint64_t version() const;
    [[nodiscard]] std::vector<std::string> of(const libtorrent::info_hash_t& torrent) const;

  private:
    mutable Mutex mutex_;
    Items items_ SHOAL_GUARDED_BY(mutex_);
    std::uint64_t version_ SHOAL_GUARDED_BY(mutex_) = 1;
    std::vector<Heard> heard_ SHOAL_GUARDED_BY(mutex_);
};

/// Of one torrent: each peer that wants to hear items is told each of them once.
class ItemTalk : public libtorrent::torrent_plugin {
  public:
    ItemTalk(const libtorrent::torrent_handle& torrent, std::shared_ptr<ItemBoard> board);

    std::shared_ptr<libtorrent::peer_plugin> new_connection(
        const libtorrent::peer_connection_handle& connection) override;

  private:
    libtorrent::torrent_handle torrent_;
    std::shared_ptr<ItemBoard> board_;
};

}  // namespace shoal::client
