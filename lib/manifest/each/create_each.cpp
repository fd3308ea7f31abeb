#include "manifest/each/create_each.hpp"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <map>
#include <string>
#include <unordered_map>
#include <utility>
#include <vector>

#include "common/base/time_of_day.hpp"
#include "common/text/units.hpp"
#include "hashing/piece_hasher.hpp"
#include "manifest/each/blob_list.hpp"
#include "manifest/each/blob_maker.hpp"
#include "manifest/each/made_record.hpp"
#include "manifest/each/manifest_folder.hpp"

namespace shoal::each {
namespace {

/// Where one blob keeps all processors busy.
constexpr std::uint64_t kLargeBlob = 256u << 20;

std::int64_t nanoseconds_now() {
    const auto now = time_of_day().time_since_epoch();
    return std::chrono::duration_cast<std::chrono::nanoseconds>(now).count();
}

class Run {
  public:
    Run(const EachOptions& options, const EachReports& reports)
        : options_(options),
          reports_(reports),
          folder_(options.manifests),
          settings_(settings_of(options.create)),
          record_(read_record(folder_.read_record(), settings_)),
          maker_(options_, folder_, [this](const std::string& manifest) { return is_ours(manifest); }) {}

    void run() {
        take_notes();
        BlobList list = find_blobs(options_, nanoseconds_now());
        for (const std::string& warning : list.warnings) reports_.warning(warning);
        progress_.blobs_total = list.blobs.size();
        choose_work(std::move(list.blobs));
        hash_side_by_side();
        for (const Blob& blob : large_) hash_large(blob);
        deliver();
        if (changed_) folder_.write_record(write_record(record_, settings_));
        for (const auto& [text, about] : warnings_)
            reports_.warning((about.blobs == 1 ? about.first : count_of(about.blobs, "manifest")) + ": " +
                             text);
        if (stopped_) {
            throw Error(ExitCode::kInterrupted, "hashing", "interrupted",
                        "the finished manifests are kept; run the command again to continue");
        }
    }

  private:
    /// Whom a warning is about.
    struct About {
        std::string first;
        std::uint64_t blobs = 0;
    };

    /// Called by several threads while nobody changes the record.
    [[nodiscard]] bool is_ours(const std::string& manifest) const {
        constexpr std::size_t kSuffix = sizeof ".torrent" - 1;
        const auto made = ours_.find(manifest.substr(0, manifest.size() - kSuffix));
        return made != ours_.end() && folder_.look(manifest) == made->second;
    }

    /// The manifests that a killed run has given their names are ours. Their content is hashed again.
    void take_notes() {
        for (const std::string& note : folder_.read_notes()) {
            changed_ = true;
            for (auto& [name, made] : read_record(note, settings_)) {
                const auto known = record_.find(name);
                if (known != record_.end() && known->second.manifest == made.manifest) continue;
                if (folder_.look(name + ".torrent") == made.manifest)
                    record_.insert_or_assign(name, std::move(made));
            }
        }
    }

    /// Tells what is unchanged, and leaves the rest in blobs_ and large_.
    void choose_work(std::vector<Blob> blobs) {
        MadeRecord old = std::move(record_);
        record_.clear();
        record_.reserve(blobs.size());
        for (Blob& blob : blobs) {
            const auto made = old.find(blob.name);
            if (made != old.end() && !options_.force && is_current(blob, made->second)) {
                tell(recorded_result(blob.name, made->second, Outcome::kUnchanged));
                record_.insert(old.extract(made));
                continue;
            }
            if (made != old.end()) {
                made->second.stamp.clear();  // until there is a new one
                ours_.emplace(blob.name, made->second.manifest);
                record_.insert(old.extract(made));
            }
            progress_.bytes.bytes_total += blob.size;
            (blob.size < kLargeBlob ? blobs_ : large_).push_back(std::move(blob));
        }
        if (!blobs_.empty() || !large_.empty()) changed_ = true;
        tell_gone(std::move(old));
    }

    [[nodiscard]] bool is_current(const Blob& blob, const Made& made) const {
        return !blob.trouble && !blob.stamp.empty() && blob.stamp == made.stamp &&
               folder_.look(blob.name + ".torrent") == made.manifest;
    }

    [[nodiscard]] BlobResult recorded_result(const std::string& name, const Made& made,
                                             Outcome outcome) const {
        return {name,
                outcome,
                folder_.path_of(name + ".torrent"),
                made.size,
                made.info_hash_v1,
                made.info_hash_v2,
                {},
                {}};
    }

