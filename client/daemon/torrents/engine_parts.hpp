#pragma once

#include "client/daemon/torrents/content_places.hpp"
#include "client/daemon/torrents/removals.hpp"
#include "client/daemon/torrents/session_settings.hpp"
#include "client/daemon/torrents/staging_pool.hpp"
#include "client/daemon/torrents/suppliers.hpp"
#include "client/daemon/torrents/torrent_outcomes.hpp"
#include "client/torrent/engine.hpp"

namespace shoal::daemon {

/// The state and the services that SwarmEngine shares with the classes that start, deliver, verify, move and
/// remove torrents. Each member depends only on those that are declared before it.
struct EngineParts {
    client::Swarm& swarm;
    StateStore& store;
    Clock clock;
    LocalTime local_time;
    client::WebSeedProber prober;
    client::TorrentOwner& owner;
    client::Engine engine{swarm};
    TorrentTable torrents{};
    JoinQueue queue{torrents};
    Traffic traffic{};
    StateHealth health{};
    Removals removals{store};
    SessionState session_state{store, health, clock};
    SessionSettings settings{swarm, session_state, local_time};
    TorrentViews views{torrents, traffic, store, swarm, clock};
    TorrentOutcomes outcomes{queue, swarm, views};
    StateSaver saver{torrents, store, health, swarm, outcomes.guard(), clock};
    ContentPlaces places{torrents, store, saver, swarm};
    StagingPool staging{saver, queue};
    Suppliers suppliers{swarm, store, torrents, prober, outcomes.guard()};
    client::FlushQueue flushes{};
};

}  // namespace shoal::daemon
