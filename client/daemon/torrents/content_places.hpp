#pragma once

#include <filesystem>
#include <optional>
#include <string>

#include "client/daemon/state/state_store.hpp"
#include "client/daemon/torrents/state_saver.hpp"
#include "client/daemon/torrents/torrent_table.hpp"
#include "client/receive/staging/overlap.hpp"
#include "common/base/error.hpp"
#include "manifest/manifest.hpp"

namespace shoal::daemon {

/// The error for a request that would change a source.
Error source_is_read_only(const Torrent& source);

/// What lies in the places of contents, and whose it is. Of two torrents that name the same place one owns
/// it.
class ContentPlaces {
  public:
    ContentPlaces(TorrentTable& torrents, StateStore& store, StateSaver& saver, const client::Swarm& swarm);

    /// The other torrent whose own content would change with this one's; null: there is none.
    [[nodiscard]] Torrent* other_owner(const Torrent& torrent) const;
    /// Returns the source, possibly this torrent, that a change to this torrent's place would harm, or null.
    [[nodiscard]] const Torrent* source_at(const Torrent& torrent) const;
    /// Throws Error if a published source or a mount point is in its place.
    void require_replaceable(const Torrent& torrent) const;
    /// Of one that is new. Throws Error (kFailed) where another one is on its way to the same path.
    void require_own(const Torrent& torrent) const;
    /// Why this torrent may not touch what lies in its place.
    [[nodiscard]] static Error not_its_own(const Torrent& torrent, const Torrent& owner);
    /// A symbolic link that leads out of the content, or out of its hidden folder.
    [[nodiscard]] std::optional<std::filesystem::path> find_link(const Torrent& torrent) const;

    /// Describes a difference that pieces do not show, such as a size or a mode. Returns
    /// an empty string if there is none.
    [[nodiscard]] std::string difference(const Torrent& torrent, manifest::Match match) const;
    /// Is every file that is wanted verified?
    [[nodiscard]] bool has_all_wanted(const Torrent& torrent) const;
    /// Was some of its files there before, whole, and were others chosen since?
    [[nodiscard]] bool only_lacks_files(const Torrent& torrent, const manifest::Manifest& facts,
                                        const std::vector<bool>& have) const;
    /// Returns the paths of the wanted files that exist at the destination and are not known to be right.
    [[nodiscard]] std::vector<std::string> doubtful_files(const Torrent& torrent) const;
    /// Returns the files and links that other torrents own at the same destination, relative to that.
    [[nodiscard]] client::UpdatePlan::Paths files_of_other_owners(const Torrent& torrent) const;

    /// Corrects the record of a joining torrent by what is on the disk, and sets what the swarm keeps and
    /// checks. Returns whether any content exists.
    bool inspect(Torrent& torrent, const manifest::Manifest& facts, client::TorrentSpec& spec);
    /// Whether the files at the final path have the stamps that they had when they were last verified.
    [[nodiscard]] static bool has_verified_stamps(const Torrent& torrent, const manifest::Manifest& facts);
    /// Whether the content of a source is in this directory, or below it.
    [[nodiscard]] bool has_source_below(const std::filesystem::path& directory) const;
    /// Stores that the ctimes up to now are no sign of a change, after this process has linked releases.
    void accept_own_links();
    /// Starts to watch for changes if the content is complete, in its place and not moving.
    /// @param facts  its manifest, if the caller has parsed it already
    void watch(Torrent& torrent, const manifest::Manifest* facts = nullptr);

  private:
    void start_watch(Torrent& torrent, std::unique_ptr<client::ContentWatch> watch);
    [[nodiscard]] client::ContentPlace place_of(const Torrent& torrent) const;

    TorrentTable& torrents_;
    StateStore& store_;
    StateSaver& saver_;
    const client::Swarm& swarm_;
    std::int64_t accepted_link_ns_ = 0;
};

}  // namespace shoal::daemon
