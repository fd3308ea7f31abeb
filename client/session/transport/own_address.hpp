#pragma once

#include <libtorrent/extensions.hpp>
#include <memory>

namespace shoal::client {

/// Inside client/session only: hangs up on this very session as soon as it was dialled.
///
/// Neighbours tell each other whom they know (PEX), also the one that they tell it to. So a host dials itself
/// once a torrent. libtorrent notices that in the handshake, at the end that was dialled. The end that
/// dialled sees a peer that hangs up, as one does that demands encryption, and tries that: two more key
/// exchanges a torrent.
///
/// For session_params, so that it is there before the first socket listens.
class OwnAddress : public libtorrent::plugin {
  public:
    OwnAddress();

    libtorrent::feature_flags_t implemented_features() override { return alert_feature; }
    void on_alert(const libtorrent::alert* alert) override;
    std::shared_ptr<libtorrent::torrent_plugin> new_torrent(const libtorrent::torrent_handle&,
                                                            libtorrent::client_data_t) override;

  private:
    class Dials;

    std::shared_ptr<Dials> dials_;  ///< one for all torrents
};

}  // namespace shoal::client
