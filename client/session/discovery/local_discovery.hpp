#pragma once

#include <chrono>
#include <cstdint>
#include <deque>
#include <libtorrent/extensions.hpp>
#include <libtorrent/session_handle.hpp>
#include <libtorrent/torrent_handle.hpp>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "common/net/interface_addresses.hpp"

namespace shoal::client {

class LsdLink;
struct LsdMessage;

/// Local service discovery (BEP 14) on every interface on which a session listens. With a wildcard socket,
/// libtorrent's own would use only the interface of the default route.
///
/// It belongs in session_params, so that it sees the first listening socket. All functions but announce()
/// run on the network thread.
class LocalDiscovery : public libtorrent::plugin, public std::enable_shared_from_this<LocalDiscovery> {
  public:
    /// @param interval  between two announces of a torrent; longer where that would need more than one
    ///                  packet a second
    explicit LocalDiscovery(std::chrono::seconds interval);

    /// Announces the torrent at once and repeats that twice, unless it is private, paused or being checked.
    void announce(const libtorrent::torrent_handle& torrent);

    libtorrent::feature_flags_t implemented_features() override { return alert_feature | tick_feature; }
    void added(const libtorrent::session_handle& session) override { session_ = session; }
    std::shared_ptr<libtorrent::torrent_plugin> new_torrent(const libtorrent::torrent_handle& torrent,
                                                            libtorrent::client_data_t) override;
    void on_alert(const libtorrent::alert* alert) override;
    void on_tick() override;
    void abort() override;

  private:
    using Clock = std::chrono::steady_clock;
    struct Link {
        InterfaceAddress own;
        std::uint16_t port = 0;
        bool announces = true;  ///< otherwise it only receives
        std::shared_ptr<LsdLink> sockets{};
    };

    [[nodiscard]] std::vector<Link> wanted_links() const;
    void update_links();
    void send(const std::vector<libtorrent::torrent_handle>& torrents, const std::vector<Link>& links);
    void add_peer(const IpAddress& sender, const LsdMessage& message);

    const std::chrono::seconds interval_;
    const std::string cookie_;
    libtorrent::session_handle session_;
    bool aborted_ = false;
    std::map<IpAddress, std::uint16_t> listening_;  ///< the port at each address, which may be a wildcard
    std::vector<Link> links_;
    std::deque<libtorrent::torrent_handle> torrents_;  ///< in the order of their next periodic announces
    std::multimap<Clock::time_point, libtorrent::torrent_handle> repeats_;
    std::size_t rotation_ = 0;  ///< of the info-hashes in a packet
    Clock::time_point next_update_{};
    Clock::time_point last_periodic_ = Clock::now();
};

}  // namespace shoal::client
