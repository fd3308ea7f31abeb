#include "client/channels/publish/watch_directory.hpp"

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

#include "client/channels/publish/channel_root.hpp"
#include "client/channels/publish/selection_snapshot.hpp"
#include "client/channels/publish/served_releases.hpp"
#include "client/channels/publish/source_mounts.hpp"
#include "client/channels/tracker_api/watcher_heartbeat.hpp"
#include "common/base/error.hpp"
#include "common/posix/secret_file.hpp"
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

/// Work that is repeated after an interval.
class WatchTimer {
  public:
    /// Starts the next interval if it returns true.
    bool expired(WatchClock::duration interval) {
        const auto now = WatchClock::now();
        if (last_ && now < *last_ + interval) return false;
        last_ = now;
        return true;
    }

  private:
    std::optional<WatchClock::time_point> last_;
};

SeedingOptions without_rechecks(SeedingOptions options) {
    options.max_rechecks = 0;
    return options;
}

class DirectoryWatcher : private SeedListener {
  public:
    DirectoryWatcher(std::filesystem::path path, const PublisherOptions& channel,
                     const PublishOptions& options, const SettleOptions& settle, Job& job)
        : path_(std::move(path)),
          channel_(channel),
          options_(options),
          settle_(settle),
          job_(job),
          warnings_(job.warn()),
          warn_(std::ref(warnings_)),
          publisher_(std::make_unique<Publisher>(channel, Signs::kReleases, warn_)),
          create_(release_options(*publisher_, options)),
          record_(publisher_->beside(".hashes")),
          mounts_(publisher_->beside(".mounts"), warn_),
          files_(settle, SourceCheck(options.secrets), warn_) {
        seeder_.emplace(without_rechecks(options.seeding), static_cast<SeedListener&>(*this));
        releases_.emplace(
            publisher_->root().name, path_, *seeder_, [this] { return publisher_->local_daemon(); }, warn_);
        create_.exclude.emplace_back(".shoal-snapshot-*");
        start_heartbeat();
    }

    void run() {
        job_.facts.name = manifest::choose_name(create_);
        job_.report.tell(fmt::format("watching {}", printable(create_.content.string())));
        const milliseconds interval = std::clamp(settle_.time / 8, milliseconds(25), milliseconds(250));
        while (!job_.stop.requested()) {
            const auto now = WatchClock::now();
            source_problem_ = attempt([&] { scan(now); });
            maintain();
            heartbeat_->set_problem(problem());
            // Scans of a large tree take a twentieth of a core, and up to a quarter while changes are due.
            const auto pause =
                source_problem_.empty() ? std::max(interval, 20 * scan_time_) : milliseconds(1000);
            const auto next = std::min(now + pause, std::max(files_.next_due(now), now + 4 * scan_time_));
            seeder_->run_for(
                std::max(std::chrono::ceil<milliseconds>(next - WatchClock::now()), milliseconds()),
                job_.stop);
        }
        heartbeat_->report_stop();
        const std::uint64_t uploaded = seeder_->status().uploaded;
        seeder_.reset();
        releases_.reset();
        attempt([this] { record_.save(create_.content); });
        job_.report.stopped(job_.facts, uploaded);
    }

  private:
    void on_event(const Event& event) override {
        require_listeners(event, options_.seeding.profile);
        job_.report.listening(event);
    }
    // A write to the source also changes a snapshot of hard links, and the next release carries it.
    void on_changed(const Seed&, const std::string&) override {}
    void on_rechecked(const Seed&, const std::string&) override {}
    void on_failed(const Seed&, const Error& error) override {
        warn_(fmt::format("a release is no longer seeded: {}", error.what()));
    }

    void start_heartbeat() {
        heartbeat_ = std::make_unique<WatcherHeartbeat>(
            publisher_->root(), channel_.fleet,
            channel_.token.empty() ? std::string() : read_secret(channel_.token));
    }

    /// Returns why the step failed, or an empty string.
    std::string attempt(const std::function<void()>& step) {
        try {
            step();
            return {};
        } catch (const std::exception& failure) {
            const auto* error = dynamic_cast<const Error*>(&failure);
            if (error != nullptr && error->code() == ExitCode::kUsage) throw;
            if (!job_.stop.requested()) warn_(fmt::format("{} (will retry)", failure.what()));
            return failure.what();
        }
    }

    [[nodiscard]] const std::string& problem() const {
        if (!source_problem_.empty()) return source_problem_;
        return release_problem_.empty() ? head_problem_ : release_problem_;
    }

    /// Returns null if the channel is empty or no tracker supplies its manifest.
    const manifest::Manifest* last_release() {
        if (last_manifest_.empty())
            if (auto current = publisher_->current()) last_manifest_ = std::move(current->manifest);
        if (last_manifest_.empty()) return nullptr;
        if (!last_release_) last_release_ = manifest::parse_manifest(last_manifest_, "the current release");
        return &*last_release_;
    }

