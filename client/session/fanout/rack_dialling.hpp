#pragma once

#include <cstdint>
#include <libtorrent/peer_connection_handle.hpp>
#include <libtorrent/peer_id.hpp>
#include <libtorrent/torrent_handle.hpp>
#include <map>
#include <set>
#include <string>
#include <string_view>

#include "client/policy/rack.hpp"

namespace shoal::client {

/// Whom a torrent dials on a host that names its rack: sets libtorrent's limit as policy::RackNeighbours has
/// it. On libtorrent's network thread alone.
class RackDialling {
  public:
    using Connection = libtorrent::peer_connection_handle;

    /// @param rack  of this host; empty: not named, and nothing is limited
    RackDialling(libtorrent::torrent_handle torrent, std::string rack, std::uint64_t self,
                 policy::RackNeighbours::Options options, policy::TimePoint now);

    [[nodiscard]] const std::string& rack() const { return rack_; }
    /// Before the first announce: the torrent dials everybody whom the tracker names, since only a handshake
    /// tells who is in its rack. A limit that the user chose stays.
    void search();
    /// A peer that gets its content as we do, and whose rack is known. @return what to call it
    policy::PeerId joined(const Connection& connection, std::string_view rack, std::uint64_t host,
                          policy::TimePoint now);
    void left(policy::PeerId peer);
    /// Too many connections leave our rack, and this is one of them.
    [[nodiscard]] bool is_too_many(policy::PeerId peer) const;
    /// About once a second, while it downloads. @param connections  that the torrent has
    void limit(int connections, policy::TimePoint now);

  private:
    libtorrent::torrent_handle torrent_;
    std::string rack_;
    policy::RackNeighbours neighbours_;
    int usual_connections_;
    std::map<policy::PeerId, Connection> outsiders_;
    policy::PeerId next_peer_ = 1;
    std::set<libtorrent::peer_id> mates_seen_;
    bool searches_ = false;     ///< search() has raised the limit, and nobody has set another one
    int most_connections_ = 0;  ///< what others than we set
    int dials_until_ = 0;       ///< connections; what we set
};

}  // namespace shoal::client
