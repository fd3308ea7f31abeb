#include "client/send/seeder.hpp"

#include <poll.h>

#include <algorithm>
#include <utility>

#include "client/content/existing_content.hpp"
#include "client/metainfo/resolve.hpp"

namespace shoal::client {

using namespace std::chrono_literals;
using std::chrono::steady_clock;

/// Swarm::status() waits for the network thread, so more torrents than this report their activity instead.
constexpr std::size_t kMaxQueriedTorrents = 16;
constexpr std::size_t kTorrentsPerPoll = 500;
constexpr std::size_t kFilesPerPoll = 1000;

void require_listeners(const Event& event, const SessionProfile& profile) {
    const auto* failed = std::get_if<ListenFailed>(&event);
    if (failed == nullptr) return;
    if (profile.listen.empty()) {
        // A machine may lack IPv6, and some of its addresses may not be usable.
        if (failed->error_number != EADDRINUSE && !failed->address.starts_with("0.0.0.0:")) return;
        throw Error(ExitCode::kFailed, "cannot listen on " + failed->address, failed->why,
                    "choose an address and a port with --listen");
    }
    throw Error(ExitCode::kUsage, "--listen " + failed->address, failed->why,
                "choose another port, or 0 for any free one");
}

Swarm& Seeder::swarm() {
    if (!swarm_) {
        swarm_ = open_swarm(options_.profile);
        engine_.emplace(*swarm_);
    }
    return *swarm_;
}

TorrentId Seeder::add(Seed seed) {
    TorrentSpec spec;
    spec.label = spec.name = seed.content.filename().string();
    spec.manifest = seed.manifest;
    spec.have.assign(seed.facts.pieces, true);
    spec.read_only = true;
    if (seed.reader) spec.draft.read = std::bind_front(&ReadAhead::read, seed.reader);
    spec.peers = resolve_peers(options_.peers);
    swarm();
    auto served = std::make_unique<Served>(std::move(seed));
    served->record.folder = served->seed.content.parent_path();
    served->watch = std::make_unique<ContentWatch>(std::move(served->seed.watch));
    served->watch->ignore_empty_files();
    engine_->add(*served, *this);
    engine_->join(*served, std::move(spec));
    const TorrentId torrent = served->transfer.id();
    served_.emplace(torrent, std::move(served));
    if (!items_.empty()) swarm_->tell_peers(items_);
    return torrent;
}

void Seeder::resolve_draft(TorrentId torrent, std::string manifest) {
    Seed& seed = served_.at(torrent)->seed;
    seed.manifest = std::move(manifest);
    seed.reader.reset();
}

void Seeder::remove(const std::string& info_hash) {
    const auto found = std::ranges::find_if(
        served_, [&](const auto& one) { return one.second->seed.facts.info_hash == info_hash; });
    if (found != served_.end()) withdraw(found->first);
}

bool Seeder::has_leechers(const std::string& info_hash) const {
    return std::ranges::any_of(served_, [&](const auto& one) {
        return one.second->seed.facts.info_hash == info_hash && swarm_->status(one.first).leechers > 0;
    });
}

bool Seeder::is_intact(TorrentId torrent, std::uint32_t piece) const {
    const Seed& seed = served_.at(torrent)->seed;
    if (seed.reader || piece >= seed.facts.pieces) return true;
    const manifest::Manifest parsed = manifest::parse_manifest(seed.manifest, seed.facts.name);
    std::vector<bool> others(seed.facts.pieces, true);
    others[piece] = false;
    return matching_pieces(seed.manifest, parsed, seed.content, std::move(others), {})[piece];
}

Seed Seeder::withdraw(TorrentId torrent) {
    uploaded_ += swarm_->status(torrent).uploaded;
    swarm_->remove(torrent);
    return std::move(served_.extract(torrent).mapped()->seed);
}

void Seeder::set_items(const std::string& info_hash, std::vector<std::string> items) {
    items_ = {{info_hash, std::move(items)}};
    put_items_at_ = steady_clock::now() + 1s;
    if (swarm_) swarm_->tell_peers(items_);
}

void Seeder::run_for(std::chrono::milliseconds time, const StopSignal& stop) {
    const auto end = steady_clock::now() + time;
    do {
        step(std::min(time, 200ms), stop.file_descriptor());
        time = std::chrono::ceil<std::chrono::milliseconds>(end - steady_clock::now());
    } while (time > 0ms && !stop.requested());
}

void Seeder::step(std::chrono::milliseconds timeout, int wake_fd) {
    if (!swarm_) {
        pollfd wake{wake_fd, POLLIN, 0};
        ::poll(&wake, 1, static_cast<int>(timeout.count()));
        return;
    }
    for (const Event& event : swarm_->wait(rechecking() ? std::min(timeout, 5ms) : timeout, wake_fd)) {
        listener_.on_event(event);
        if (const auto* changed = std::get_if<ActivityChanged>(&event)) take_activity(*changed);
        engine_->handle(event);
    }
    const auto now = steady_clock::now();
    if (now >= poll_at_) {
        poll_at_ = now + 1s;
        if (size() > kMaxQueriedTorrents) swarm_->request_activity();
        engine_->poll_files(kFilesPerPoll, kTorrentsPerPoll);
    }
    if (now >= put_items_at_ && !items_.empty()) {
        put_items_at_ = now + 10s;  // at first the DHT knows few nodes
        for (const std::string& item : items_.begin()->second) swarm_->put_item(item);
    }
    engine_->poll_checks();
}

void Seeder::take_activity(const ActivityChanged& changed) {
    for (const TorrentActivity& activity : changed.torrents) {
        if (!served_.contains(activity.torrent)) continue;
        TorrentStatus& status = served_.at(activity.torrent)->status;
        status.uploaded = std::max(status.uploaded, activity.uploaded);
        status.peers = activity.peers;
        status.seeds = activity.seeds;
        status.leechers = std::max(0, activity.peers - activity.seeds);
    }
}

void Seeder::on_event(Torrent& /*torrent*/, const Event& event) {
    const auto* failure = std::get_if<TorrentFailed>(&event);
    if (failure == nullptr) return;
    const Seed seed = withdraw(failure->torrent);
    const std::string name = failure->path.empty() ? seed.facts.name : failure->path;
    listener_.on_failed(seed, failure->error_number != 0 ? file_error(name, failure->error_number)
                                                         : Error(ExitCode::kFailed, name, failure->why));
}

void Seeder::content_changed(Torrent& torrent, const std::string& seen, bool /*is_damaged*/) {
    Served& served = *served_.at(torrent.transfer.id());
    const Seed& seed = served.seed;
    BackgroundCheck::Work work;
    if (!seed.reader && served.rechecks++ < options_.max_rechecks)
        work = recheck_served(seed.manifest, manifest::parse_manifest(seed.manifest, seed.facts.name),
                              seed.content);
    engine_->inspect(torrent, {seen}, std::move(work));
}

void Seeder::inspected(Torrent& torrent, Inspecting ended) {
    const TorrentId id = torrent.transfer.id();
    bool is_same = false;
    try {
        is_same = engine_->serve_again(torrent, ended);
    } catch (const Error& error) {
        return listener_.on_failed(withdraw(id), error);
    }
    if (!is_same) return listener_.on_changed(withdraw(id), ended.change);
    listener_.on_rechecked(served_.at(id)->seed, ended.change);
}

std::uint64_t Seeder::bytes_rechecked() const {
    for (const auto& [torrent, served] : served_)
        if (const Inspecting* const inspection = served->inspection(); inspection && inspection->check)
            return inspection->check->progress().bytes_done;
    return 0;
}

TorrentStatus Seeder::status() const {
    TorrentStatus sum;
    sum.uploaded = uploaded_;
    for (const auto& [torrent, served] : served_) {
        const TorrentStatus one = size() > kMaxQueriedTorrents ? served->status : swarm_->status(torrent);
        sum.pieces_have = sum.pieces += served->seed.facts.pieces;
        sum.bytes_have = sum.bytes += served->seed.facts.bytes;
        sum.uploaded += one.uploaded;
        sum.peers += one.peers;
        sum.sending_waits_for_disk += one.sending_waits_for_disk;
        sum.seeds += one.seeds;
        sum.leechers += one.leechers;
    }
    return sum;
}

}  // namespace shoal::client
