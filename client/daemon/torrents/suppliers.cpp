#include "client/daemon/torrents/suppliers.hpp"

#include "client/metainfo/resolve.hpp"

namespace shoal::daemon {
namespace {

/// Resolves the peers that a magnet link names (BEP 9), which takes as long as the name server likes.
std::vector<Endpoint> find_peers(const log::Field& torrent, const std::vector<std::string>& peers) {
    std::vector<Endpoint> found;
    for (const std::string& peer : peers) {
        try {
            found.append_range(client::resolve(peer));
        } catch (const Error& unknown) {
            log::warning("peer of a magnet link not found",
                         {torrent, {"peer", peer}, {"why", unknown.what()}});
        }
    }
    return found;
}

}  // namespace

void Suppliers::start_web_seeds(Torrent& torrent) {
    const bool is_release = torrent.record.role == TorrentRole::kRelease;
    if (!(torrent.has_web_seeds || is_release) || torrent.transfer.has_web_seeds() || torrent.complete())
        return;
    const auto facts = facts_of(store_, torrent);
    const auto bytes = store_.manifest(torrent.number());
    if (!facts || !bytes) return;
    const auto warn = [&torrent](const std::string& url, const webseed::Finding& finding) {
        log::warning("web seed failed", {torrent.log_name(), {"url", url}, {"why", finding.why}});
    };
    const auto warn_store = [&torrent](const std::string& url, const std::string& why) {
        log::warning("the store cannot supply a release", {torrent.log_name(), {"url", url}, {"why", why}});
    };
    torrent.transfer.start_web_seeds(prober_, *bytes, *facts, warn,
                                     is_release ? warn_store : client::StoreSeed::OnFailure(),
                                     std::chrono::steady_clock::now());
    with_web_seeds_.insert(torrent.number());
}

void Suppliers::poll_web_seeds() {
    const auto now = std::chrono::steady_clock::now();
    deadline_.reset();
    std::erase_if(with_web_seeds_, [&](TorrentNumber number) {
        Torrent* const torrent = torrents_.find(number);
        if (torrent == nullptr) return true;
        client::Transfer& transfer = torrent->transfer;
        if (torrent->complete() || torrent->activity.paused) transfer.stop_web_seeds();
        guard_(*torrent, [&] { transfer.poll_web_seeds(now, torrent->activity.rate_down == 0); });
        if (transfer.store() && transfer.store()->is_fetching())
            deadline_ = now + std::chrono::milliseconds(50);
        return !transfer.has_web_seeds();
    });
}

void Suppliers::dial_by_name(const Torrent& torrent, std::vector<std::string> hosts) {
    lookups_.emplace_back(torrent.number(),
                          std::async(std::launch::async, find_peers, torrent.log_id(), std::move(hosts)));
}

void Suppliers::dial_resolved_peers() {
    std::erase_if(lookups_, [this](auto& lookup) {
        if (lookup.second.wait_for(std::chrono::seconds(0)) != std::future_status::ready) return false;
        if (Torrent* const torrent = torrents_.find(lookup.first);
            torrent != nullptr && torrent->transfer.is_joined())
            guard_(*torrent, [&] { swarm_.dial(torrent->transfer.id(), lookup.second.get()); });
        return true;
    });
}

}  // namespace shoal::daemon
