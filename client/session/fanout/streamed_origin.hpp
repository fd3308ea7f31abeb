#pragma once

#include <libtorrent/fwd.hpp>
#include <memory>

#include "client/policy/first_copies.hpp"

namespace shoal::client {

/// Returns the plugin that applies policy::FirstCopies to the pieces of Swarm::add_piece, or null unless the
/// torrent has kStreamedKey. It answers a refused request with `lt_donthave` and REJECT, and later repeats
/// the HAVE.
std::shared_ptr<libtorrent::torrent_plugin> streamed_origin(const libtorrent::torrent_handle& torrent,
                                                            std::shared_ptr<policy::FirstCopies::Link> link);

}  // namespace shoal::client
