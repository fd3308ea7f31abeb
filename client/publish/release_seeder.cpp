#include "client/publish/release_seeder.hpp"

#include <fmt/format.h>

#include <utility>
#include <variant>

namespace shoal::client {

ReleaseSeeder::ReleaseSeeder(const SeedingOptions& options, const Job& job, Warn warn)
    : options_(options), job_(job), warn_(std::move(warn)) {}

void ReleaseSeeder::stop_seeding(Release& release) {
    if (!release.torrent) return;
    uploaded_ += swarm_->status(*release.torrent).uploaded;
    swarm_->remove(*release.torrent);
    release.torrent.reset();
}

void ReleaseSeeder::add(std::string manifest, std::shared_ptr<ContentSnapshot> snapshot, std::size_t keep) {
    const manifest::Manifest facts = manifest::parse_manifest(manifest, "the release");
    for (Release& release : releases_)
        if (release.info_hash == facts.info_hash()) stop_seeding(release);
    std::erase_if(releases_, [&](const Release& release) { return release.info_hash == facts.info_hash(); });
    ContentWatch watch(facts, snapshot->content());
    releases_.push_back(
        {std::move(manifest), facts.info_hash(), std::move(snapshot), std::move(watch), std::nullopt});
    for (; releases_.size() > keep; releases_.pop_front()) stop_seeding(releases_.front());
}

void ReleaseSeeder::seed_newest() {
    if (left_to_daemon().empty()) return;
    Release& release = releases_.back();
    if (!swarm_) swarm_ = open_swarm(options_.profile);
    const ServedContent content(job_, {release.manifest, release.snapshot->content(), release.watch},
                                manifest::parse_manifest(release.manifest, "the release"));
    release.torrent = content.add_to(*swarm_, options_.peers);
    release.manifest.clear();
    set_items(items_);
}

std::string ReleaseSeeder::left_to_daemon() const {
    return releases_.empty() || releases_.back().manifest.empty() ? "" : releases_.back().info_hash;
}

void ReleaseSeeder::set_items(std::vector<std::string> items) {
    items_ = std::move(items);
    put_items_at_ = {};
    if (swarm_ && !releases_.empty()) swarm_->tell_peers({{releases_.back().info_hash, items_}});
}

void ReleaseSeeder::wait(std::chrono::milliseconds time) {
    using std::chrono::steady_clock;
    if (!swarm_) {
        job_.stop.wait_for(time);
        return;
    }
    const auto end = steady_clock::now() + time;
    for (auto now = steady_clock::now(); now < end && !job_.stop.requested(); now = steady_clock::now()) {
        const auto left = std::chrono::ceil<std::chrono::milliseconds>(end - now);
        for (const Event& event : swarm_->wait(left, job_.stop.file_descriptor())) {
            require_listeners(event, options_.profile);
            job_.report.listening(event);
            if (const auto* failed = std::get_if<TorrentFailed>(&event))
                warn_(fmt::format("a release is no longer seeded: {}: {}", failed->path, failed->why));
        }
    }
    // A write to the source also changes a snapshot of hard links, and peers would ban its sender.
    constexpr std::size_t kFilesAtOnce = 256;
    for (Release& release : releases_)
        if (release.torrent && !release.watch->changed(kFilesAtOnce).empty()) stop_seeding(release);
    if (end < put_items_at_) return;
    put_items_at_ = end + std::chrono::seconds(10);  // at first the DHT knows few nodes
    for (const std::string& item : items_) swarm_->put_item(item);
}

std::uint64_t ReleaseSeeder::uploaded() const {
    std::uint64_t bytes = uploaded_;
    for (const Release& release : releases_)
        if (release.torrent) bytes += swarm_->status(*release.torrent).uploaded;
    return bytes;
}

}  // namespace shoal::client
