#pragma once

#include <libtorrent/extensions.hpp>
#include <memory>

namespace shoal::client::internals {

/// Returns a plugin that lets a small DHT survive nodes that stop or restart.
///
/// A restarted node has a new ID. libtorrent passes on any ID that it has heard of twice, so the old one
/// would circulate for ever, and a search that is sent to it again and again would never end. With this
/// plugin a node passes on only the IDs that their owners have shown to it, and forgets the previous one.
///
/// libtorrent also waits 15 s for a stopped node before it announces a torrent to the others. The plugin
/// reduces that to about 2 s while the others answer quickly.
std::shared_ptr<libtorrent::plugin> private_dht_plugin();

}  // namespace shoal::client::internals
