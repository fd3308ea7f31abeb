#include "client/session/session_torrents.hpp"

#include <malloc.h>
#include <poll.h>

#include <algorithm>
#include <exception>
#include <libtorrent/settings_pack.hpp>
#include <libtorrent/torrent_flags.hpp>
#include <random>
#include <utility>

#include "client/session/wire/network_thread.hpp"
#include "common/base/log.hpp"

namespace shoal::client {
namespace {

using namespace std::chrono_literals;

constexpr auto kStep = 1s;
constexpr auto kBusyStep = 200ms;  ///< while thousands wait to be announced
/// At the exit. Only Announcer::step reads the answers of UDP trackers.
constexpr int kUdpPollMilliseconds = 2;
/// A step. Each takes libtorrent's thread a fraction of a millisecond.
constexpr std::size_t kLeaveAtOnce = 500;
/// To one tracker.
constexpr long kConnections = 4;

/// As libtorrent makes one for each torrent (BEP 20).
std::string random_peer_id(const std::string& fingerprint) {
    constexpr std::string_view kLetters = "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";
    std::random_device random;
    std::uniform_int_distribution<std::size_t> letter(0, kLetters.size() - 1);
    std::string id = fingerprint;
    while (id.size() < 20) id += kLetters[letter(random)];
    return id;
}

InfoHash bytes_of(const lt::sha1_hash& hash) {
    InfoHash bytes{};
    std::copy(hash.begin(), hash.end(), bytes.begin());
    return bytes;
}

}  // namespace

SessionTorrents::SessionTorrents(const lt::session_handle& session, const NetworkProfile& network,
                                 std::chrono::milliseconds dormant_after,
                                 std::shared_ptr<std::atomic<bool>> refused, const std::string& zone_tag,
                                 const std::shared_ptr<const MemberKeys>& members)
    : session_(session),
      refused_(std::move(refused)),
      dht_interval_(network.dht_announce_interval),
      idle_(dormant_after),
      dormant_(session),
      http_(kConnections),
      announcer_(
          http_,
          {network.trusts_manifests, std::chrono::seconds(network.min_announce_interval),
           [members](const std::string& url) {
               return members ? members->current()->tracker_authorities(url) : "";
           }},
          random_peer_id(session.get_settings().get_str(lt::settings_pack::peer_fingerprint) + zone_tag),
          std::random_device{}()),
      goodbye_(network.stop_tracker_timeout) {
    if (dormant_after.count() > 0) dormant_.answer_peers();
}

SessionTorrents::~SessionTorrents() {
    for (const auto& [id, entry] : torrents_)
        if (!entry.handle.is_valid()) announcer_.remove(id, true);
    const Clock::time_point end = Clock::now() + goodbye_;
    for (auto now = Clock::now(); announcer_.has_stops() && now < end; now = Clock::now()) {
        announcer_.step(now);
        // The process may be out of descriptors, and a destructor must not throw: this opens none.
        pollfd answers{http_.file_descriptor(), POLLIN, 0};
        ::poll(&answers, 1, kUdpPollMilliseconds);
        for (const auto& news : http_.take()) announcer_.take(news, now);
    }
}

TorrentId SessionTorrents::add(const lt::torrent_handle& torrent, ReadManifest read_manifest) {
    const TorrentId id = next_id_++;
    torrents_[id] = {torrent, std::move(read_manifest)};
    ids_[torrent] = id;
    return id;
}

TorrentId SessionTorrents::add_dormant(const lt::add_torrent_params& params, ReadManifest read_manifest) {
    const TorrentId id = next_id_++;
    torrents_[id];
    dormant_.add(id, params, std::move(read_manifest));
    announce(id, false);
    return id;
}

const lt::torrent_handle& SessionTorrents::wake(TorrentId id) {
    Entry& entry = torrents_.at(id);
    if (!dormant_.has(id)) return entry.handle;
    ReadManifest read = dormant_.find(id)->read_manifest;
    entry = {dormant_.wake(id), std::move(read)};
    ids_[entry.handle] = id;
    announcer_.remove(id, false);
    log::debug("dormant torrent reloaded", {{"torrent", std::to_string(id)}});
    return entry.handle;
}

std::optional<TorrentId> SessionTorrents::id_of(const lt::torrent_handle& torrent) const {
    const auto found = ids_.find(torrent);
    return found == ids_.end() ? std::nullopt : std::optional(found->second);
}

void SessionTorrents::forget(TorrentId id) {
    ids_.erase(torrents_.at(id).handle);
    torrents_.erase(id);
    idle_.forget(id);
}

bool SessionTorrents::remove_dormant(TorrentId id) {
    if (!dormant_.erase(id)) return false;
    announcer_.remove(id, true);
    torrents_.erase(id);
    return true;
}

bool SessionTorrents::pause_dormant(TorrentId id, bool pause) {
    const bool changed = dormant_.change(id, [pause](DormantTorrent& torrent) {
        const auto now = Clock::now();
        if (torrent.paused() == pause) return;
        const auto slept = std::chrono::duration_cast<std::chrono::seconds>(now - torrent.since).count();
        torrent.seconds_active += pause ? static_cast<int>(slept) : 0;
        torrent.seconds_seeding += pause ? static_cast<int>(slept) : 0;
        torrent.since = now;
        torrent.flags ^= lt::torrent_flags::paused;
    });
    if (!changed) return false;
    announcer_.remove(id, true);
    announce(id, false);
    return true;
}

bool SessionTorrents::change_dormant(TorrentId id, const std::function<void(DormantTorrent&)>& change) {
    return dormant_.change(id, change);
}

std::optional<DormantTorrent> SessionTorrents::dormant(TorrentId id) const {
    return dormant_.find(id);
}

std::vector<TrackerDetail> SessionTorrents::dormant_trackers(TorrentId id) const {
    return announcer_.trackers(id, Clock::now());
}

void SessionTorrents::update_tracker_keys(TrackerUrls& urls) {
    std::map<std::shared_ptr<const TrackerList>, std::shared_ptr<const TrackerList>> replacements;
    for (const auto& entry : torrents_) {
        const TorrentId id = entry.first;
        const auto torrent = dormant_.find(id);
        if (!torrent) {
            unless_removed([&] { urls.add_keys(wake(id)); });
            continue;
        }
        auto& trackers = replacements[torrent->trackers];  // dormant torrents share their lists
        if (!trackers) trackers = std::make_shared<const TrackerList>(urls.with_keys(*torrent->trackers));
        if (*trackers == *torrent->trackers) continue;
        dormant_.change(id, [&trackers](DormantTorrent& one) { one.trackers = trackers; });
        announcer_.remove(id, false);
        announce(id, false);
    }
}

void SessionTorrents::announce(TorrentId id, bool known) {
    const auto torrent = dormant_.find(id);
    if (!torrent || torrent->paused()) return;
    Announcer::Torrent one;
    torrent->hashes.for_each(
        [&one](const lt::sha1_hash& hash, lt::protocol_version) { one.hashes.push_back(bytes_of(hash)); });
    one.trackers = torrent->trackers;
    one.uploaded = static_cast<std::uint64_t>(torrent->uploaded);
    one.downloaded = static_cast<std::uint64_t>(torrent->downloaded);
    one.known = known;
    announcer_.add(id, one, Clock::now());
}

std::vector<Event> SessionTorrents::wake_all(const std::vector<TorrentId>& ids) {
    std::vector<Event> failed;
    for (const TorrentId id : ids) {
        try {
            if (dormant_.has(id)) wake(id);
        } catch (const std::exception& failure) {
            failed.emplace_back(TorrentFailed{id, {}, 0, failure.what()});
        }
    }
    return failed;
}

void SessionTorrents::let_idle_leave(Clock::time_point now, std::vector<Event>& events) {
    std::vector<TorrentId> asked;
    for (const TorrentId id : idle_.take(now, kLeaveAtOnce)) {
        const Entry& entry = torrents_.at(id);
        if (!entry.read_manifest || !entry.handle.is_valid()) continue;
        dormant_.take_out(id, entry.handle, entry.read_manifest);
        asked.push_back(id);
    }
    if (asked.empty()) return return_memory();
    dormant_.settle();
    for (const TorrentId id : asked) {
        if (!dormant_.has(id)) continue;
        Entry& entry = torrents_.at(id);
        ids_.erase(entry.handle);
        entry = {};
        idle_.forget(id);
        ++left_;
        announce(id, true);
        events.emplace_back(BecameDormant{id});
        log::debug("torrent is dormant", {{"torrent", std::to_string(id)}});
    }
}

void SessionTorrents::return_memory() {
    constexpr std::size_t kWorthIt = 500;  // torrents of some 10 KB
    if (left_ < kWorthIt) return;
    left_ = 0;
#ifdef __GLIBC__
    ::malloc_trim(0);
#endif
}

void SessionTorrents::announce_to_dht(Clock::time_point now) {
    constexpr int kLooks = 100;  // a second
    const std::size_t dormant = torrents_.size() - ids_.size();
    if (dormant == 0 || now < next_in_dht_) return;
    next_in_dht_ = now + std::chrono::milliseconds(dht_interval_) / dormant;
    for (int looks = 0; looks < kLooks; ++looks) {
        auto next = torrents_.upper_bound(last_in_dht_);
        if (next == torrents_.end()) next = torrents_.begin();
        last_in_dht_ = next->first;
        const auto torrent = dormant_.find(next->first);
        if (!torrent || torrent->paused() || torrent->is_private) continue;
        torrent->hashes.for_each([this](const lt::sha1_hash& hash, lt::protocol_version) {
            session_.dht_announce(hash, announcer_.port());
        });
        return;
    }
}

std::chrono::milliseconds SessionTorrents::left(Clock::time_point now) const {
    if (!behind_) return std::chrono::milliseconds::max();
    return std::max(0ms, std::chrono::ceil<std::chrono::milliseconds>(next_step_ - now));
}

std::vector<Event> SessionTorrents::step() {
    std::vector<Event> events;
    const Clock::time_point now = Clock::now();
    if (now < next_step_) return events;
    let_idle_leave(now, events);
    for (const auto& news : http_.take()) announcer_.take(news, now);
    announcer_.step(now);
    behind_ = announcer_.behind(now);
    next_step_ = now + (behind_ ? kBusyStep : kStep);
    // It does not come again by itself, and does not say what it wants.
    if (refused_->exchange(false)) announcer_.find_wanted();
    announce_to_dht(now);
    for (Event& event : announcer_.take_events()) events.push_back(std::move(event));
    for (Event& event : wake_all(announcer_.take_wanted())) events.push_back(std::move(event));
    return events;
}

}  // namespace shoal::client
