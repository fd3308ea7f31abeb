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
    if (!swarm_) swarm_ = open_swarm(options_.profile);
    return *swarm_;
}

TorrentId Seeder::add(Seed seed) {
    TorrentSpec spec;
    spec.label = spec.name = seed.content.filename().string();
    spec.manifest = seed.manifest;
    spec.folder = seed.content.parent_path();
    spec.have.assign(seed.facts.pieces, true);
    spec.read_only = true;
    if (seed.reader) spec.draft.read = std::bind_front(&ReadAhead::read, seed.reader);
    spec.peers = resolve_peers(options_.peers);
    const TorrentId torrent = swarm().add(spec);
    ServedTorrent files(*swarm_, torrent, std::move(seed.watch),
                        std::bind_front(&Seeder::recheck, this, torrent));
    served_.emplace(torrent, Served{std::move(seed), std::move(files)});
    if (!items_.empty()) swarm_->tell_peers(items_);
    return torrent;
}

void Seeder::resolve_draft(TorrentId torrent, std::string manifest) {
    Seed& seed = served_.at(torrent).seed;
    seed.manifest = std::move(manifest);
    seed.reader.reset();
}

void Seeder::remove(const std::string& info_hash) {
    const auto found = std::ranges::find_if(
        served_, [&](const auto& one) { return one.second.seed.facts.info_hash == info_hash; });
    if (found != served_.end()) withdraw(found->first);
}

bool Seeder::has_leechers(const std::string& info_hash) const {
    return std::ranges::any_of(served_, [&](const auto& one) {
        return one.second.seed.facts.info_hash == info_hash && swarm_->status(one.first).leechers > 0;
    });
}

bool Seeder::is_intact(TorrentId torrent, std::uint32_t piece) const {
    const Seed& seed = served_.at(torrent).seed;
    if (seed.reader || piece >= seed.facts.pieces) return true;
    const manifest::Manifest parsed = manifest::parse_manifest(seed.manifest, seed.facts.name);
    std::vector<bool> others(seed.facts.pieces, true);
    others[piece] = false;
    return matching_pieces(seed.manifest, parsed, seed.content, std::move(others), {})[piece];
}

Seed Seeder::withdraw(TorrentId torrent) {
    uploaded_ += swarm_->status(torrent).uploaded;
    swarm_->remove(torrent);
    suspects_.erase(torrent);
    return std::move(served_.extract(torrent).mapped().seed);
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
    for (const Event& event : swarm_->wait(rechecking() ? std::min(timeout, 5ms) : timeout, wake_fd))
        handle(event);
    const auto now = steady_clock::now();
    if (now >= poll_at_) {
        poll_at_ = now + 1s;
        if (size() > kMaxQueriedTorrents) swarm_->request_activity();
        poll_files();
    }
    if (now >= put_items_at_ && !items_.empty()) {
        put_items_at_ = now + 10s;  // at first the DHT knows few nodes
        for (const std::string& item : items_.begin()->second) swarm_->put_item(item);
    }
    for (const TorrentId torrent : std::vector(suspects_.begin(), suspects_.end())) poll_check(torrent);
}

void Seeder::handle(const Event& event) {
    listener_.on_event(event);
    if (const auto* changed = std::get_if<ActivityChanged>(&event)) {
        for (const TorrentActivity& activity : changed->torrents) {
            if (!served_.contains(activity.torrent)) continue;
            TorrentStatus& status = served_.at(activity.torrent).status;
            status.uploaded = std::max(status.uploaded, activity.uploaded);
            status.peers = activity.peers;
            status.seeds = activity.seeds;
            status.leechers = std::max(0, activity.peers - activity.seeds);
        }
    }
    const auto* failure = std::get_if<TorrentFailed>(&event);
    if (failure == nullptr || !served_.contains(failure->torrent)) return;
    Served& served = served_.at(failure->torrent);
    if (served.files.is_suspect()) return;
    if (failure->content_changed) return served.files.on_failed(*failure);
    const std::string name = failure->path.empty() ? served.seed.facts.name : failure->path;
    listener_.on_failed(withdraw(failure->torrent), failure->error_number != 0
                                                        ? file_error(name, failure->error_number)
                                                        : Error(ExitCode::kFailed, name, failure->why));
}

void Seeder::poll_files() {
    constexpr std::size_t kTorrentsPerPoll = 500;
    constexpr std::size_t kFilesPerPoll = 1000;
    for (std::size_t left = std::min(kTorrentsPerPoll, size()); left > 0; --left) {
        const auto next = served_.upper_bound(last_polled_);
        auto& [torrent, served] = next == served_.end() ? *served_.begin() : *next;
        last_polled_ = torrent;
        served.files.poll_files(kFilesPerPoll);
    }
}

BackgroundCheck::Work Seeder::recheck(TorrentId torrent) {
    suspects_.insert(torrent);
    Served& served = served_.at(torrent);
    const Seed& seed = served.seed;
    if (seed.reader || served.rechecks++ == options_.max_rechecks) return nullptr;
    return recheck_served(seed.manifest, manifest::parse_manifest(seed.manifest, seed.facts.name),
                          seed.content);
}

void Seeder::poll_check(TorrentId torrent) {
    Served& served = served_.at(torrent);
    std::optional<ServedTorrent::Change> change;
    try {
        change = served.files.poll_check();
    } catch (const Error& error) {
        return listener_.on_failed(withdraw(torrent), error);
    }
    if (!change) return;
    if (!change->matches) return listener_.on_changed(withdraw(torrent), change->what);
    suspects_.erase(torrent);
    listener_.on_rechecked(served.seed, change->what);
}

std::uint64_t Seeder::bytes_rechecked() const {
    const BackgroundCheck* const check =
        rechecking() ? served_.at(*suspects_.begin()).files.check() : nullptr;
    return check != nullptr ? check->progress().bytes_done : 0;
}

TorrentStatus Seeder::status() const {
    TorrentStatus sum;
    sum.uploaded = uploaded_;
    for (const auto& [torrent, served] : served_) {
        const TorrentStatus one = size() > kMaxQueriedTorrents ? served.status : swarm_->status(torrent);
        sum.pieces_have = sum.pieces += served.seed.facts.pieces;
        sum.bytes_have = sum.bytes += served.seed.facts.bytes;
        sum.uploaded += one.uploaded;
        sum.peers += one.peers;
        sum.sending_waits_for_disk += one.sending_waits_for_disk;
        sum.seeds += one.seeds;
        sum.leechers += one.leechers;
    }
    return sum;
}

}  // namespace shoal::client
