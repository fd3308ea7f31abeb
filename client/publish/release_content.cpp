#include "client/publish/release_content.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <utility>
#include <vector>

#include "common/base/error.hpp"

namespace shoal::client {

namespace fs = std::filesystem;

ReleaseContent::ReleaseContent(manifest::CreateOptions& create, Warn warn, FindDaemon find_daemon,
                               const ContentSnapshot::EarlierCopy& earlier)
    : source_(create.content), warn_(std::move(warn)), find_daemon_(std::move(find_daemon)) {
    remove_leftovers(source_.parent_path());
    snapshot_ = ContentSnapshot::take(source_, manifest::walk_options(create), warn_, clone_file, earlier);
    path_ = create.content = snapshot_ ? snapshot_->content() : source_;
    if (snapshot_) create.only.reset();  // it has nothing else
    if (snapshot_) create.warn_unmatched = false;
}

ReleaseContent::ReleaseContent(fs::path source, std::shared_ptr<ContentSnapshot> snapshot, Warn warn,
                               FindDaemon find_daemon)
    : source_(std::move(source)),
      warn_(std::move(warn)),
      find_daemon_(std::move(find_daemon)),
      snapshot_(std::move(snapshot)),
      path_(snapshot_->content()) {
    remove_leftovers(snapshot_->folder().parent_path());
}

ReleaseContent::~ReleaseContent() {
    if (!daemon_) return;
    try {
        daemon_->forget();
    } catch (const Error& failure) {
        warn_(fmt::format("{}: the daemon still serves the unpublished content", failure.what()));
    }
}

void ReleaseContent::remove_leftovers(const fs::path& directory) const {
    std::optional<std::vector<LocalDaemon::Place>> places;
    ContentSnapshot::remove_leftovers(directory, [&](const fs::path& folder) {
        if (!places) {
            const auto daemon = find_daemon_();
            if (!daemon) return true;  // it may be back one day
            places = daemon->places();
        }
        return std::any_of(places->begin(), places->end(),
                           [&](const LocalDaemon::Place& place) { return place.folder == folder; });
    });
}

void ReleaseContent::watch(const manifest::Manifest& manifest) {
    watch_.emplace(manifest, path_);
}

void ReleaseContent::require_unchanged() {
    if (const std::string seen = watch_->changed(watch_->files()); !seen.empty())
        throw Error(ExitCode::kMismatch, seen, "nothing was published",
                    "publish again when no program writes to it");
}

bool ReleaseContent::hand_over(const std::string& manifest, const std::string& channel,
                               const StopSignal& stop) {
    daemon_ = find_daemon_();
    if (!daemon_) return false;
    try {
        // Before the daemon has it: who is killed in between leaves a torrent with its content.
        if (snapshot_) ContentSnapshot::note_served(snapshot_->folder());
        const fs::path before = daemon_->serve(manifest, path_, source_, channel);
        served_in_ = daemon_->folder();
        if (!before.empty() && before != served_in_) {
            // An earlier release depends on the new directory now, whatever becomes of this one.
            if (snapshot_ && served_in_ == snapshot_->folder()) snapshot_->leave();
            if (ContentSnapshot::is_folder(before)) ContentSnapshot::remove(before);
        }
        while (!daemon_->serves())
            if (stop.wait_for(std::chrono::milliseconds(200)))
                throw Error(ExitCode::kInterrupted, source_.string(), "interrupted", "nothing was published");
        return true;
    } catch (const Error& failure) {
        if (failure.code() == ExitCode::kInterrupted || failure.code() == ExitCode::kMismatch) throw;
        daemon_->forget();
        daemon_.reset();
        warn_(fmt::format("{}: seeding from this process", failure.what()));
        return false;
    }
}

bool ReleaseContent::source_is_free() const {
    return daemon_ ? served_in_ != source_.parent_path() : snapshot_ != nullptr;
}

void ReleaseContent::published(const std::string& channel, std::size_t keep) {
    LocalDaemon daemon = std::move(*std::exchange(daemon_, std::nullopt));
    if (snapshot_ && served_in_ == snapshot_->folder()) snapshot_->leave();
    daemon.announce();
    if (!ContentSnapshot::is_folder(served_in_)) return;
    ContentSnapshot::note_served(served_in_);
    std::vector<LocalDaemon::Place> snapshots;
    for (LocalDaemon::Place& place : daemon.places())
        if (ContentSnapshot::is_folder(place.folder) &&
            std::find(place.labels.begin(), place.labels.end(), channel) != place.labels.end())
            snapshots.push_back(std::move(place));
    std::sort(snapshots.begin(), snapshots.end(), [](const auto& one, const auto& other) {
        return ContentSnapshot::served_since(one.folder) > ContentSnapshot::served_since(other.folder);
    });
    for (std::size_t i = keep; i < snapshots.size(); ++i) {
        daemon.remove({snapshots[i].torrent});
        ContentSnapshot::remove(snapshots[i].folder);
    }
}

}  // namespace shoal::client
