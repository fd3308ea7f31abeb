#include "client/receive/download/seed_after_download.hpp"

#include <fmt/format.h>

#include <cerrno>

#include "client/content/existing_content.hpp"
#include "common/base/error.hpp"

namespace shoal::client {

void SeedAfterDownload::begin(TorrentId torrent, TimePoint now, TimePoint::duration download_took) {
    const manifest::Manifest& manifest = claim_.content().manifest;
    torrent_ = torrent;
    watch_.emplace(claim_.destination().wanted(manifest), claim_.destination().path());
    lingering_.has_trackers(!manifest.trackers.empty() || !claim_.options().trackers.empty());
    lingering_.begin(now, download_took);
}

bool SeedAfterDownload::poll(const TorrentStatus& status, TimePoint now) {
    constexpr std::size_t kFilesPerPoll = 200;
    if (claim_.is_asked_to_leave()) return false;
    if (const std::string sign = watch_->changed(kFilesPerPoll, false); !sign.empty()) verify(sign);
    const Lingering::Next next = lingering_.look(status, now);
    if (next == Lingering::Next::kAskTrackers) swarm_.reannounce(torrent_);
    return next != Lingering::Next::kLeave;
}

bool SeedAfterDownload::on_failed(const TorrentFailed& failure, TimePoint now) {
    if (failure.content_changed) {
        verify(failure.path + " " + failure.why);
        return true;
    }
    // Reads fail at the very moment of the delivery, and each of them is reported.
    const bool first = !first_retry_;
    if (first) first_retry_ = now;
    if (first || (failure.error_number == ENOENT && now - *first_retry_ < std::chrono::seconds(1))) {
        swarm_.retry(torrent_);
        return true;
    }
    claim_.listener().on_warning(fmt::format("seeding stopped: {}: {}", failure.path, failure.why));
    return false;
}

void SeedAfterDownload::verify(const std::string& sign) {
    swarm_.pause(torrent_);
    const std::filesystem::path path = claim_.destination().path();
    const manifest::Manifest wanted = claim_.destination().wanted(claim_.content().manifest);
    const std::string differs = difference(claim_.content().source.manifest, wanted, path,
                                           manifest::Match::kBytes, claim_.checking());
    if (!differs.empty())
        throw Error(ExitCode::kMismatch, path.string(),
                    fmt::format("changed while it was being seeded: {}, {}", sign, differs),
                    "create a new torrent, or restore the original content");
    watch_.emplace(wanted, path);
    swarm_.retry(torrent_);
}

}  // namespace shoal::client
