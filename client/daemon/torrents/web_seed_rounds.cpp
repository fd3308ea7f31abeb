#include "client/daemon/torrents/web_seed_rounds.hpp"

#include <chrono>
#include <cstdint>
#include <string>
#include <utility>

#include "client/daemon/torrents/torrent.hpp"
#include "client/webseed/web_seeds.hpp"
#include "common/base/log.hpp"

namespace shoal::daemon {

using std::chrono::steady_clock;

WebSeedRounds::WebSeedRounds(TorrentTable& torrents, const StateStore& store, webseed::Rules rules,
                             TorrentGuard guard)
    : torrents_(torrents), store_(store), watch_(std::move(rules)), guard_(std::move(guard)) {}

void WebSeedRounds::begin(Torrent& torrent) {
    const bool is_release = torrent.record.role == TorrentRole::kRelease;
    if (!torrent.has_web_seeds && !is_release) return;
    if (torrent.transfer.web_seeds() || torrent.transfer.store() || torrent.complete()) return;
    const auto facts = facts_of(store_, torrent);
    const auto bytes = store_.manifest(torrent.record.number);
    if (!facts || !bytes) return;
    begun_.insert(torrent.number());
    const auto warn = [name = torrent.record.name](const std::string& url, const webseed::Finding& finding) {
        log::warning("web seed failed", {{"torrent", name}, {"url", url}, {"why", finding.why}});
    };
    torrent.transfer.start_web_seeds(watch_, *bytes, *facts, warn, steady_clock::now());
    const auto warn_store = [name = torrent.record.name](const std::string& url, const std::string& why) {
        log::warning("the store cannot supply a release", {{"torrent", name}, {"url", url}, {"why", why}});
    };
    if (is_release) torrent.transfer.start_store(*bytes, *facts, warn_store, steady_clock::now());
}

void WebSeedRounds::tick() {
    for (const webseed::WebSeedWatch::Report& report : watch_.take()) {
        Torrent* const torrent = torrents_.of_swarm(static_cast<client::TorrentId>(report.torrent));
        if (torrent != nullptr && torrent->transfer.web_seeds())
            guard_(*torrent, [&] { torrent->transfer.web_seeds()->take(report); });
    }
    std::erase_if(begun_, [this](TorrentNumber number) {
        Torrent* const torrent = torrents_.find(number);
        if (torrent == nullptr) return true;
        if (torrent->complete() || torrent->activity.paused) torrent->transfer.stop_web_seeds();
        return !torrent->transfer.web_seeds() && !torrent->transfer.store();
    });
    for (const TorrentNumber number : begun_) {
        Torrent& torrent = torrents_.at(number);
        if (!torrent.transfer.web_seeds()) continue;
        guard_(torrent, [&] {
            torrent.transfer.web_seeds()->tick(steady_clock::now(), torrent.activity.rate_down == 0);
        });
    }
    deadline_ = steady_clock::now();
    work();
}

void WebSeedRounds::work() {
    const auto now = steady_clock::now();
    if (!deadline_ || now < *deadline_) return;
    deadline_.reset();
    for (const TorrentNumber number : std::vector(begun_.begin(), begun_.end())) {
        Torrent* const torrent = torrents_.find(number);
        if (torrent == nullptr || !torrent->transfer.store() || torrent->activity.paused) continue;
        guard_(*torrent, [&] {
            torrent->transfer.store()->work(now);
            if (torrent->transfer.store()->is_fetching()) deadline_ = now + std::chrono::milliseconds(50);
        });
    }
}

void WebSeedRounds::failed(Torrent& torrent, const client::WebSeedFailed& failed) {
    if (torrent.transfer.web_seeds())
        torrent.transfer.web_seeds()->failed(failed.url, failed.why, steady_clock::now());
}

}  // namespace shoal::daemon
