#pragma once

#include <algorithm>
#include <filesystem>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "client/receive/destination_record.hpp"
#include "client/receive/exact_delivery.hpp"
#include "client/receive/reuse/reuse.hpp"
#include "manifest/tree.hpp"

namespace shoal::client {

/// The files of one torrent on this host. It inspects what is at the final path, stages a download beside it,
/// starts that from an older version, and delivers it. Nothing is ever downloaded to
/// the final path. The manifest is a parameter because a daemon does not keep thousands of them in memory.
/// The functions throw Error, and are called from one thread.
class Destination {
  public:
    using Manifest = manifest::Manifest;

    /// Both arguments outlive this object.
    /// @param method  null: an ExactDelivery
    explicit Destination(DestinationRecord& record, DeliveryMethod* method = nullptr)
        : record_(record), exact_(record), method_(method != nullptr ? *method : exact_) {}
    Destination(const Destination&) = delete;
    Destination& operator=(const Destination&) = delete;

    [[nodiscard]] const DestinationRecord& record() const { return record_; }
    [[nodiscard]] std::filesystem::path path() const { return method_.path(); }
    /// The staged content while there is any, and otherwise path().
    [[nodiscard]] std::filesystem::path content_path() const;
    /// Returns the manifest with only the wanted files. A push wants those that it stages.
    [[nodiscard]] Manifest wanted(const Manifest& manifest) const { return method_.wanted(manifest); }

    /// The session reads the unchanged files of a push at the final path, and the others at staged_paths().
    [[nodiscard]] bool reads_in_place() const;
    [[nodiscard]] const std::vector<bool>& pieces_in_place() const { return method_.pieces_in_place(); }

    // Changes of state, which touch no file.

    /// Stages new content. Existing or `read_only` content is checked at the final path.
    void choose(bool read_only);
    /// The same after the content was lost or the record's folder has changed.
    void start_over(bool read_only);
    /// Stages a new version. If it may replace existing content, it also reuses that.
    void stage();
    void allow_replacing() { record_.permission_ = Permission::kReplace; }
    /// Permits replacing only the files that a torrent lists, unless more is permitted already.
    void allow_repair() { record_.permission_ = std::max(record_.permission_, Permission::kRepair); }
    /// Forbids writes to the final path until its content has been checked.
    void distrust() { record_.state_ = State::kUnverified; }
    /// Ends that. If the content is `complete`, nothing remains to be replaced or reused.
    void accept(bool complete);
    void displace() { record_.state_ = State::kDisplaced; }
    /// Stages the files that are missing at the final path or are not `whole`. Returns whether there are any
    /// new ones.
    bool stage_missing_files(const Manifest& manifest, const std::vector<bool>& whole);

    // Inspection.

    /// Hashes the wanted files at the final path, and accepts them if all are right.
    /// @return how the existing files differ, or an empty string
    std::string verify(const Manifest& manifest, const DeliveryMethod::Inspection& inspection);
    /// Puts content that verify() has accepted on stable storage.
    void flush_in_place() const { method_.flush_in_place(); }
    /// Describes a difference that pieces do not show, such as a size or a mode, or returns an empty string.
    [[nodiscard]] std::string compare_tree(const Manifest& manifest, manifest::Match match) const;
    /// The same for the sizes of the files that were selected after a delivery.
    [[nodiscard]] std::string compare_awaited(const Manifest& manifest) const;
    /// Finds a symbolic link through which a file of the torrent would be written.
    [[nodiscard]] std::optional<std::filesystem::path> find_link(const Manifest& manifest) const;
    /// Finds an existing path that the delivery needs and may not replace.
    [[nodiscard]] std::optional<std::filesystem::path> find_obstacle(const Manifest& manifest) const;
    /// Throws if a mount point prevents the delivery, or the replacement of `everything` at the final path.
    void require_replaceable(bool everything) const;

    // Staging.

    /// A new object for the staging directory, which holds no lock.
    [[nodiscard]] StagingFolder staging_layout() const { return {record_.folder, record_.hash}; }
    /// The object that holds the lock. It is created on first use.
    StagingFolder& staging();
    [[nodiscard]] bool has_staging() const { return staging_ != nullptr; }
    /// Whether the staging directory that was opened is still there.
    [[nodiscard]] bool holds_staging() const { return has_staging() && staging_->is_intact(); }
    std::unique_ptr<StagingFolder> exchange_staging(std::unique_ptr<StagingFolder> other = nullptr) {
        return std::exchange(staging_, std::move(other));
    }
    /// Opens the staging directory, and checks that its file system can hold this content.
    void prepare(const Manifest& manifest);
    /// Stages all files again, after one that was left at the final path or shared with it has changed.
    void stage_everything(const DeliveryMethod::Inspection& inspection);
    /// Deletes what the staged content has besides the wanted files.
    void prune(const Manifest& manifest) const { prune_staged(wanted(manifest), content_path()); }
    /// The bytes that the wanted files will still take on their file system.
    [[nodiscard]] std::uint64_t missing_space(const Manifest& manifest) const;
    /// TorrentSpec::paths for the staged files, if the others are at the final path.
    [[nodiscard]] std::map<std::uint32_t, std::string> staged_paths(const Manifest& manifest) const;

    // Reuse.

    /// Whether the staged tree gets hard links to the files at the final path that are right already, so that
    /// only the others need space.
    [[nodiscard]] bool shares_files() const;
    /// Returns a job for any thread that runs reuse_older_version() with the record's older version.
    [[nodiscard]] ReuseJob reuse_job(std::string manifest_bytes, const Manifest& manifest,
                                     OlderVersion older = {}) const;
    /// Takes the job's result. The delivery checks that these hard links have not changed.
    void set_linked(std::vector<StampedFile> linked) { linked_ = std::move(linked); }
    [[nodiscard]] const std::vector<StampedFile>& linked() const { return linked_; }
    [[nodiscard]] bool has_linked() const { return !linked_.empty(); }

    // Delivery.

    /// Returns the paths at which the delivery may delete a file of at least `min_bytes`.
    [[nodiscard]] std::vector<std::filesystem::path> replaced_files(const Manifest& manifest,
                                                                    std::uint64_t min_bytes) const;
    /// Completes the staged tree and moves it, or its incoming files, to the final path.
    /// @return false if stage_everything() must come first
    bool deliver(const Manifest& manifest, DeliveryOptions options);
    /// Completes a deliver() that failed or was not committed. Returns false if there is none.
    bool resume_delivery(const Manifest& manifest);
    /// Records the delivery. The session reaches the files through the staging directory until that is
    /// removed.
    void commit();
    /// The same for the delivery of a process that has crashed.
    /// @param files  see StagingFolder::noted_files()
    void commit_recovered(const Manifest& manifest, const std::vector<std::string>& files);

  private:
    using Permission = DestinationRecord::Permission;
    using State = DestinationRecord::State;

    /// @param files  that a delivery moved one by one
    void note_delivered(const Manifest& manifest, const std::vector<std::string>& files);
    void set_placed(std::vector<bool> placed);

    DestinationRecord& record_;
    ExactDelivery exact_;
    DeliveryMethod& method_;
    std::unique_ptr<StagingFolder> staging_;
    std::vector<StampedFile> linked_;
    bool stages_everything_ = false;  ///< until the next delivery
    std::vector<bool> delivered_;     ///< the placed files after commit(); empty: all
};

}  // namespace shoal::client
