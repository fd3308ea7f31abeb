#include "client/output/seeding_report.hpp"

#include <algorithm>

namespace shoal::client {

void SeedingReport::run(bool as_sum) {
    using std::chrono::milliseconds;
    const auto left = [this, started = started_.value_or(std::chrono::steady_clock::now())] {
        return options_.seed_for.value_or(milliseconds::max()) -
               std::chrono::duration_cast<milliseconds>(std::chrono::steady_clock::now() - started);
    };
    do {
        seeder_.run_for(std::clamp(left(), milliseconds(200), milliseconds(1000)), job_.stop);
        if (job_.stop.requested() || (left().count() <= 0 && !seeder_.rechecking())) break;
        report_progress(as_sum);
    } while (seeder_.size() > 0);
    finish();
}

bool SeedingReport::step(std::chrono::milliseconds time) {
    if (!started_) started_ = reported_at_ = std::chrono::steady_clock::now();
    seeder_.run_for(time, job_.stop);
    if (job_.stop.requested()) return false;
    if (std::chrono::steady_clock::now() >= reported_at_ + std::chrono::seconds(1)) report_progress(false);
    return true;
}

void SeedingReport::report_progress(bool as_sum) {
    const auto now = reported_at_ = std::chrono::steady_clock::now();
    if (const auto warning = trackers_.warning(now)) job_.report.warning(job_.facts, *warning);
    DownloadProgress progress;
    progress.status = seeder_.status();
    progress.done = true;
    up_.add(now, progress.status.uploaded);
    progress.rate_up = up_.rate();
    if (as_sum)
        job_.report.seeding_all(job_.facts, progress, seeder_.size());
    else if (seeder_.rechecking())
        job_.report.checking(job_.facts, seeder_.bytes_rechecked(), job_.facts.bytes);
    else
        job_.report.progress(job_.facts, progress);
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
    on_failed(seed, changed_while_seeded(seed.content, change));
}

}  // namespace shoal::client
