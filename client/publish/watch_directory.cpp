#include "client/publish/watch_directory.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cerrno>
#include <exception>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "client/publish/release_seeder.hpp"
#include "client/publish/settled_files.hpp"
#include "common/base/error.hpp"
#include "common/text/printable.hpp"

namespace shoal::client {
namespace {

using WatchClock = SettledFiles::Clock;
using std::chrono::milliseconds;

/// Passes each warning on at most once an hour.
class RareWarnings {
  public:
    explicit RareWarnings(Warn warn) : warn_(std::move(warn)) {}

    void operator()(const std::string& text) {
        const auto now = WatchClock::now();
        if (const auto last = shown_.find(text); last != shown_.end() && now < last->second) return;
        std::erase_if(shown_, [&](const auto& one) { return one.second <= now; });
        shown_[text] = now + std::chrono::hours(1);
        warn_(text);
    }

  private:
    Warn warn_;
    std::map<std::string, WatchClock::time_point> shown_;  ///< with the time from which it is shown again
};

/// Throws unless each file of the snapshot is the version that was selected.
/// @param copies  also compare the sources of files that are not hard links; a later write cannot reach those
void require_selected(const SettledSelection& selection, const ContentSnapshot& snapshot, bool copies) {
    for (const manifest::WalkedFile& file : selection.walk.files) {
        if (!file.symlink.empty()) continue;
        const FileStamp& selected = selection.stamps.files.at(file.path);
        const FileStamp copy = stamp_of(snapshot.content() / file.path).value_or(FileStamp{});
        const bool same =
            copy.inode == selected.inode
                ? copy.size == selected.size && copy.modified_ns == selected.modified_ns
                : !copies || selection.held.contains(file.path) || source_stamp(file.on_disk) == selected;
        if (!same)
            throw Error(ExitCode::kMismatch, printable(file.on_disk), "changed while it was being published");
    }
}

class DirectoryWatcher {
  public:
    DirectoryWatcher(const PublisherOptions& channel, const PublishOptions& options, milliseconds settle,
                     Job& job)
        : channel_(channel),
          options_(options),
          settle_(settle),
          job_(job),
          warnings_(job.warn()),
          warn_(std::ref(warnings_)),
          publisher_(std::make_unique<Publisher>(channel, Signs::kReleases, warn_)),
          create_(release_options(*publisher_, options)),
          record_(publisher_->beside(".hashes")),
          files_(settle, SourceCheck(options.secrets), warn_),
          seeder_(std::in_place, options.seeding, job, warn_) {
        create_.exclude.emplace_back(".shoal-snapshot-*");
    }

    void run() {
        job_.facts.name = manifest::choose_name(create_);
        job_.report.tell(fmt::format("watching {}", printable(create_.content.string())));
        const milliseconds interval = std::clamp(settle_ / 2, milliseconds(100), milliseconds(1000));
        while (!job_.stop.requested()) {
            attempt([this] { scan(); });
            attempt([this] { keep_served(); });
            attempt([this] { keep_head(); });
            // Scans of a large tree take at most a twentieth of a core.
            seeder_->wait(std::max(interval, 20 * scan_time_));
        }
        const std::uint64_t uploaded = seeder_->uploaded();
        seeder_.reset();
        last_snapshot_.reset();
        attempt([this] { record_.save(create_.content); });
        job_.report.stopped(job_.facts, uploaded);
    }

  private:
    /// Returns whether the step succeeded.
    bool attempt(const std::function<void()>& step) {
        try {
            step();
            return true;
        } catch (const Error& failure) {
            if (failure.code() == ExitCode::kUsage) throw;
            if (!job_.stop.requested()) warn_(fmt::format("{} (will retry)", failure.what()));
            new_root_ = new_root_ || failure.code() == ExitCode::kRefused;
        } catch (const std::exception& failure) {
            warn_(fmt::format("{} (will retry)", failure.what()));
        }
        return false;
    }

    /// After a refusal the channel may have a newer root.
    const Publisher& publisher() {
        if (std::exchange(new_root_, false))
            publisher_ = std::make_unique<Publisher>(channel_, Signs::kReleases, warn_);
        return *publisher_;
    }

