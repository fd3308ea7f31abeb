#include "client/commands/share_each.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <cstddef>
#include <deque>
#include <memory>
#include <optional>
#include <unordered_map>
#include <utility>

#include "client/commands/report.hpp"
#include "client/commands/seeding.hpp"
#include "client/commands/served_content.hpp"
#include "client/commands/session_events.hpp"
#include "client/content/existing_content.hpp"
#include "client/content/source_check.hpp"
#include "client/download/tracker_health.hpp"
#include "client/swarm/swarm.hpp"
#include "common/base/error.hpp"
#include "common/base/rate_meter.hpp"
#include "common/posix/file_io.hpp"
#include "common/posix/open_files.hpp"
#include "common/posix/stop_signal.hpp"
#include "common/text/units.hpp"
#include "manifest/each/create_each.hpp"
#include "manifest/manifest.hpp"

namespace shoal::client {
namespace {

namespace fs = std::filesystem;
using namespace std::chrono_literals;
using Clock = std::chrono::steady_clock;

/// One of them.
struct Share {
    ContentFacts facts;
    SeedingOptions seeding;
    std::optional<ServedContent> content;  ///< nothing: it failed, and is not served any more
    std::uint64_t uploaded = 0;
    int peers = 0;
    int seeds = 0;
};

class Shares {
  public:
    Shares(const ShareOptions& options, Report& report, const StopSignal& stop)
        : options_(options),
          report_(report),
          stop_(stop),
          folder_(fs::canonical(options.content)),
          manifests_(fs::absolute(options.torrent.value_or(folder_.filename().string() + ".torrents"))) {
        all_.name = folder_.filename().string();
    }

    void make_manifests() {
        each::EachOptions wanted;
        wanted.create = manifest_options(options_);
        wanted.create.content = folder_;
        wanted.manifests = manifests_;
        wanted.force = options_.force;
        const SourceCheck check({options_.common.private_key});
        wanted.inspect = [&](const manifest::Walk& walk) {
            check.run(walk, [this](const std::string& warning) { report_.warning(all_, warning); });
        };
        each::create_each(wanted, {[this](const each::BlobResult& result) { take(result); },
                                   [this](const each::EachProgress& progress) {
                                       report_.checking(all_, progress.bytes.bytes_done,
                                                        progress.bytes.bytes_total);
                                       return !stop_.requested();
                                   },
                                   [this](const std::string& warning) { report_.warning(all_, warning); }});
        if (found_ == 0) throw Error(ExitCode::kFileSystem, folder_.string(), "holds nothing to share");
        report_.shared_folder(manifests_, shares_.size());
    }

    void serve() {
        if (shares_.empty()) return;
        const std::unique_ptr<Swarm> session = open_swarm(session_profile(options_.common, true));
        Swarm& swarm = *session;
        SessionEvents session_events(report_, !options_.common.profile.listen.empty(), true);
        for (Share& share : shares_) begin(swarm, share);
        const auto started = Clock::now();
        auto next_look = started + 1s;
        while (!stop_.requested() && !serving_.empty()) {
            for (const Event& event : swarm.wait(200ms, stop_.file_descriptor())) {
                session_events.handle(event);
                handle(swarm, event);
            }
            const auto now = Clock::now();
            if (options_.seed_for && now - started >= *options_.seed_for) break;
            if (now < next_look) continue;
            next_look = now + 1s;
            swarm.request_activity();
            look_at_some(swarm);
            show_sum(now);
            // All of them have the same trackers: one warning is enough.
            if (const auto warning = trackers_.warning(now)) report_.warning(all_, *warning);
        }
        report_.stopped(all_, uploaded_);
    }

    void judge() const {
        if (failures_ == 0) return;
        throw Error(first_failure_, fmt::format("{} of {}", failures_, count_of(found_, "torrent")),
                    "could not be shared", "see above");
    }

  private:
    void take(const each::BlobResult& result) {
        ContentFacts named;
        named.name = result.name;
        if (result.outcome == each::Outcome::kGone) return;
        ++found_;
        if (result.error) return fail(named, *result.error);
        Share& share = shares_.emplace_back();
        share.facts = named;
        try {
            share.seeding.manifest = read_file(result.manifest, manifest::kMaxManifestBytes);
            share.seeding.content = folder_ / result.name;
            const auto manifest = manifest::parse_manifest(share.seeding.manifest, result.manifest);
            share.facts = facts_of(manifest);
            share.content.emplace(report_, share.facts, share.seeding, stop_, manifest);
            report_.shared_one(share.facts, result.manifest, manifest::magnet_link(manifest));
        } catch (const Error& error) {
            fail(share.facts, error);
            shares_.pop_back();
        }
    }

