#pragma once

#include <libtorrent/session.hpp>
#include <memory>

#include "client/session/abuse/damage_watch.hpp"
#include "client/session/abuse/place_keeper.hpp"
#include "client/session/items/item_talk.hpp"
#include "client/swarm/network_profile.hpp"
#include "client/swarm/swarm.hpp"

namespace shoal::client {

/// What torrents' plugins tell the thread that drives a session, and are told by it.
struct PluginNews {
    std::shared_ptr<BlockLog> blocks = std::make_shared<BlockLog>();
    std::shared_ptr<ItemBoard> items = std::make_shared<ItemBoard>();
    std::shared_ptr<DamageLog> damage = std::make_shared<DamageLog>();
};

/// Gives each torrent that the session gets from now on the plugins that it has whatever FanOut does.
/// Sessions explains their order.
void add_torrent_plugins(libtorrent::session& session, const NetworkProfile& network,
                         const SessionProfile& profile, const PluginNews& news);

}  // namespace shoal::client
