#include "client/channels/follow/release_fetch.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <system_error>
#include <utility>

#include "channel/publication.hpp"
#include "client/channels/follow/release_request.hpp"
#include "client/channels/tracker_api/channel_tracker.hpp"
#include "client/content/existing_content.hpp"
#include "client/content/file_selection.hpp"
#include "client/content/free_space.hpp"
#include "common/base/error.hpp"
#include "common/base/log.hpp"
#include "manifest/manifest.hpp"

namespace shoal::daemon {
namespace {

namespace fs = std::filesystem;

constexpr std::int64_t kLongestWait = 10;   // seconds until what has failed is tried again
constexpr std::int64_t kStallTime = 10;     // seconds without a byte until a reason is given
constexpr std::int64_t kMaxDeletion = 300;  // seconds for which a retry waits for deleted releases to go
constexpr std::int64_t kPatience = 3;       // seconds without a byte until a newer release is preferred

/// In a large swarm most hosts are not connected to a seed, so the trackers' counts matter too.
bool has_seed(const Engine& engine, const TorrentView& torrent) {
    const std::vector<TrackerView> trackers = engine.trackers(torrent.number);
    return torrent.available > 0 || std::any_of(trackers.begin(), trackers.end(),
                                                [](const TrackerView& one) { return one.seeds > 0; });
}

}  // namespace

ReleaseFetch::ReleaseFetch(std::string channel, const Follower& follower, FollowerCalls& calls,
                           FollowRecord& record, KeptReleases& kept, std::function<void()> save)
    : channel_(std::move(channel)),
      follower_(follower),
      calls_(calls),
      record_(record),
      kept_(kept),
      save_(std::move(save)) {}

void ReleaseFetch::begin(const channel::ReleaseName& name) {
    stop();
    begun_at_ = calls_.engine().steady_now();
    if (const LocalRelease* const release = record_.releases.find(name)) {
        if (const auto torrent = kept_.torrent_of(*release)) {
            state_ = Fetching{name, *torrent};
            return;
        }
    }
    if (for_repair_ && for_repair_->release.name() == name) {
        fetch_package(*for_repair_, "");
        for_repair_.reset();
        return;
    }
    if (std::exchange(asked_, name) != name) in_vain_ = 0;
    state_ = Asking{name, 0};
    calls_.ask_for_release(follower_, name);
}

void ReleaseFetch::reopen(const LocalRelease& release) {
    if (!release.adopted)
        log::warning("a release was modified: downloading it again",
                     {{"channel", channel_}, {"release", std::to_string(release.name.number)}});
    if (record_.told == release.name) record_.told_ended = false;  // who uses it has read the wrong one
    for_repair_ = kept_.own_package(release, channel::ChunkIndexIs::kOptional);
    kept_.reopen(release);
}

void ReleaseFetch::stop() {
    state_ = Idle{};
    trouble_.clear();
}

Activity ReleaseFetch::activity(bool lacks_space) const {
    constexpr auto kDownload = FollowAction::Kind::kDownload;
    const bool is_blocked = lacks_space && calls_.engine().steady_now() - begun_at_ >= kStallTime;
    if (const auto* const asking = std::get_if<Asking>(&state_))
        return {{kDownload, asking->name}, in_vain_ == 0, false, is_blocked};
    if (const auto* const fetching = std::get_if<Fetching>(&state_))
        return {{kDownload, fetching->name},
                !fetching->stalled,
                fetching->far_from_done,
                is_blocked || fetching->unserved};
    const auto* const writing = std::get_if<WritingOut>(&state_);
    return writing == nullptr ? Activity{} : Activity{{kDownload, writing->name}};
}

std::uint64_t ReleaseFetch::lasting_bytes() const {
    const auto* const fetching = std::get_if<Fetching>(&state_);
    return fetching != nullptr && fetching->rate > 0 && fetching->left > 2 * fetching->rate ? fetching->left
                                                                                            : 0;
}

bool ReleaseFetch::keeps_failing() const {
    const auto* const fetching = std::get_if<Fetching>(&state_);
    return fetching != nullptr && fetching->failures > 1 && !trouble_.empty() && !fetching->downloads;
}

bool ReleaseFetch::asks_for(const channel::ReleaseName& name) const {
    const auto* const asking = std::get_if<Asking>(&state_);
    return asking != nullptr && asking->name == name;
}

bool ReleaseFetch::asks_again(std::int64_t now) const {
    const auto* const asking = std::get_if<Asking>(&state_);
    return asking != nullptr && asking->again_at != 0 && now >= asking->again_at;
}

void ReleaseFetch::package_failed(const std::string& why) {
    auto* const asking = std::get_if<Asking>(&state_);
    if (asking == nullptr) return;
    // A tracker that is only started again is back within a second.
    const std::int64_t wait = std::min(kLongestWait, std::int64_t{1} << std::min(in_vain_, 4));
    asking->again_at = calls_.engine().steady_now() + wait;
    ++in_vain_;
    const std::int64_t number = asking->name.number;
    trouble_ = fmt::format("cannot get {}: {}",
                           number == 0 ? "the previous release" : fmt::format("release {}", number), why);
    log::warning("a channel cannot be updated", {{"channel", channel_}, {"why", trouble_}});
}

void ReleaseFetch::take_package(std::string_view bytes, const channel::Root& root, std::string_view source,
                                const std::string& content) {
    const auto* const asking = std::get_if<Asking>(&state_);
    if (asking == nullptr) return;
    channel::Package package;
    try {
        package = channel::read_package(bytes, root, client::kMaxManifestOfRelease, source,
                                        channel::ChunkIndexIs::kOptional);
        const channel::ReleaseName name = package.release.name();
        if (name.digest != asking->name.digest ||
            (asking->name.number != 0 && name.number != asking->name.number))
            throw Error(ExitCode::kRefused, source, "sent a different release than requested");
    } catch (const Error& failure) {
        return package_failed(failure.what());
    }
    fetch_package(std::move(package), content);
}

void ReleaseFetch::fetch_package(channel::Package package, const std::string& content) {
    in_vain_ = 0;
    const manifest::Manifest facts = manifest::parse_manifest(package.manifest, "the release");
    const std::vector<std::int8_t> choices = client::select_files(facts, kept_.files()).choices;
    released_ = package.release;
    LocalRelease& release = kept_.enter(package.release);
    release.root = release.folder + "/" + facts.name;
    release.single_file = facts.single_file;
    AddRequest request;
    request.manifest = std::move(package.manifest);
    request.reuse = content;
    request.choose = [&choices](std::uint32_t) {
        TorrentChange change;
        for (std::uint32_t file = 0; file < choices.size(); ++file)
            if (choices[file] == client::kUnwanted) change.wanted.emplace_back(file, false);
        return change;
    };
    fetch(release, std::move(request));
}

void ReleaseFetch::take_release(const channel::SignedRelease& release, const channel::Root& root,
                                const std::vector<std::string>& peers) {
    if (!kept_.files().empty()) return;  // a part cannot be chosen without the manifest
    log::info("downloading a release without a tracker",
              {{"channel", channel_}, {"release", std::to_string(release.release.number)}});
    released_ = release;
    fetch(kept_.enter(release), magnet_request(release.release, root, peers));
}

void ReleaseFetch::fetch(const LocalRelease& release, AddRequest request) {
    save_();
    if (release.complete) return stop();
    const ReleaseFolders& folders = kept_.folders();
    folders.make(release.folder);
    folders.make_writable(release.folder);  // it may be on a disk that was mounted since
    kept_.mark(release);
    request.folder = folders.path(release.folder).string();
    request.paused = false;
    request.replace = true;
    request.first = true;
    request.role = TorrentRole::kRelease;
    request.hard_links = record_.placement != Placement::kCopy;
    request.labels = {channel_};
    const LocalRelease* const start = kept_.current();
    std::error_code error;
    if (request.reuse.empty() && start != nullptr && start->complete &&
        fs::exists(folders.path(start->root), error))
        request.reuse = folders.path(start->root).string();
    state_ = Fetching{release.name, calls_.engine().add(request).number};
}

bool ReleaseFetch::look() {
    auto* const fetching = std::get_if<Fetching>(&state_);
    if (fetching == nullptr) return true;
    const TorrentView torrent = calls_.engine().view(fetching->torrent);
    const std::int64_t now = calls_.engine().steady_now();
    if (torrent.trouble == TroubleKind::kLocal || torrent.displaced) {
        trouble_ = torrent.trouble_text;
        fetching->stalled = true;
        const bool full = torrent.trouble_reason == TroubleReason::kDiskFull;
        fetching->downloads = false;
        if (fetching->again_at == 0) {
            fetching->failed_at = now;
            if (!full) ++fetching->failures;
            // The second attempt shows whether a missing permission lasts, and a rollout waits for that.
            const bool soon =
                fetching->failures == 1 && torrent.trouble_reason == TroubleReason::kNotPermitted;
            fetching->again_at = now + (soon ? 1 : kLongestWait);
            calls_.changed(follower_);
            return !full;
        }
        if (now < fetching->again_at) return true;
        if (full && now - fetching->failed_at < kMaxDeletion && !kept_.folders().hidden().empty())
            return true;
        fetching->again_at = fetching->explain_at = 0;
        // Where the daemon was killed after it had made it read-only, and content was lost with that.
        kept_.folders().make_writable(record_.releases.find(fetching->name)->folder);
        calls_.engine().start(fetching->torrent);
        return true;
    }
    fetching->downloads = torrent.state == TorrentState::kDownloading;
    watch_progress(*fetching, torrent, now);
    const bool at_rest = torrent.state == TorrentState::kSeeding || torrent.state == TorrentState::kStopped;
    if (at_rest && torrent.done_at != 0 && torrent.left == 0) fetched(fetching->name, fetching->torrent);
    return true;
}

std::uint64_t ReleaseFetch::missing_space() const {
    const TorrentView torrent = calls_.engine().view(std::get<Fetching>(state_).torrent);
    // After a failed write, whatever seems free is beyond a quota or reserved.
    return torrent.missing_space > 0 ? torrent.missing_space : torrent.left;
}

void ReleaseFetch::retry_soon() {
    if (auto* const fetching = std::get_if<Fetching>(&state_))
        fetching->again_at = calls_.engine().steady_now() + 1;
}

bool ReleaseFetch::downloads() const {
    const auto* const fetching = std::get_if<Fetching>(&state_);
    return fetching != nullptr && fetching->downloads;
}

const LocalRelease* ReleaseFetch::fills_disk() const {
    constexpr std::uint64_t kAlmostNothing = 1U << 20;
    const auto* const fetching = std::get_if<Fetching>(&state_);
    if (fetching == nullptr || calls_.engine().view(fetching->torrent).downloaded == 0) return nullptr;
    // A repair happens in a directory that may be in use, and a quota stops no other program.
    const LocalRelease* const release = record_.releases.find(fetching->name);
    const auto free = client::FreeSpace::of(record_.folder);
    const bool is_staged = !client::is_there(kept_.folders().path(release->root));
    return is_staged && free && free->bytes() < kAlmostNothing ? release : nullptr;
}

void ReleaseFetch::watch_progress(Fetching& fetching, const TorrentView& torrent, std::int64_t now) {
    const bool waits = torrent.state == TorrentState::kDownloading || torrent.state == TorrentState::kStopped;
    if (std::exchange(fetching.downloaded, torrent.downloaded) != torrent.downloaded || !waits ||
        torrent.left < fetching.left || fetching.fed_at == 0)
        fetching.fed_at = now;
    fetching.stalled = torrent.state == TorrentState::kStopped || now - fetching.fed_at >= kPatience;
    fetching.unserved = fetching.downloads && now - fetching.fed_at >= kStallTime;
    fetching.rate = torrent.rate_down;
    constexpr std::int64_t kRateSettles = 8;  // seconds
    constexpr std::uint64_t kSoon = 30;       // seconds
    const bool has_settled = std::abs(calls_.engine().now() - torrent.started_at) >= kRateSettles;
    fetching.far_from_done = has_settled && torrent.rate_down > 0 && torrent.left / torrent.rate_down > kSoon;
    const bool moved = std::exchange(fetching.left, torrent.left) != torrent.left || torrent.rate_down > 0 ||
                       !waits || torrent.done_at != 0 || fetching.explain_at == 0;
    if (!moved && now < fetching.explain_at) return;
    fetching.explain_at = now + kStallTime;
    std::string why;
    const SlowView slow = moved ? SlowView{} : calls_.engine().slow(fetching.torrent);
    const std::int64_t number = fetching.name.number;
    if (!moved && torrent.state == TorrentState::kStopped) {
        why = fmt::format("release {} is paused: 'shoal resume {}' continues it", number, torrent.number);
    } else if (slow.cause == "peers" && !has_seed(calls_.engine(), torrent)) {
        why = fmt::format("no host serves release {}: {}: publish it again", number, slow.why);
    } else if (slow.cause == "peers" || slow.cause == "tracker") {
        why = fmt::format("release {} does not arrive: {}", number, slow.why);
    }
    if (why == trouble_) return;
    if (trouble_.empty()) log::warning("a channel cannot be updated", {{"channel", channel_}, {"why", why}});
    trouble_ = std::move(why);
    calls_.changed(follower_);
}

void ReleaseFetch::fetched(const channel::ReleaseName& name, TorrentNumber torrent) {
    LocalRelease& release = *record_.releases.find(name);
    if (release.root.empty()) {  // its manifest came from peers
        release.root = release.folder + "/" + calls_.engine().view(torrent).name;
        release.single_file = fs::is_regular_file(kept_.folders().path(release.root));
        kept_.mark(release);
    }
    calls_.engine().flush_delivered();  // nothing in a read-only folder can be removed
    kept_.folders().make_read_only(release.folder);
    calls_.engine().content_touched(torrent);
    const fs::path folder = kept_.folders().path(release.folder);
    state_ = WritingOut{release.name};
    calls_.write_out(follower_, folder);
}

bool ReleaseFetch::written_out(const std::exception_ptr& failure) {
    const auto* const writing = std::get_if<WritingOut>(&state_);
    if (writing == nullptr) return false;
    if (failure) {
        // A second fsync would succeed although data is missing.
        if (const auto torrent = kept_.torrent_of(*record_.releases.find(writing->name)))
            calls_.engine().verify(*torrent);
        std::rethrow_exception(failure);
    }
    record_.releases.find(writing->name)->complete = true;
    save_();
    log::info("release downloaded",
              {{"channel", channel_}, {"release", std::to_string(writing->name.number)}});
    stop();
    return true;
}

}  // namespace shoal::daemon
