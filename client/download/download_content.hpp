#pragma once

#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "client/content/chunk_reuse.hpp"
#include "client/content/content_watch.hpp"
#include "client/content/file_selection.hpp"
#include "client/content/resume_record.hpp"
#include "client/content/staging_folder.hpp"
#include "client/download/download_types.hpp"
#include "client/download/progress_marker.hpp"
#include "client/swarm/events.hpp"
#include "client/swarm/torrent_spec.hpp"
#include "manifest/manifest.hpp"
#include "manifest/tree.hpp"

namespace shoal::client {

/// The content of one `get` on this machine: what is at its place already, the hidden folder beside it in
/// which the rest arrives, and the delivery. It knows nothing of the swarm. Its functions throw Error.
class DownloadContent {
  public:
    /// @param label    names the torrent in messages
    /// @param options  outlives this, as the listener does
    DownloadContent(std::string label, const DownloadOptions& options, DownloadListener& listener);

    /// Of a magnet link: the manifest that an earlier run got from peers. Whoever uses it checks it again.
    std::optional<std::string> saved_manifest(const std::string& info_hash);
    /// Returns false if another process is downloading the same torrent into the same directory.
    bool try_lock();
    /// Makes the hidden folder. @return the folder to give to the session
    std::filesystem::path open();

    /// Before anything below.
    /// @param places  the files that the magnet link chose; empty: all
    void know(std::string manifest_bytes, const std::vector<Magnet::FileRange>& places);
    [[nodiscard]] const manifest::Manifest& manifest() const { return manifest_; }
    [[nodiscard]] const std::string& manifest_bytes() const { return manifest_bytes_; }
    /// What is still to be downloaded: not what an earlier `get` of other files has put into place.
    [[nodiscard]] const FileSelection& selection() const { return selection_; }
    [[nodiscard]] std::uint64_t asked_bytes() const { return asked_bytes_; }
    /// Where it is in the end.
    [[nodiscard]] std::filesystem::path place() const;

    enum class Found {
        kComplete,  ///< all that was asked for is at its place, and is right
        kMissing,   ///< this process is to download it
        kBusy,      ///< another process is working on it: call again later
    };
    /// Throws where other content has the name, unless it is to be replaced.
    Found find();
    /// The holder of the lock reports its progress to the processes that wait for it.
    void report_progress() const { marker_->touch(); }
    /// Returns whether the holder of the lock has made progress since the previous call.
    bool holder_made_progress() { return marker_->was_touched(); }
    /// Takes over what an earlier run has left, or what an older version has.
    /// @return where to go on, without its manifest
    TorrentSpec prepare();
    /// The same from verified pieces alone, after a piece with blocks of an older version was damaged.
    TorrentSpec prepare_without_blocks();
    [[nodiscard]] bool took_blocks_of(std::uint32_t piece) const { return blocks_.contains(piece); }
    void add_piece_layers(const manifest::PieceLayers& layers);
    /// For the next run.
    /// @param at_rest  nothing is written to the files any more
    void save(const ResumeDataReady& data, bool at_rest);

    void deliver();
    /// Bytes that it will still take on its file system.
    [[nodiscard]] std::uint64_t missing_space() const;
    /// From now on changed() tells what is not as it is now.
    void watch();
    /// What was seen of a change, which may be harmless; empty: nothing.
    std::string changed();
    /// Throws where it is not the content any more.
    /// @param seen  as changed() says it
    void require_unchanged(const std::string& seen);
    /// Deletes the hidden folder, unless the next run can go on with what is in it.
    void close();

  private:
    void name_staging(const std::string& info_hash);
    /// While another process holds the lock. It keeps the lock for as long as it seeds.
    bool was_delivered_by_holder();
    /// Is all that was asked for at its place, and right? Throws as find().
    bool is_in_place();
    [[nodiscard]] bool wants_some_files() const;
    bool has_all_in_place();
    /// Files of an earlier download into the same folder: what is there and right need not come again.
    bool has_files_in_place();
    [[nodiscard]] std::string difference_in_place(const manifest::Manifest& wanted,
                                                  manifest::Match match) const;
    void refuse_other_content(const std::string& differs) const;
    void require_space() const;
    void drop_unwanted_files() const;
    void take_over(TorrentSpec& spec);
    void start_from_older(const manifest::Manifest& chosen, const std::optional<ResumeRecord>& record);
    [[nodiscard]] std::filesystem::path staged() const { return staging_->content(manifest_.name); }
    [[nodiscard]] manifest::CreateProgressFunction checking() const;

    std::string label_;
    const DownloadOptions& options_;
    DownloadListener& listener_;
    std::filesystem::path older_;  ///< the version to start from; empty: none
    std::optional<StagingFolder> staging_;
    std::optional<ProgressMarker> marker_;
    bool locked_ = false;
    bool contended_ = false;        ///< another process had the lock
    int polls_since_delivery_ = 0;  ///< by that process
    std::string manifest_bytes_;
    manifest::Manifest manifest_;
    FileSelection selection_;
    std::uint64_t asked_bytes_ = 0;
    HeldBlocks blocks_;       ///< of an older version
    bool delivered_ = false;  ///< by this run
    bool leftover_ = false;   ///< what is hidden: nobody needs it
    std::optional<ContentWatch> watch_;
};

}  // namespace shoal::client