    void scan() {
        const auto now = WatchClock::now();
        manifest::WalkOptions options = manifest::walk_options(create_);
        options.skip_unsendable = true;
        options.warn_unmatched = false;  // the files may not exist yet
        manifest::Walk walk = manifest::walk_content(create_.content, options);
        if (walk.single_file) throw file_error(printable(create_.content.string()), ENOTDIR);
        for (const std::string& warning : walk.warnings) warn_(warning);
        // No file can have settled earlier, and a release of the others would delete them on the followers.
        if (!publish_at_) publish_at_ = now + settle_;
        const SettledSelection selection = files_.select(std::move(walk), record_, now);
        std::set<std::string> summary = selection.summary();
        scan_time_ = std::chrono::duration_cast<milliseconds>(WatchClock::now() - now);

        // A file that is rewritten quickly goes from one version to the next without a release that lacks it.
        if (!selection.drops_file) drop_at_.reset();
        if (selection.drops_file && !drop_at_) drop_at_ = now + 2 * settle_ + std::chrono::seconds(2);
        if (summary == published_ || now < *publish_at_ || now < drop_at_.value_or(now)) return;
        if (!selection.has_bytes)
            return warn_(printable(create_.content.string()) +
                         " has no settled data: a release cannot be empty, so the channel stays as it is");
        if (attempt([&] { publish_selection(selection); })) {
            published_ = std::move(summary);
            drop_at_.reset();
            backoff_ = {};
        } else {
            published_.reset();  // the trackers may have accepted it
            backoff_ = std::clamp(2 * backoff_, milliseconds(500), milliseconds(15'000));
        }
        publish_at_ = backoff_ == milliseconds() ? now + settle_ : WatchClock::now() + backoff_;
        record_.save(create_.content);
    }

    void publish_selection(const SettledSelection& selection) {
        const Publisher& signer = publisher();
        const std::shared_ptr<ContentSnapshot> snapshot = ContentSnapshot::take_selected(
            create_.content, selection.walk, [&](const manifest::WalkedFile& file) {
                const auto held = selection.held.find(file.path);
                return held != selection.held.end() ? held->second : record_.unchanged_copy(file);
            });
        require_selected(selection, *snapshot, true);
        manifest::CreateOptions create = create_;
        create.content = snapshot->content();
        create.warn_unmatched = false;
        const manifest::CreatedManifest created = record_.hash(create, selection.stamps, job_.on_hashed());
        last_snapshot_ = snapshot;
        for (const std::string& warning : created.warnings) warn_(warning);
        std::string manifest = manifest_to_publish(signer, create, created, job_, manifest_.empty());

        ReleaseContent content(create_.content, snapshot, warn_, [&] { return signer.local_daemon(); });
        content.watch(manifest::parse_manifest(manifest, job_.facts.name));
        require_selected(selection, *snapshot, false);
        const Announced announced = announce_release(signer, options_, manifest, content, job_);
        const auto keep = static_cast<std::size_t>(signer.root().keep);
        manifest_ = manifest;
        seeder_->add(std::move(manifest), snapshot, keep);
        if (announced.said) seeder_->set_items(signer.items_of(*announced.said));
        announced.by_daemon ? content.published(signer.root().name, keep) : seeder_->seed_newest();
        check_head_at_ = std::min(check_head_at_, WatchClock::now() + kRecheck);
    }

    void keep_served() {
        const std::string hash = seeder_->left_to_daemon();
        if (hash.empty() || WatchClock::now() < check_daemon_at_) return;
        check_daemon_at_ = WatchClock::now() + kRecheck;
        if (const auto daemon = publisher_->local_daemon())
            for (const LocalDaemon::Place& place : daemon->places())
                if (place.hash == hash) return;
        warn_("the local daemon no longer serves the release: seeding from this process");
        seeder_->seed_newest();
    }

    void keep_head() {
        if (!publisher_->signs_heads() || WatchClock::now() < check_head_at_) return;
        check_head_at_ = WatchClock::now() + kRecheck;
        const auto current = renew_head(publisher(), options_, manifest_);
        if (current && !current->at_trackers) return;
        if (current) seeder_->set_items(publisher_->items_of(current->said));
        const milliseconds lifetime = std::chrono::seconds(publisher_->root().lifetime);
        check_head_at_ = WatchClock::now() + std::min(lifetime / 8, milliseconds(60'000));
    }

    static constexpr std::chrono::seconds kRecheck{3};

    const PublisherOptions& channel_;
    const PublishOptions& options_;
    milliseconds settle_;
    Job& job_;
    RareWarnings warnings_;
    Warn warn_;
    std::unique_ptr<Publisher> publisher_;
    bool new_root_ = false;
    manifest::CreateOptions create_;
    SourceRecord record_;
    SettledFiles files_;
    std::optional<ReleaseSeeder> seeder_;
    std::shared_ptr<ContentSnapshot> last_snapshot_;  ///< the one in record_, even if it was not published
    std::optional<std::set<std::string>> published_;  ///< the summary of the last release
    std::string manifest_;                            ///< of the last release
    milliseconds scan_time_{};
    milliseconds backoff_{};
    std::optional<WatchClock::time_point> publish_at_;
    std::optional<WatchClock::time_point> drop_at_;
    WatchClock::time_point check_head_at_;
    WatchClock::time_point check_daemon_at_;
};

}  // namespace

void watch_directory(const PublisherOptions& channel, const PublishOptions& options, milliseconds settle,
                     Job& job) {
    if (!std::filesystem::is_directory(options.create.content))
        throw Error(ExitCode::kUsage, printable(options.create.content.string()), "--watch needs a directory",
                    "pass the directory that contains this file");
    DirectoryWatcher(channel, options, settle, job).run();
}

}  // namespace shoal::client
