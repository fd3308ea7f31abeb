#include "client/output/seeding_report.hpp"

#include <algorithm>

#include "common/base/rate_meter.hpp"

namespace shoal::client {

void SeedingReport::run(bool as_sum, const std::function<bool()>& enough) {
    using std::chrono::milliseconds;
    const milliseconds limit = options_.seed_for.value_or(milliseconds::max());
    const auto started = std::chrono::steady_clock::now();
    RateMeter up;
    milliseconds left = limit;
    do {
        seeder_.run_for(std::clamp(left, milliseconds(200), milliseconds(1000)), job_.stop);
        const auto now = std::chrono::steady_clock::now();
        left = limit - std::chrono::duration_cast<milliseconds>(now - started);
        if (job_.stop.requested() || (left.count() <= 0 && !seeder_.rechecking())) break;
        if (const auto warning = trackers_.warning(now)) job_.report.warning(job_.facts, *warning);
        DownloadProgress progress;
        progress.status = seeder_.status();
        progress.done = true;
        up.add(now, progress.status.uploaded);
        progress.rate_up = up.rate();
        if (as_sum)
            job_.report.seeding_all(job_.facts, progress, seeder_.size());
        else if (seeder_.rechecking())
            job_.report.checking(job_.facts, seeder_.bytes_rechecked(), job_.facts.bytes);
        else
            job_.report.progress(job_.facts, progress);
    } while (seeder_.size() > 0 && !(enough && enough()));
    job_.report.stopped(job_.facts, seeder_.status().uploaded);
}

void SeedingReport::on_event(const Event& event) {
    require_listeners(event, options_.profile);
    job_.report.listening(event);
    if (const auto* tracker = std::get_if<TrackerFailed>(&event))
        trackers_.failed(tracker->url + ": " + tracker->why, std::chrono::steady_clock::now());
    if (std::holds_alternative<TrackerAnswered>(event)) trackers_.answered();
}

void SeedingReport::on_rechecked(const Seed& seed, const std::string& change) {
    job_.report.warning(seed.facts, change + ": it was rechecked and still matches the torrent");
}

void SeedingReport::on_changed(const Seed& seed, const std::string& change) {
    on_failed(seed, Error(ExitCode::kMismatch, seed.content.string(),
                          "changed while it was being seeded: " + change,
                          "create a new torrent, or restore the original content"));
}

}  // namespace shoal::client
