#include "client/channels/follow/package_fetch.hpp"

#include <fmt/format.h>

#include <utility>

#include "channel/ed25519.hpp"
#include "client/channels/tracker_api/channel_tracker.hpp"
#include "common/base/log.hpp"
#include "common/text/hex.hpp"

namespace shoal::daemon {
namespace {

constexpr std::size_t kMaxPackageBytes = client::kMaxManifestOfRelease + (std::size_t{64} << 10);
constexpr std::chrono::seconds kPeerTimeout{3};
constexpr std::chrono::seconds kPackageSeedTime{60};
constexpr std::size_t kMaxSeededPackages = 4;  // a watched directory may have a release each second

}  // namespace

PackageFetch::PackageFetch(std::string channel, fetch::HttpRequests& http, client::Swarm& swarm,
                           PackageDirectory& directory)
    : channel_(std::move(channel)), http_(http), swarm_(swarm), directory_(directory) {}

void PackageFetch::use_trackers(std::vector<std::string> trackers) {
    trackers_ = std::move(trackers);
    if (is_active()) start(release_, with_index_);
}

void PackageFetch::start(const channel::ReleaseName& release, bool with_index) {
    cancel();
    // Followers meet at the first tracker. A repetition asks the next, because the answer may have been bad.
    asked_ = std::exchange(release_, release) == release ? asked_ + 1 : 0;
    trackers_left_ = trackers_.size();
    with_index_ = with_index;
    use_peers_ = true;
    ask();
}

void PackageFetch::cancel() {
    if (request_ != 0) http_.cancel(std::exchange(request_, 0));
    download_.reset();
}

std::string PackageFetch::url() const {
    return client::channels_url(tracker()) + "/" + channel_;
}

void PackageFetch::ask() {
    fetch::HttpRequest request =
        fetch::tracker_request(url() + "?release=" + hex(channel::view(release_.digest)));
    if (use_peers_)
        request.headers.push_back(
            fmt::format("{}: {}", channel::kPackageHeader,
                        with_index_ ? channel::kWholePackage : channel::kPackageWithoutIndex));
    if (download_) request.headers.push_back(fmt::format("{}: 1", channel::kStalledHeader));
    request_ = http_.ask(std::move(request), kMaxPackageBytes);
}

void PackageFetch::ask_without_peers(const Error& failure) {
    log::warning("cannot get a manifest from peers", {{"channel", channel_}, {"why", failure.what()}});
    cancel();
    use_peers_ = false;
    ask();
}

std::optional<PackageFetch::Result> PackageFetch::take(const fetch::HttpLoop::News& news, Time now) {
    constexpr long kPackageStatus = 200;
    request_ = 0;
    if (!news.error && news.head.status == channel::kPackageTorrentStatus && use_peers_) {
        try {
            download(channel::PackageTorrent::read(news.body, kMaxPackageBytes, url()), now);
        } catch (const Error& failure) {
            ask_without_peers(failure);
        }
        return std::nullopt;
    }
    download_.reset();
    if (!news.error && news.head.status == kPackageStatus) {
        if (news.head.field(std::string(channel::kPackageHeader)) == channel::kSeedPackage)
            seed(news.body, now);
        return Result{news.body, url(), {}};
    }
    if (--trackers_left_ == 0)
        return Result{
            {},
            url(),
            news.error ? news.error->what() : fmt::format("{} answers {}", url(), news.head.reason)};
    ++asked_;
    ask();
    return std::nullopt;
}

void PackageFetch::download(channel::PackageTorrent torrent, Time now) {
    stalled_at_ = now + kPeerTimeout;
    if (download_ && download_->torrent() == torrent) return;
    leave(torrent);
    download_ = std::make_unique<PackageSwarm>(swarm_, directory_.next_file(), tracker(), std::move(torrent));
    downloaded_ = 0;
}

std::optional<PackageFetch::Result> PackageFetch::poll(Time now) {
    while (!seeded_.empty() && seeded_.front().until <= now) seeded_.pop_front();
    if (!download_) return std::nullopt;
    PackageSwarm::Progress progress;
    try {
        progress = download_->progress();
    } catch (const Error& failure) {
        ask_without_peers(failure);
        return std::nullopt;
    }
    if (!progress.package.empty()) {
        keep(std::move(download_), now);
        cancel();
        return Result{std::move(progress.package), url(), {}};
    }
    if (progress.bytes > downloaded_) {
        downloaded_ = progress.bytes;
        stalled_at_ = now + kPeerTimeout;
    }
    if (request_ == 0 && now >= stalled_at_) ask();
    return std::nullopt;
}

void PackageFetch::seed(const std::string& package, Time now) {
    try {
        for (const std::string& form : {package, channel::without_chunk_index(package)}) {
            channel::PackageTorrent torrent = channel::PackageTorrent::of(form);
            leave(torrent);
            keep(std::make_unique<PackageSwarm>(swarm_, directory_.next_file(), tracker(), std::move(torrent),
                                                form),
                 now);
        }
    } catch (const Error& failure) {
        log::warning("cannot pass a manifest on to peers", {{"channel", channel_}, {"why", failure.what()}});
    }
}

void PackageFetch::keep(std::unique_ptr<PackageSwarm> swarm, Time now) {
    if (seeded_.size() == kMaxSeededPackages) seeded_.pop_front();
    seeded_.push_back({std::move(swarm), now + kPackageSeedTime});
}

void PackageFetch::leave(const channel::PackageTorrent& torrent) {
    std::erase_if(seeded_, [&](const Seeded& one) { return one.swarm->torrent() == torrent; });
}

}  // namespace shoal::daemon