    /// Manifests without content stay, and stay in the record until they are gone too.
    void tell_gone(MadeRecord&& old) {
        for (auto& [name, made] : old) {
            if (!folder_.look(name + ".torrent")) {
                changed_ = true;
                continue;
            }
            reports_.result(recorded_result(name, made, Outcome::kGone));
            record_.emplace(name, std::move(made));
        }
    }

    void tell(const BlobResult& result) {
        ++progress_.blobs_done;
        for (const std::string& text : result.warnings) {
            About& about = warnings_[text];
            if (++about.blobs == 1) about.first = result.name;
        }
        reports_.result(result);
    }

    bool go_on() {
        if (!stopped_ && !reports_.progress(progress_)) stopped_ = true;
        return !stopped_;
    }

    void hash_side_by_side() {
        if (blobs_.empty()) return;
        const unsigned wanted =
            options_.create.threads == 0 ? hashing::default_threads() : options_.create.threads;
        ManifestWorkers workers(blobs_, maker_);
        workers.run(wanted, [&](std::vector<Finished>& finished) {
            for (Finished& blob : finished) add(std::move(blob));
            progress_.bytes.bytes_done = workers.bytes_done();
            return go_on();
        });
    }

    void hash_large(const Blob& blob) {
        if (stopped_) return;
        const std::uint64_t before = progress_.bytes.bytes_done;
        try {
            add(maker_.make(blob, options_.create.threads, [&](const manifest::CreateProgress& done) {
                progress_.bytes.bytes_done = before + std::min(done.bytes_done, blob.size);
                return go_on();
            }));
        } catch (const Error&) {
            // Stopped in the middle: as if it had not begun.
        }
        progress_.bytes.bytes_done = before + blob.size;
    }

    void add(Finished finished) {
        constexpr std::size_t kMost = 4096;  // files without their name yet, and results not yet told
        waiting_.push_back(std::move(finished));
        if (waiting_.size() >= kMost) deliver();
    }

    /// Gives the new manifests their names, then tells of them.
    void deliver() {
        std::vector<Staged> staged;
        MadeRecord coming;
        for (Finished& blob : waiting_) {
            if (!blob.staged) continue;
            const BlobResult& result = blob.result;
            coming.emplace(
                result.name,
                Made{{}, blob.staged->look, result.size, result.info_hash_v1, result.info_hash_v2});
            staged.push_back(std::move(*blob.staged));
        }
        if (!coming.empty()) folder_.write_note(write_record(coming, settings_));
        folder_.deliver(staged);
        auto next = staged.begin();
        for (Finished& blob : waiting_) {
            BlobResult& result = blob.result;
            if (blob.staged) {
                if (next->trouble) {
                    result.outcome = Outcome::kFailed;
                    result.manifest.clear();
                    result.error = next->trouble;
                }
                remember(blob, next->look);
                ++next;
            } else if (result.outcome == Outcome::kUnchanged) {
                remember(blob, folder_.look(result.name + ".torrent").value_or(FileStamp{}));
            }
            tell(result);
        }
        waiting_.clear();
    }

    void remember(const Finished& blob, const FileStamp& manifest) {
        const BlobResult& result = blob.result;
        if (result.outcome == Outcome::kFailed) return;
        record_.insert_or_assign(
            result.name, Made{blob.stamp, manifest, result.size, result.info_hash_v1, result.info_hash_v2});
    }

    const EachOptions& options_;
    const EachReports& reports_;
    ManifestFolder folder_;
    const std::string settings_;
    MadeRecord record_;
    std::unordered_map<std::string, FileStamp>
        ours_;  // manifests of the record whose content is hashed again
    const BlobMaker maker_;
    std::vector<Blob> blobs_;  // to be hashed, a thread each
    std::vector<Blob> large_;  // to be hashed, each by all threads
    std::vector<Finished> waiting_;
    EachProgress progress_;
    std::map<std::string, About> warnings_;
    bool changed_ = false;  // the record
    bool stopped_ = false;
};

}  // namespace

void create_each(EachOptions options, const EachReports& reports) {
    manifest::check_options(options.create);
    options.create.warn_unmatched = false;  // a pattern need not match in every entry
    Run(options, reports).run();
}

}  // namespace shoal::each
