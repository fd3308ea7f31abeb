#include "client/channels/publish/release_content.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <utility>
#include <vector>

#include "common/base/error.hpp"

namespace shoal::client {

namespace fs = std::filesystem;

ReleaseContent::ReleaseContent(fs::path source, Seed seed, Warn warn, FindDaemon find_daemon)
    : source_(std::move(source)),
      warn_(std::move(warn)),
      find_daemon_(std::move(find_daemon)),
      seed_(std::move(seed)) {
    const fs::path directory = (seed_.snapshot ? seed_.snapshot->folder() : source_).parent_path();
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

ReleaseContent::~ReleaseContent() {
    if (!daemon_) return;
    try {
        daemon_->forget();
    } catch (const std::exception& failure) {
        warn_(fmt::format("{}: the daemon still serves the unpublished content", failure.what()));
    }
}

void ReleaseContent::require_unchanged() {
    if (const std::string seen = seed_.watch.changed(seed_.watch.files()); !seen.empty())
        throw Error(ExitCode::kMismatch, seen, "nothing was published",
                    "publish again when no program writes to it");
}

bool ReleaseContent::hand_over(const std::string& channel, const SeedingOptions& seeding,
                               const StopSignal& stop) {
    daemon_ = find_daemon_();
    if (daemon_ && !daemon_->may_serve(seeding, warn_)) daemon_.reset();
    if (!daemon_) return false;
    try {
        // Before the daemon has it: who is killed in between leaves a torrent with its content.
        if (seed_.snapshot) ContentSnapshot::note_served(seed_.snapshot->folder());
        const fs::path before = daemon_->serve(seed_.manifest, seed_.content, source_, channel);
        served_in_ = daemon_->folder();
        if (!before.empty() && before != served_in_) {
            // An earlier release depends on the new directory now, whatever becomes of this one.
            if (seed_.snapshot && served_in_ == seed_.snapshot->folder()) seed_.snapshot->leave();
            if (ContentSnapshot::is_folder(before)) ContentSnapshot::remove(before);
        }
        if (seeding.profile.limit_up > 0) {
            daemon_->limit_upload(seeding.profile.limit_up);
            warn_(fmt::format(
                "the daemon keeps this limit for later releases; 'shoal limit {} --up 0' removes it",
                channel));
        }
        if (seeding.profile.yields)
            warn_("--yield has no effect, because the daemon serves the release: set it there");
        // The pauses grow with the time that verification has taken, so that they add little to it.
        for (int pause_ms = 2; !daemon_->serves(); pause_ms = std::min(pause_ms + 1 + pause_ms / 5, 200))
            if (stop.wait_for(std::chrono::milliseconds(pause_ms)))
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
    return daemon_ ? served_in_ != source_.parent_path() : seed_.snapshot != nullptr;
}

LocalDaemon ReleaseContent::leave_with_daemon() {
    LocalDaemon daemon = std::move(*std::exchange(daemon_, std::nullopt));
    if (seed_.snapshot && served_in_ == seed_.snapshot->folder()) seed_.snapshot->leave();
    daemon.announce();
    return daemon;
}

}  // namespace shoal::client
