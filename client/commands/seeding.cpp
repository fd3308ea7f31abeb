#include "client/commands/seeding.hpp"

#include <fmt/format.h>
#include <memory>

#include "client/commands/served_content.hpp"
#include "client/commands/session_events.hpp"
#include "client/download/tracker_health.hpp"
#include "client/swarm/swarm.hpp"
#include "common/base/rate_meter.hpp"
#include "manifest/manifest.hpp"

namespace shoal::client {

using namespace std::chrono_literals;

namespace {

/// The seed's side of a progress report, once a second.
class SeedingProgress {
  public:
    SeedingProgress(Report& report, const ContentFacts& facts) : report_(report), facts_(facts) {}

    void tick(const TorrentStatus& status, std::chrono::steady_clock::time_point now) {
        up_.add(now, status.uploaded);
        DownloadProgress progress;
        progress.status = status;
        progress.done = true;
        progress.rate_up = up_.rate();
        report_.progress(facts_, progress);
    }

  private:
    Report& report_;
    const ContentFacts& facts_;
    RateMeter up_;
};

void handle(const Event& event, TrackerHealth& trackers, Swarm& swarm, ServedContent& content) {
    if (const auto* tracker = std::get_if<TrackerFailed>(&event)) {
        trackers.failed(fmt::format("{}: {}", tracker->url, tracker->why), std::chrono::steady_clock::now());
    } else if (std::holds_alternative<TrackerAnswered>(event)) {
        trackers.answered();
    } else if (const auto* failure = std::get_if<TorrentFailed>(&event)) {
        content.failed(swarm, *failure);
    }
}

}  // namespace

ContentFacts facts_of(const std::string& manifest_bytes, const std::string& source_name) {
    return facts_of(manifest::parse_manifest(manifest_bytes, source_name));
}

ContentFacts facts_of(const manifest::Manifest& manifest) {
    return {manifest.name, manifest.info_hash(), manifest.total_size, manifest.piece_count,
            manifest.files.size()};
}

void seed_until_stopped(const CommonOptions& common, const SeedingOptions& options, const ContentFacts& facts,
                        Report& report, const StopSignal& stop) {
    using Clock = std::chrono::steady_clock;
    ServedContent content(report, facts, options, stop);
    const std::unique_ptr<Swarm> swarm = open_swarm(session_profile(common, true));
    SessionEvents session_events(report, !common.profile.listen.empty(), true);
    const TorrentId torrent = swarm->add(complete_content(common, options, facts.pieces));
    constexpr std::size_t kHashDigits = 40;
    if (!options.items.empty()) swarm->tell_peers({{facts.info_hash.substr(0, kHashDigits), options.items}});
    SeedingProgress progress(report, facts);
    TrackerHealth trackers;
    const auto started = Clock::now();
    auto next_report = started + 1s;
    auto next_put = next_report;
    while (!stop.requested()) {
        for (const Event& event : swarm->wait(200ms, stop.file_descriptor())) {
            session_events.handle(event);
            handle(event, trackers, *swarm, content);
        }
        const auto now = Clock::now();
        if (options.seed_for && now - started >= *options.seed_for) break;
        if (now < next_report) continue;
        content.look(*swarm, torrent);
        if (const auto warning = trackers.warning(now)) report.warning(facts, *warning);
        next_report = now + 1s;
        if (now >= next_put) {
            // Again and again: at first the DHT knows few nodes.
            next_put = now + 10s;
            for (const std::string& item : options.items) swarm->put_item(item);
        }
        progress.tick(swarm->status(torrent), now);
        if (options.enough && now - started >= SeedingOptions::kShortest && options.enough()) break;
    }
    report.stopped(facts, swarm->status(torrent).uploaded);
}

}  // namespace shoal::client
