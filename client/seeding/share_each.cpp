#include "client/seeding/share_each.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <deque>
#include <memory>
#include <unordered_map>
#include <utility>

#include "client/content/source_check.hpp"
#include "common/base/rate_meter.hpp"
#include "common/posix/file_io.hpp"
#include "common/text/units.hpp"
#include "manifest/each/create_each.hpp"

namespace shoal::client {
namespace {

namespace fs = std::filesystem;

struct Share {
    ServedContent content;
    std::uint64_t uploaded = 0;
    int peers = 0;
    int seeds = 0;
};

class Shares {
  public:
    Shares(fs::path folder, Report& report, const StopSignal& stop)
        : folder_(std::move(folder)), all_{report, stop} {
        all_.facts.name = folder_.filename().string();
    }

    void make_manifests(const ShareOptions& options) {
        each::EachOptions wanted;
        wanted.create = options.create;
        wanted.create.content = folder_;
        wanted.manifests = fs::absolute(options.torrent.value_or(all_.facts.name + ".torrents"));
        wanted.force = options.force;
        const SourceCheck check(options.secrets);
        wanted.inspect = [&](const manifest::Walk& walk) { check.run(walk, all_.warn()); };
        each::create_each(
            wanted, {[this](const each::BlobResult& result) { take(result); },
                     [this](const each::EachProgress& progress) { return all_.on_hashed()(progress.bytes); },
                     all_.warn()});
        if (found_ == 0) throw Error(ExitCode::kFileSystem, folder_.string(), "contains nothing to share");
        all_.report.shared_folder(wanted.manifests, shares_.size());
    }

    void serve(SeedingOptions options) {
        if (shares_.empty()) return;
        const std::unique_ptr<Swarm> session = open_swarm(options.profile);
        Swarm& swarm = *session;
        for (Share& share : shares_) begin(swarm, share, options.peers);
        options.enough = [this, enough = std::move(options.enough)] {
            return serving_.empty() || (enough && enough());
        };
        const auto on_event = [&](const Event& event) { handle(swarm, event); };
        run_seeding(swarm, options, all_, on_event, [&] {
            swarm.request_activity();
            look_at_some(swarm);
            show_sum();
        });
        all_.report.stopped(all_.facts, uploaded_);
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
        try {
            Seed seed{read_file(result.manifest, manifest::kMaxManifestBytes), folder_ / result.name};
            const auto manifest = manifest::parse_manifest(seed.manifest, result.manifest);
            named = facts_of(manifest);
            shares_.push_back({ServedContent(all_, std::move(seed), manifest)});
            all_.report.shared_one(named, result.manifest, manifest::magnet_link(manifest));
        } catch (const Error& error) {
            fail(named, error);
        }
    }

    void begin(Swarm& swarm, Share& share, const std::vector<std::string>& peers) {
        try {
            const TorrentId torrent = share.content.add_to(swarm, peers);
            serving_[torrent] = &share;
            order_.push_back(torrent);
        } catch (const Error& error) {
            fail(share.content.facts(), error);
        }
    }

    void handle(Swarm& swarm, const Event& event) {
        if (const auto* failure = std::get_if<TorrentFailed>(&event)) {
            guarded(swarm, failure->torrent, [&](Share& share) { share.content.failed(swarm, *failure); });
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
    void show_sum() {
        up_.add(std::chrono::steady_clock::now(), uploaded_);
        DownloadProgress sum;
        sum.done = true;
        sum.rate_up = up_.rate();
        TorrentStatus& status = sum.status;
        for (const auto& [torrent, share] : serving_) {
            status.pieces += share->content.facts().pieces;
            status.bytes += share->content.facts().bytes;
            status.peers += share->peers;
            status.seeds += share->seeds;
        }
        status.pieces_have = status.pieces;
        status.bytes_have = status.bytes;
        status.uploaded = uploaded_;
        status.leechers = std::max(0, status.peers - status.seeds);
        all_.report.seeding_all(all_.facts, sum, serving_.size());
    }

    void look_at_some(Swarm& swarm) {
        constexpr std::size_t kTorrentsARound = 500;
        for (std::size_t looks = std::min(kTorrentsARound, order_.size()); looks > 0; --looks) {
            const TorrentId torrent = order_[next_++ % order_.size()];
            guarded(swarm, torrent, [&](Share& share) { share.content.look(swarm, torrent); });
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
            fail(share.content.facts(), error);
        }
    }

    /// Says it at once: the command's end may be days away.
    void fail(const ContentFacts& share, const Error& error) {
        all_.report.failed(share, error);
        all_.report.also_failed(error);
        if (failures_++ == 0) first_failure_ = error.code();
    }

    const fs::path folder_;
    Job all_;
    std::deque<Share> shares_;
    std::unordered_map<TorrentId, Share*> serving_;
    std::vector<TorrentId> order_;
    std::size_t next_ = 0;
    std::uint64_t uploaded_ = 0;
    RateMeter up_;
    std::size_t found_ = 0;  // files and folders, the bad ones too
    std::size_t failures_ = 0;
    ExitCode first_failure_ = ExitCode::kFailed;
};

}  // namespace

void share_each(const ShareOptions& share, const SeedingOptions& seeding, Report& report,
                const StopSignal& stop) {
    Shares shares(canonical_content(share.create.content), report, stop);
    shares.make_manifests(share);
    shares.serve(seeding);
    shares.judge();
}

}  // namespace shoal::client
