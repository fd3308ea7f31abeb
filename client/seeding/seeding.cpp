#include "client/seeding/seeding.hpp"

#include <fmt/format.h>

#include <memory>
#include <utility>

#include "client/download/tracker_health.hpp"
#include "common/base/rate_meter.hpp"

namespace shoal::client {

using namespace std::chrono_literals;

void require_listeners(const Event& event, const SessionProfile& profile) {
    const auto* failed = std::get_if<ListenFailed>(&event);
    // Without --listen the next port is tried, or this machine has no IPv6.
    if (failed == nullptr || profile.listen.empty()) return;
    throw Error(ExitCode::kUsage, "--listen " + failed->address, failed->why,
                "choose another port, or 0 for any free one");
}

void run_seeding(Swarm& swarm, const SeedingOptions& options, const Job& job,
                 const std::function<void(const Event&)>& on_event,
                 const std::function<void()>& each_second) {
    TrackerHealth trackers;  // all torrents have the same trackers: one warning is enough
    const auto started = std::chrono::steady_clock::now();
    auto next_second = started + 1s;
    while (!job.stop.requested()) {
        const std::vector<Event> events = swarm.wait(200ms, job.stop.file_descriptor());
        const auto now = std::chrono::steady_clock::now();
        for (const Event& event : events) {
            require_listeners(event, options.profile);
            job.report.listening(event);
            if (const auto* tracker = std::get_if<TrackerFailed>(&event))
                trackers.failed(fmt::format("{}: {}", tracker->url, tracker->why), now);
            if (std::holds_alternative<TrackerAnswered>(event)) trackers.answered();
            on_event(event);
        }
        if (options.seed_for && now - started >= *options.seed_for) return;
        if (now < next_second) continue;
        next_second = now + 1s;
        if (const auto warning = trackers.warning(now)) job.report.warning(job.facts, *warning);
        each_second();
        if (options.enough && options.enough()) return;
    }
}

void seed_until_stopped(Seed seed, const SeedingOptions& options, const Job& job,
                        const std::vector<std::string>& items) {
    ServedContent content = [&] {
        const manifest::Manifest manifest = manifest::parse_manifest(seed.manifest, job.facts.name);
        return ServedContent(job, std::move(seed), manifest);
    }();
    const std::unique_ptr<Swarm> swarm = open_swarm(options.profile);
    const TorrentId torrent = content.add_to(*swarm, options.peers);
    constexpr std::size_t kHashDigits = 40;
    if (!items.empty()) swarm->tell_peers({{job.facts.info_hash.substr(0, kHashDigits), items}});
    const auto on_event = [&](const Event& event) {
        if (const auto* failure = std::get_if<TorrentFailed>(&event)) content.failed(*swarm, *failure);
    };
    RateMeter up;
    std::size_t seconds = 0;
    run_seeding(*swarm, options, job, on_event, [&] {
        content.look(*swarm, torrent);
        // Again and again: at first the DHT knows few nodes.
        if (seconds++ % 10 == 0)
            for (const std::string& item : items) swarm->put_item(item);
        DownloadProgress progress;
        progress.status = swarm->status(torrent);
        progress.done = true;
        up.add(std::chrono::steady_clock::now(), progress.status.uploaded);
        progress.rate_up = up.rate();
        job.report.progress(job.facts, progress);
    });
    job.report.stopped(job.facts, swarm->status(torrent).uploaded);
}

}  // namespace shoal::client