    void begin(Swarm& swarm, Share& share) {
        try {
            const TorrentId torrent =
                swarm.add(complete_content(options_.common, share.seeding, share.facts.pieces));
            serving_[torrent] = &share;
            order_.push_back(torrent);
        } catch (const Error& error) {
            share.content.reset();
            fail(share.facts, error);
        }
    }

    void handle(Swarm& swarm, const Event& event) {
        if (const auto* tracker = std::get_if<TrackerFailed>(&event)) {
            trackers_.failed(fmt::format("{}: {}", tracker->url, tracker->why), Clock::now());
        } else if (std::holds_alternative<TrackerAnswered>(event)) {
            trackers_.answered();
        } else if (const auto* failure = std::get_if<TorrentFailed>(&event)) {
            guarded(swarm, failure->torrent, [&](Share& share) { share.content->failed(swarm, *failure); });
        } else if (const auto* changed = std::get_if<ActivityChanged>(&event)) {
            for (const TorrentActivity& activity : changed->torrents) note(activity);
        }
    }

    void note(const TorrentActivity& activity) {
        const auto found = serving_.find(activity.torrent);
        if (found == serving_.end()) return;
        Share& share = *found->second;
        uploaded_ += activity.uploaded - std::exchange(share.uploaded, activity.uploaded);
        share.peers = activity.peers;
        share.seeds = activity.seeds;
    }

    /// One report for all: one for each of thousands would bury the errors.
    void show_sum(Clock::time_point now) {
        up_.add(now, uploaded_);
        DownloadProgress sum;
        sum.done = true;
        sum.rate_up = up_.rate();
        TorrentStatus& status = sum.status;
        for (const auto& [torrent, share] : serving_) {
            status.pieces += share->facts.pieces;
            status.bytes += share->facts.bytes;
            status.peers += share->peers;
            status.seeds += share->seeds;
        }
        status.pieces_have = status.pieces;
        status.bytes_have = status.bytes;
        status.uploaded = uploaded_;
        status.leechers = std::max(0, status.peers - status.seeds);
        report_.seeding_all(all_, sum, serving_.size());
    }

    void look_at_some(Swarm& swarm) {
        constexpr std::size_t kTorrentsARound = 500;
        for (std::size_t looks = std::min(kTorrentsARound, order_.size()); looks > 0; --looks) {
            const TorrentId torrent = order_[next_++ % order_.size()];
            guarded(swarm, torrent, [&](Share& share) { share.content->look(swarm, torrent); });
        }
    }

    /// What `step` throws ends this one alone.
    template <typename Step>
    void guarded(Swarm& swarm, TorrentId torrent, const Step& step) {
        const auto found = serving_.find(torrent);
        if (found == serving_.end()) return;
        Share& share = *found->second;
        try {
            step(share);
        } catch (const Error& error) {
            swarm.remove(torrent);
            serving_.erase(found);
            share.content.reset();
            fail(share.facts, error);
        }
    }

    /// Says it at once: the command's end may be days away.
    void fail(const ContentFacts& share, const Error& error) {
        report_.failed(share, error);
        report_.also_failed(error);
        if (failures_++ == 0) first_failure_ = error.code();
    }

    const ShareOptions& options_;
    Report& report_;
    const StopSignal& stop_;
    const fs::path folder_;
    const fs::path manifests_;
    ContentFacts all_;
    std::deque<Share> shares_;  // nodes stay where they are: their contents refer to them
    std::unordered_map<TorrentId, Share*> serving_;
    std::vector<TorrentId> order_;
    std::size_t next_ = 0;
    TrackerHealth trackers_;
    std::uint64_t uploaded_ = 0;
    RateMeter up_;
    std::size_t found_ = 0;  // files and folders, the bad ones too
    std::size_t failures_ = 0;
    ExitCode first_failure_ = ExitCode::kFailed;
};

}  // namespace

void run_share_each(const ShareOptions& options) {
    allow_many_open_files(kManyOpenFiles);
    const StopSignal stop;
    Report report(options.common.json, options.common.quiet, 2);
    try {
        if (!is_there(options.content)) throw file_error(options.content.string(), ENOENT);
        Shares shares(options, report, stop);
        shares.make_manifests();
        shares.serve();
        shares.judge();
    } catch (const Error& error) {
        report.failed({}, error);
        throw;
    }
}

}  // namespace shoal::client
