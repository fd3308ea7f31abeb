#pragma once

#include <atomic>
#include <cstddef>
#include <libtorrent/fwd.hpp>
#include <memory>

#include "client/session/membership/member_keys.hpp"
#include "client/swarm/network_profile.hpp"
#include "client/swarm/session_profile.hpp"
#include "client/swarm/torrent_spec.hpp"

/// Inside client/session only: the one place where a profile becomes libtorrent's settings.
namespace shoal::client {

/// libtorrent grants quota once a tick. With its default of 500 ms, a transfer reaches a third of its limit.
inline constexpr int kLimitedTickMs = 100;

/// @param refused  see UtpRefusal
/// @param members  null if the session is open to everyone
libtorrent::session_params make_session_params(const SessionProfile& profile,
                                               const std::shared_ptr<std::atomic<bool>>& refused = nullptr,
                                               const std::shared_ptr<const MemberKeys>& members = nullptr);

/// For one of `count` additional sessions that run stripes. They use only TCP, and learn their peers from the
/// main session.
libtorrent::session_params make_stripe_params(SessionProfile profile, int index, int count);

/// Returns what a session with this profile is given to add the torrent.
libtorrent::add_torrent_params make_torrent_params(const TorrentSpec& spec, const SessionProfile& profile);

/// libtorrent dials until it has as many connections as its limit says, and takes more from those who dial
/// us.
/// @param connections  all of a torrent's, whoever dialled
/// @return the limit for that
int torrent_limit(const NetworkProfile& network, int connections);

/// The same for all torrents together. A fifth of the open files stays for content: otherwise strangers who
/// only dial could keep it from being written. Of a low limit more stays, for what the process needs anyway.
/// @param open_files  how many the process may have
int session_limit(const NetworkProfile& network, int connections, std::size_t open_files);

/// Puts every peer, also one on a private or loopback address, under the global limits and upload slots, and
/// takes as many from those who dial us as the network's profile says.
void reset_peer_classes(libtorrent::session& session, const NetworkProfile& network);

/// Returns the traffic class of the packets to peers.
int traffic_class(const SessionProfile& profile, const NetworkProfile& network);

}  // namespace shoal::client
