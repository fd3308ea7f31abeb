#include "client/channels/publish/served_releases.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <system_error>

#include "common/base/error.hpp"

namespace shoal::client {

bool keeps_snapshot(const SnapshotUse& use, std::size_t keep, bool blocked) {
    constexpr std::chrono::seconds kTimeToConnect{2};  // for a follower that has just chosen this release
    constexpr std::chrono::seconds kMaxHoldOfDeleted{10};
    constexpr std::chrono::hours kMaxDownload{1};
    if (use.deleted_bytes > use.free_bytes / 2) return false;
    const bool overdue = use.deleted_bytes > use.free_bytes / 100 && use.deleted_for > kMaxHoldOfDeleted;
    if (use.newer == 0) return !overdue || !blocked;
    if (use.newer < keep && use.deleted_bytes == 0) return true;
    return !overdue && use.idle_for < kTimeToConnect && use.superseded_for < kMaxDownload;
}

ServedReleases::ServedReleases(std::string channel, std::filesystem::path source, Seeder& seeder,
                               ReleaseContent::FindDaemon find_daemon, Warn warn)
    : channel_(std::move(channel)),
      source_(std::move(source)),
      seeder_(seeder),
      find_daemon_(std::move(find_daemon)),
      warn_(std::move(warn)) {}

void ServedReleases::prepare(const Seed& seed, const SettledSelection& selection,
                             const std::set<std::string>& copied) {
    releases_.remove_if([](const Release& release) { return release.hash.empty(); });
    releases_.push_back({"", seed.snapshot->folder(), seed.snapshot, {}, published_ + 1});
    for (const manifest::WalkedFile& file : selection.walk.files)
        if (!copied.contains(file.path) && !selection.captured.contains(file.path))
            releases_.back().data.emplace_back(DataIdentity(file.inode, file.modified), file.size);
}

void ServedReleases::publish(const Seed& seed, bool by_daemon) {
    const std::string& hash = seed.facts.info_hash;
    places_.clear();  // the daemon may now serve the same torrent from the new snapshot
    drop_if([&](const Release& release) { return release.hash == hash; });
    // A retry or a touched file gives the newest release a new snapshot, and supersedes nothing.
    if (std::exchange(newest_hash_, hash) != hash) {
        for (Release& release : releases_)
            if (release.number == published_) release.superseded_at = release.wanted_at = Clock::now();
        ++published_;
    }
    releases_.back().hash = hash;
    releases_.back().number = published_;
    adopt_ = true;
    with_daemon_.reset();
    if (by_daemon)
        with_daemon_ = seed;
    else
        seeder_.add(seed);
}

void ServedReleases::ask_daemon() {
    places_.clear();
    if (!daemon_ && adopt_) daemon_ = find_daemon_();
    try {
        if (daemon_) places_ = daemon_->places();
    } catch (const Error& failure) {
        daemon_.reset();
        warn_(fmt::format("the local daemon does not answer: {}", failure.what()));
    }
    if (!std::exchange(adopt_, false)) return;
    for (const LocalDaemon::Place& place : places_)
        if (place.is_snapshot_of(channel_) &&
            std::ranges::count(releases_, place.folder, &Release::directory) == 0)
            adopt(place);
}

/// A file counts as the source's data if the source has one with its path and size.
void ServedReleases::adopt(const LocalDaemon::Place& place) {
    releases_.push_front({place.hash, place.folder});
    const std::filesystem::path content = place.folder / place.name;
    if (!std::filesystem::is_directory(content)) return;
    for (const manifest::WalkedFile& file : manifest::walk_content(content, {}).files) {
        const auto stamp = source_stamp(source_ / file.path);
        const bool same = stamp && stamp->size == file.size;
        releases_.front().data.emplace_back(
            same ? DataIdentity(stamp->inode, stamp->modified_ns) : DataIdentity(), file.size);
    }
}

bool ServedReleases::has_peers(const Release& release) const {
    const auto place = std::ranges::find(places_, release.directory, &LocalDaemon::Place::folder);
    return (place != places_.end() && place->peers > 0) || seeder_.has_leechers(release.hash);
}

void ServedReleases::maintain(const std::set<DataIdentity>& present, std::size_t keep, bool blocked) {
    ask_daemon();
    const auto now = Clock::now();
    drop_if([&](Release& release) {
        SnapshotUse use;
        for (const auto& [identity, size] : release.data)
            if (!present.contains(identity)) use.deleted_bytes += size;
        if (use.deleted_bytes == 0) release.intact_at = now;
        use.newer = published_ - std::min(published_, release.number);
        if (use.newer > 0 && has_peers(release)) release.wanted_at = now;
        use.superseded_for = now - release.superseded_at;
        use.idle_for = now - release.wanted_at;
        use.deleted_for = now - release.intact_at;
        std::error_code gone;  // the free space is then the largest number
        use.free_bytes = std::filesystem::space(release.directory, gone).available;
        // The order of an earlier run's snapshots is unknown, so they do not count as kept releases.
        return !keeps_snapshot(use, release.snapshot ? keep : 1, blocked);
    });
    constexpr std::size_t kMaxExtraReleases = 32;
    for (const bool with_peers : {false, true})
        drop_if([&](const Release& release) {
            return releases_.size() > keep + kMaxExtraReleases && release.number + keep <= published_ &&
                   (with_peers || release.wanted_at != now);
        });
    if (with_daemon_ &&
        std::ranges::count(places_, with_daemon_->facts.info_hash, &LocalDaemon::Place::hash) == 0) {
        warn_("the local daemon no longer serves the release: seeding from this process");
        seeder_.add(*with_daemon_);
        with_daemon_.reset();
    }
}

void ServedReleases::drop_superseded() {
    ask_daemon();
    drop_if([&](const Release& release) { return release.number < published_ || !release.snapshot; });
}

void ServedReleases::drop_if(const std::function<bool(Release&)>& unwanted) {
    for (auto next = releases_.begin(); next != releases_.end();) {
        const auto release = next++;
        if (!unwanted(*release)) continue;
        if (release->snapshot) seeder_.remove(release->hash);
        if (release->number == published_) with_daemon_.reset();
        try {
            for (const LocalDaemon::Place& place : places_)
                if (place.folder == release->directory) daemon_->remove({place.torrent});
        } catch (const Error& failure) {
            warn_(fmt::format("{}: the daemon keeps a deleted release until the next one", failure.what()));
        }
        ContentSnapshot::remove(release->directory);
        releases_.erase(release);
    }
}

}  // namespace shoal::client
