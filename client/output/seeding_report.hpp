#pragma once

#include "client/output/report.hpp"
#include "client/receive/download/tracker_health.hpp"
#include "client/send/seeder.hpp"
#include "common/base/rate_meter.hpp"

namespace shoal::client {

/// A Seeder whose events and progress go to a job's report. Unless on_failed() is overridden, a failure or a
/// change of the content is thrown.
class SeedingReport : public SeedListener {
  public:
    SeedingReport(const SeedingOptions& options, const Job& job)
        : options_(options), job_(job), seeder_(options, *this) {}

    Seeder& seeder() { return seeder_; }
    /// Seeds until a stop is requested, the time is over or no torrent is left, and calls finish().
    /// @param as_sum  report the number of torrents too
    void run(bool as_sum = false);
    /// Seeds for this long, and reports the progress. Returns false if a stop is requested.
    bool step(std::chrono::milliseconds time);
    void finish() { job_.report.stopped(job_.facts, seeder_.status().uploaded); }

    void on_event(const Event& event) override;
    void on_rechecked(const Seed& seed, const std::string& change) override;
    void on_changed(const Seed& seed, const std::string& change) override;
    void on_failed(const Seed&, const Error& error) override { throw error; }

  private:
    void report_progress(bool as_sum);

    SeedingOptions options_;
    std::optional<std::chrono::steady_clock::time_point> started_;
    std::chrono::steady_clock::time_point reported_at_;
    RateMeter up_;
    const Job& job_;
    TrackerHealth trackers_;  ///< all torrents have the same trackers, so one warning is enough
    Seeder seeder_;
};

}  // namespace shoal::client
