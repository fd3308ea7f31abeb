#include "client/daemon/torrents/torrent_views.hpp"

#include <algorithm>
#include <utility>

#include "client/daemon/torrents/torrent_sources.hpp"
#include "client/swarm/slow_reason.hpp"
#include "common/base/error.hpp"
#include "manifest/manifest.hpp"

namespace shoal::daemon {
namespace {

using client::TorrentActivity;

constexpr std::int64_t kStalledSeconds = 300;

TorrentState state_of(const Torrent& torrent) {
    const TorrentActivity& activity = torrent.activity;
    if (const Inspecting* const inspection = torrent.inspection())
        return inspection->check->progress().bytes_total > 0 ? TorrentState::kChecking
                                                             : TorrentState::kCheckWaiting;
    // A check goes on while the torrent is paused, and is what the user waits for.
    if (activity.state == TorrentActivity::State::kChecking) return TorrentState::kChecking;
    if (activity.state == TorrentActivity::State::kCheckWaiting) return TorrentState::kCheckWaiting;
    if (torrent.verify_after_delivery && torrent.is<Delivering>()) return TorrentState::kCheckWaiting;
    if (torrent.complete() && torrent.transfer.check() != nullptr) return TorrentState::kChecking;
    if (activity.paused) return TorrentState::kStopped;
    const bool queued = torrent.is<Queued>();
    if (torrent.complete()) return queued ? TorrentState::kSeedWaiting : TorrentState::kSeeding;
    return queued || torrent.is<Standby>() ? TorrentState::kDownloadWaiting : TorrentState::kDownloading;
}

/// For a torrent that the session does not have.
std::vector<TrackerView> listed_trackers(const Torrent& torrent, const StateStore& store) {
    std::vector<std::vector<std::string>> tiers = torrent.record.trackers;
    try {
        if (tiers.empty())
            tiers = TorrentSources::read(store.manifest(torrent.number()).value_or(""), torrent.record.magnet)
                        .trackers;
    } catch (const Error&) {
        return {};  // the torrent's own error says that its manifest is damaged
    }
    std::vector<TrackerView> views;
    for (std::size_t tier = 0; tier < tiers.size(); ++tier) {
        for (std::string& url : tiers[tier]) {
            TrackerView& view = views.emplace_back();
            view.tier = static_cast<int>(tier);
            view.announce = std::move(url);
        }
    }
    return views;
}

}  // namespace

TorrentViews::TorrentViews(const TorrentTable& torrents, const Traffic& traffic, const StateStore& store,
                           const client::Swarm& swarm, Clock clock)
    : torrents_(torrents), traffic_(traffic), store_(store), swarm_(swarm), clock_(std::move(clock)) {}

TorrentView TorrentViews::view(TorrentNumber number) const {
    const Torrent& torrent = torrents_.at(number);
    const TorrentActivity& activity = torrent.activity;
    TorrentView view;
    static_cast<TorrentProperties&>(view) = torrent.record;
    view.hash = torrent.record.hash;
    view.name = torrent.record.name;
    view.folder = torrent.record.folder;
    view.displaced = torrent.record.is_displaced();
    view.state = state_of(torrent);
    view.check_progress = activity.check_progress;
    if (const Inspecting* const inspection = torrent.inspection()) {
        const manifest::CreateProgress read = inspection->check->progress();
        view.check_progress =
            static_cast<double>(read.bytes_done) / std::max(1.0, static_cast<double>(read.bytes_total));
    }
    view.has_metadata = torrent.has_metadata;
    view.is_private = torrent.is_private;
    view.staged = torrent.record.needs_delivery();
    view.delivered = torrent.is_delivered();
    view.size = torrent.size;
    view.size_wanted = activity.wanted;
    view.have_verified = activity.done;
    view.have_unverified = activity.wanted_done - std::min(activity.wanted_done, activity.done);
    view.left = activity.wanted - std::min(activity.wanted, activity.wanted_done);
    view.available = activity.seeds > 0 ? view.left : 0;
    view.downloaded = torrent.downloaded();
    view.uploaded = torrent.uploaded();
    // A publisher asks as soon as the hosts are ready, when the last second may be most of the upload.
    if (torrent.is_source() && torrent.transfer.is_joined() && !activity.paused)
        view.uploaded +=
            std::max(swarm_.status(torrent.transfer.id()).uploaded, activity.uploaded) - activity.uploaded;
    view.corrupt = torrent.corrupt();
    // The session's averages fade out over some seconds; nobody to talk to is nothing at once.
    const bool moving = !activity.paused && activity.peers > 0;
    view.rate_down = moving && view.left > 0 ? activity.rate_down : 0;
    view.rate_up = moving ? activity.rate_up : 0;
    view.pieces = torrent.pieces;
    view.piece_size = torrent.piece_size;
    view.files = torrent.files;
    view.peers = activity.peers;
    // Asking for peers takes a round trip to the session's thread, so only where something moves.
    if (view.rate_down + view.rate_up > 0) {
        for (const client::PeerDetail& peer : swarm_.peer_details(torrent.transfer.id())) {
            if (peer.rate_down > 0) ++(peer.web_seed ? view.web_seeds_sending : view.peers_sending);
            if (peer.rate_up > 0) ++view.peers_receiving;
        }
    }
    view.trouble = torrent.trouble;
    // A stopped torrent is not read unless the user asks for that.
    view.check_failed = torrent.record.is_unverified() && !torrent.is<Inspecting>() &&
                        (torrent.trouble == TroubleKind::kLocal || !torrent.record.started);
    view.missing_space = torrent.missing_space;
    if (torrent.trouble == TroubleKind::kLocal)
        view.trouble_reason = torrent.trouble_reason;
    else if (torrent.trouble != TroubleKind::kNone)
        view.trouble_reason = TroubleReason::kTracker;
    view.trouble_text = torrent.trouble_text;
    view.damage = torrent.damage;
    view.started_at = torrent.started_at;
    view.edited_at = torrent.edited_at;
    view.seconds_seeding = torrent.seconds_seeding(clock_());
    view.seconds_downloading = torrent.seconds_downloading(clock_());
    view.stalled = view.state == TorrentState::kDownloading && view.rate_down == 0 &&
                   clock_() - std::max(view.active_at, view.started_at) > kStalledSeconds;
    return view;
}

TorrentDetail TorrentViews::detail(TorrentNumber number) const {
    const Torrent& torrent = torrents_.at(number);
    TorrentDetail detail;
    detail.magnet = torrent.record.magnet;
    const auto facts = facts_of(store_, torrent);
    if (!facts) return detail;
    detail.comment = facts->comment;
    detail.creator = facts->created_by;
    detail.created_at = facts->created_at.value_or(0);
    detail.magnet = manifest::magnet_link(*facts);
    detail.web_seeds = facts->web_seeds;
    if (torrent.transfer.web_seeds()) detail.web_seed_failures = torrent.transfer.web_seeds()->failures();
    return detail;
}

std::vector<FileView> TorrentViews::files(TorrentNumber number) const {
    const Torrent& torrent = torrents_.at(number);
    std::vector<FileView> files;
    const auto facts = facts_of(store_, torrent);
    if (!facts) return files;
    const std::vector<std::uint64_t> progress = !torrent.transfer.is_joined()
                                                    ? client::verified_bytes(*facts, torrent.record.have)
                                                    : swarm_.file_progress(torrent.transfer.id());
    for_each_file(*facts, [&](std::uint32_t i, const manifest::FileEntry& entry) {
        FileView& file = files.emplace_back();
        file.path = facts->single_file ? facts->name : facts->name + "/" + entry.path;
        file.size = entry.size;
        file.wanted = torrent.record.wants(i);
        if (i < progress.size()) file.have = progress[i];
        if (file.wanted && torrent.is_delivered()) file.have = file.size;
        if (file.wanted && i < torrent.record.file_choices.size())
            file.priority = static_cast<FilePriority>(torrent.record.file_choices[i]);
    });
    return files;
}

std::vector<PeerView> TorrentViews::peers(TorrentNumber number) const {
    const Torrent& torrent = torrents_.at(number);
    return !torrent.transfer.is_joined() ? std::vector<PeerView>()
                                         : swarm_.peer_details(torrent.transfer.id());
}

std::vector<TrackerView> TorrentViews::trackers(TorrentNumber number) const {
    const Torrent& torrent = torrents_.at(number);
    std::vector<TrackerView> views;
    if (!torrent.transfer.is_joined()) return listed_trackers(torrent, store_);
    for (const client::TrackerDetail& tracker : swarm_.tracker_details(torrent.transfer.id())) {
        TrackerView view;
        view.tier = tracker.tier;
        view.announce = tracker.url;
        view.has_announced = tracker.verified || !tracker.why.empty();
        view.succeeded = tracker.verified && tracker.why.empty();
        view.answer = view.succeeded ? "Success" : tracker.why;
        view.next_at = clock_() + tracker.next_in;
        view.seeds = tracker.seeds;
        view.leechers = tracker.leechers;
        view.downloads = tracker.downloads;
        view.last_peers = std::max(0, tracker.seeds) + std::max(0, tracker.leechers);
        const auto last = torrent.tracker_times.find(tracker.url);
        if (last != torrent.tracker_times.end()) {
            view.last_at = last->second.at;
            if (view.succeeded) view.last_peers = last->second.peers;
        }
        if (!torrent.activity.paused)
            view.state = tracker.updating ? TrackerView::State::kActive : TrackerView::State::kWaiting;
        // An announce takes seconds; clients show how long it has been going on.
        view.started_at = view.state == TrackerView::State::kActive ? clock_() : view.last_at;
        views.push_back(std::move(view));
    }
    return views;
}

SlowView TorrentViews::slow(TorrentNumber number) const {
    const Torrent& torrent = torrents_.at(number);
    if (!torrent.transfer.is_joined() || torrent.activity.paused) return {};
    const TorrentView seen = view(number);
    const Rates rates = traffic_.rates();
    client::SlowFacts facts;
    facts.status = swarm_.status(torrent.transfer.id());
    facts.down = {seen.rate_down, rates.down, traffic_.steady_down()};
    facts.up = {seen.rate_up, rates.up, traffic_.steady_up()};
    if (torrent.trouble == TroubleKind::kTracker) facts.tracker_failure = torrent.trouble_text;
    facts.damage = torrent.last_ban;
    facts.damaging_peers = torrent.last_ban.empty() ? 0 : 1;
    const client::StoreSeed* const store = torrent.transfer.store();
    if (store != nullptr && !store->failure().empty() && facts.status.seeds == 0)
        return {"peers", "its store cannot supply it: " + store->failure()};
    if (store != nullptr && store->is_receiving()) return {};
    const auto reason = client::slow_reason(facts);
    if (!reason) return {};
    return {std::string(client::name_of(reason->cause)), reason->why};
}

std::vector<bool> TorrentViews::pieces(TorrentNumber number) const {
    const Torrent& torrent = torrents_.at(number);
    if (torrent.record.have.size() == torrent.pieces) return torrent.record.have;
    if (!torrent.transfer.is_joined() || !torrent.has_metadata)
        return std::vector<bool>(torrent.pieces, torrent.is_delivered() && torrent.record.wants_all());
    return swarm_.have(torrent.transfer.id());
}

std::vector<int> TorrentViews::availability(TorrentNumber number) const {
    const Torrent& torrent = torrents_.at(number);
    const std::vector<bool> have = pieces(number);
    std::vector<int> counts =
        !torrent.transfer.is_joined() ? std::vector<int>() : swarm_.availability(torrent.transfer.id());
    counts.resize(have.size());
    for (std::size_t piece = 0; piece < have.size(); ++piece)
        if (have[piece]) counts[piece] = -1;
    return counts;
}

}  // namespace shoal::daemon
