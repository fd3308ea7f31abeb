#include "client/channels/publish/watch_directory.hpp"

#include <algorithm>
#include <functional>
#include <string>

#include "client/channels/publish/channel_upkeep.hpp"
#include "client/channels/publish/directory_scanner.hpp"
#include "client/channels/publish/release_rule.hpp"
#include "client/channels/publish/scan_pace.hpp"
#include "client/channels/publish/selection_publisher.hpp"
#include "client/channels/publish/watch_warnings.hpp"
#include "common/base/error.hpp"
#include "common/text/printable.hpp"

namespace shoal::client {
namespace {

using WatchClock = SettledFiles::Clock;

/// The main loop, which scans, publishes, maintains the channel, and seeds until the next scan.
class DirectoryWatcher {
  public:
    DirectoryWatcher(const std::filesystem::path& path, const PublisherOptions& channel,
                     const PublishOptions& options, const SettleOptions& settle, Job& job)
        : job_(job),
          warnings_(job.warn(), [&job] { return job.stop.requested(); }),
          upkeep_(channel, warnings_),
          scanner_(
              path, upkeep_.publisher(), options, settle, [this] { return upkeep_.last_release(); }, job,
              std::ref(warnings_)),
          publisher_(path, scanner_, upkeep_, options, job, warnings_),
          pace_(settle.time),
          rule_(settle.time, WatchClock::now()) {}

    void run() {
        upkeep_.start_heartbeat(scanner_.create_options().content);
        upkeep_.heartbeat().require_sole(true);
        job_.facts.name = manifest::choose_name(scanner_.create_options());
        scanner_.report_directory();
        while (!job_.stop.requested()) {
            const auto now = WatchClock::now();
            source_problem_ = warnings_.attempt([&] { scan(now); });
            publisher_.maintain(!problem().empty());
            upkeep_.maintain(rule_, publisher_.seeder(), !problem().empty());
            upkeep_.heartbeat().require_sole(false);
            upkeep_.heartbeat().set_problem(problem());
            const auto next = pace_.next(now, !source_problem_.empty(), scanner_.files().next_due(now));
            const auto pause = std::chrono::ceil<std::chrono::milliseconds>(next - WatchClock::now());
            publisher_.seeder().run_for(std::max(pause, std::chrono::milliseconds()), job_.stop);
        }
        upkeep_.heartbeat().report_stop();
        job_.report.stopped(job_.facts, publisher_.stop());
    }

  private:
    [[nodiscard]] const std::string& problem() const {
        if (!source_problem_.empty()) return source_problem_;
        return release_problem_.empty() ? upkeep_.problem() : release_problem_;
    }

    void scan(WatchClock::time_point now) {
        const auto selection = scanner_.scan(publisher_.record(), now);
        ReleaseRule::Candidate candidate;
        if (selection) candidate = {selection->summary(), selection->has_bytes, selection->drops_file};
        pace_.record(WatchClock::now() - now);

        if (!selection) {
            if (rule_.is_overdue(now) && release_problem_.empty())
                hold_back("--settle-all has waited for a long time, now for " +
                          printable(scanner_.files().unsettled_path()));
            return;
        }
        switch (rule_.decide(candidate, now)) {
            case ReleaseRule::Decision::kUnchanged:
                return release_problem_.clear();
            case ReleaseRule::Decision::kWait:
                return;
            case ReleaseRule::Decision::kEmpty:
                return hold_back(
                    printable(scanner_.create_options().content.string()) +
                    " has no settled data: a release cannot be empty, so the channel stays as it is");
            case ReleaseRule::Decision::kPublish:
                return release(*selection, candidate);
        }
    }

    void release(const SettledSelection& selection, const ReleaseRule::Candidate& candidate) {
        bool published = false;
        release_problem_ = warnings_.attempt([&] {
            upkeep_.heartbeat().require_sole(true);
            published = publisher_.try_to_publish(selection, rule_.is_retry());
        });
        if (published) return rule_.succeeded(candidate);
        rule_.failed(WatchClock::now());
    }

    void hold_back(const std::string& problem) {
        warnings_(problem);
        release_problem_ = problem;
    }

    Job& job_;
    WatchWarnings warnings_;
    ChannelUpkeep upkeep_;
    DirectoryScanner scanner_;
    SelectionPublisher publisher_;
    ScanPace pace_;
    ReleaseRule rule_;
    std::string source_problem_;
    std::string release_problem_;
};

}  // namespace

void watch_directory(const std::filesystem::path& path, const PublisherOptions& channel,
                     const PublishOptions& options, const SettleOptions& settle, Job& job) {
    if (!std::filesystem::is_directory(options.create.content))
        throw Error(ExitCode::kUsage, printable(options.create.content.string()), "--watch needs a directory",
                    "pass the directory that contains this file");
    DirectoryWatcher(path, channel, options, settle, job).run();
}

}  // namespace shoal::client