    /// See SettledFiles::observe().
    bool observe(WatchClock::time_point now) {
        if (auto target = canonical_content(path_); target != create_.content) {
            create_.content = std::move(target);
            job_.report.tell(fmt::format("watching {}", printable(create_.content.string())));
        }
        manifest::WalkOptions options = manifest::walk_options(create_);
        options.skip_unsendable = true;
        options.warn_unmatched = false;  // the files may not exist yet
        const manifest::Walk walk = manifest::walk_content(create_.content, options);
        if (walk.single_file) throw file_error(printable(create_.content.string()), ENOTDIR);
        mounts_.require_present(create_.content, [this] { return last_release(); });
        for (const std::string& warning : walk.warnings) warn_(warning);
        walk_is_partial_ = !walk.warnings.empty();
        return files_.observe(create_.content, walk, now);
    }

    void scan(WatchClock::time_point now) {
        if (observe(now)) observe(now);
        const auto selection = files_.select(record_, now);
        std::string summary = selection ? selection->summary() : "";
        // The estimate rises slowly, because a few slow scans only show that the machine is busy.
        const auto took = std::chrono::duration_cast<milliseconds>(WatchClock::now() - now);
        scan_time_ = std::min(took, scan_time_ * 5 / 4 + milliseconds(1));

        if (!selection) {
            if (now > selected_at_ + 10 * settle_.time + std::chrono::minutes(10) && release_problem_.empty())
                hold_back("--settle-all has waited for a long time, now for " +
                          printable(files_.unsettled_path()));
            return;
        }
        selected_at_ = now;
        // A file that is rewritten quickly goes from one version to the next without a release that lacks it.
        if (!selection->drops_file) drop_at_.reset();
        if (selection->drops_file && !drop_at_) drop_at_ = now + 2 * settle_.time + std::chrono::seconds(2);
        if (summary == published_) return release_problem_.clear();
        if (now < retry_at_ || now < drop_at_.value_or(now)) return;
        if (!selection->has_bytes)
            return hold_back(
                printable(create_.content.string()) +
                " has no settled data: a release cannot be empty, so the channel stays as it is");
        published_.reset();  // the trackers may accept a release that fails here
        release_problem_ = attempt([&] {
            if (try_to_publish(*selection)) published_ = std::move(summary);
        });
        if (published_) drop_at_.reset();
        backoff_ =
            published_ ? milliseconds() : std::clamp(4 * backoff_, milliseconds(25), milliseconds(15'000));
        retry_at_ = WatchClock::now() + backoff_;
    }

    void hold_back(const std::string& problem) {
        warn_(problem);
        release_problem_ = problem;
    }

    /// Returns false the first time that a file changes after the scan, which is normal in a busy directory.
    bool try_to_publish(const SettledSelection& selection) {
        try {
            if (walk_is_partial_) require_unreadable_files(selection);
            publish_selection(selection);
            return true;
        } catch (const Error& failure) {
            if (failure.error_number() == ENOSPC || failure.error_number() == EDQUOT)
                releases_->drop_superseded();
            const bool changed = failure.code() == ExitCode::kMismatch || failure.error_number() == ENOENT;
            if (!changed || backoff_ != milliseconds()) throw;
            return false;
        }
    }

    /// The last snapshot supplies the files of a directory that has become unreadable, but it may be gone.
    void require_unreadable_files(const SettledSelection& selection) {
        const manifest::Manifest* release = last_release();
        if (release == nullptr) return;
        for (const manifest::FileEntry& file : release->files)
            if (!file.pad && file.symlink.empty() && !selection.held.contains(file.path) &&
                in_unreadable_directory(create_.content, file.path))
                throw Error(ExitCode::kFileSystem, printable((create_.content / file.path).string()),
                            "its directory cannot be read, and a release without it would delete the "
                            "followers' copies",
                            "allow access, or move the directory away");
    }

    void publish_selection(const SettledSelection& selection) {
        const Publisher& signer = *publisher_;
        std::set<std::string> copied = files_to_copy(create_.content, selection);
        PrepareOptions prepare{create_, warn_, job_.on_hashed(), {}, &record_};
        prepare.snapshot = [&](const manifest::Walk&) {
            auto snapshot = snapshot_selection(create_.content, selection, record_, copied, copied_);
            require_unwritten(selection, *snapshot);
            return snapshot;
        };
        Prepared prepared = prepare_listed(selection.walk, prepare);
        record_changed_ = true;
        copied_ = std::move(copied);
        releases_->prepare(prepared.seed, selection, copied_);
        const bool first = last_hash_.empty();
        ReleaseContent content(create_.content, seed_to_publish(signer, prepare, std::move(prepared), first),
                               warn_, [&] { return signer.local_daemon(); });
        const Seed& seed = content.seed();
        if (first && seed.snapshot->folder().parent_path() == create_.content)
            warn_(printable(create_.content.string()) +
                  " holds its own snapshots, because it is a mount point or its parent is read-only: make "
                  "retention scripts skip .shoal-snapshot-*, or record into a subdirectory and watch that");
        require_unwritten(selection, *seed.snapshot);
        const Announced announced = announce_release(signer, options_, content, job_, last_manifest_);
        last_hash_ = seed.facts.info_hash;
        last_manifest_ = seed.manifest;
        last_release_.reset();
        head_interval_ = std::min<milliseconds>(head_interval_, kRecheck);
        if (announced.said) seeder_->set_items(last_hash_, signer.items_of(*announced.said));
        releases_->publish(seed, announced.by_daemon);
        if (announced.by_daemon) content.leave_with_daemon();
    }

    void maintain() {
        if (snapshot_timer_.expired(milliseconds(500)))
            attempt([this] {
                releases_->maintain(files_.present_data(), static_cast<std::size_t>(publisher_->root().keep),
                                    !problem().empty());
            });
        if (record_changed_ && record_timer_.expired(kRecheck))
            record_changed_ = !attempt([this] { record_.save(create_.content); }).empty();
        if (root_timer_.expired(problem().empty() ? std::chrono::seconds(10) : kRecheck)) {
            attempt([this] { register_again(); });
            attempt([this] { follow_root(); });
        }
        if (publisher_->signs_heads() && head_timer_.expired(head_interval_))
            head_problem_ = attempt([this] { keep_head(); });
    }

    /// For a tracker that has lost its database.
    void register_again() {
        const std::string file = publisher_->beside("").string();
        const channel::Root& root = publisher_->root();
        const auto lacks = [&](const std::string& url) {
            return ChannelTracker(url, channel_.fleet).root(root.name).empty();
        };
        if (channel_.token.empty() || !std::filesystem::exists(file) ||
            std::ranges::none_of(root.trackers, lacks))
            return;
        const auto registered = [this](const std::string& url) {
            warn_("registered the channel again at " + url);
        };
        try {
            register_channel(file, channel_.fleet, read_secret(channel_.token), registered, warn_);
        } catch (const Error& error) {
            // A token that may only publish is no reason to exit: an operator can register the channel.
            throw Error(ExitCode::kFailed, "cannot register the channel again", error.what());
        }
        retry_at_ = {};
        head_interval_ = {};
    }

    void follow_root() {
        if (load_newest_channel(channel_.channel, channel_.fleet, warn_).root.root.version <=
            publisher_->root().version)
            return;
        publisher_ = std::make_unique<Publisher>(channel_, Signs::kReleases, warn_);
        create_.trackers = {publisher_->root().trackers};
        start_heartbeat();
        retry_at_ = {};
    }

    void keep_head() {
        head_interval_ = kRecheck;
        const auto current = renew_head(*publisher_, options_, last_manifest_);
        if (!current) published_.reset();  // the trackers lost a release that was not signed here
        if (current && !current->at_trackers) return;
        if (current && !last_hash_.empty())
            seeder_->set_items(last_hash_, publisher_->items_of(current->said));
        const milliseconds lifetime = std::chrono::seconds(publisher_->root().lifetime);
        head_interval_ = std::min(lifetime / 8, milliseconds(60'000));
    }

    static constexpr std::chrono::seconds kRecheck{3};

    std::filesystem::path path_;
    const PublisherOptions& channel_;
    const PublishOptions& options_;
    SettleOptions settle_;
    Job& job_;
    RareWarnings warnings_;
    Warn warn_;
    std::unique_ptr<Publisher> publisher_;
    manifest::CreateOptions create_;
    SourceRecord record_;
    bool record_changed_ = false;
    std::set<std::string> copied_;  ///< in the record's snapshot; see files_to_copy()
    SourceMounts mounts_;
    SettledFiles files_;
    bool walk_is_partial_ = false;
    std::optional<Seeder> seeder_;
    std::optional<ServedReleases> releases_;
    std::unique_ptr<WatcherHeartbeat> heartbeat_;

    std::optional<std::string> published_;  ///< the summary of the last release
    std::string last_hash_;                 ///< empty until this process has published
    std::string last_manifest_;
    std::optional<manifest::Manifest> last_release_;  ///< parsed on demand
    std::string source_problem_;
    std::string release_problem_;
    std::string head_problem_;

    milliseconds scan_time_{};
    milliseconds backoff_{};
    milliseconds head_interval_{};
    WatchClock::time_point selected_at_ = WatchClock::now();
    WatchClock::time_point retry_at_;
    std::optional<WatchClock::time_point> drop_at_;
    WatchTimer snapshot_timer_;
    WatchTimer record_timer_;
    WatchTimer root_timer_;
    WatchTimer head_timer_;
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
