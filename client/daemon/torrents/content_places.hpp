#pragma once

#include <cstdint>
#include <filesystem>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "client/content/overlap.hpp"
#include "client/daemon/state/state_store.hpp"
#include "client/daemon/torrents/state_saver.hpp"
#include "client/daemon/torrents/torrent_table.hpp"
#include "common/base/error.hpp"
#include "manifest/manifest.hpp"

namespace shoal::daemon {

/// The error for a request that would change a source.
Error source_is_read_only(const Torrent& source);

bool has_every_piece(const client::TorrentSpec& spec);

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
    [[nodiscard]] static std::optional<std::filesystem::path> find_link(const Torrent& torrent,
                                                                        const manifest::Manifest& facts);
    [[nodiscard]] std::optional<std::filesystem::path> find_link(const Torrent& torrent) const;

    /// Describes a difference that pieces do not show, such as a size or a mode, by Torrent::match(). Returns
    /// an empty string if there is none.
    [[nodiscard]] std::string difference(const Torrent& torrent) const;
    /// Is every file that is wanted verified?
    [[nodiscard]] bool has_all_wanted(const Torrent& torrent) const;
    /// Was some of its files there before, whole, and were others chosen since?
    [[nodiscard]] bool only_lacks_files(const Torrent& torrent) const;
    /// Of all that are not in their places, for the swarm.
    [[nodiscard]] static std::map<std::uint32_t, std::string> hidden_paths(const Torrent& torrent,
                                                                           const manifest::Manifest& facts);

    /// Corrects the record of a joining torrent by what is on the disk, and sets what the swarm keeps and
    /// checks. Returns whether any content exists.
    bool inspect(Torrent& torrent, const manifest::Manifest& facts, client::TorrentSpec& spec);
    /// Records that the files which are not whole in their place now belong in the staging directory.
    static void note_placed(Torrent& torrent, const manifest::Manifest& facts,
                            const std::vector<bool>& whole);
    /// Starts to watch for changes if the content is complete, in its place and not moving.
    /// @param facts  its manifest, if the caller has parsed it already
    void watch(Torrent& torrent, const manifest::Manifest* facts = nullptr);

  private:
    void start_watch(Torrent& torrent, const manifest::Manifest& facts);

    // After a kill. Each puts right what the record says of the content.

    /// Was it delivered?
    void find_delivered(Torrent& torrent, const manifest::Manifest& facts, client::TorrentSpec& spec) const;
    /// Which of the files that were chosen later were delivered?
    void find_placed(Torrent& torrent, const manifest::Manifest& facts, client::TorrentSpec& spec) const;
    /// Was it killed between the delivery of its last files and the next save of its pieces? Nothing is
    /// written to what is in its place, so files that have their sizes there came whole.
    [[nodiscard]] bool pieces_are_behind(const Torrent& torrent, const manifest::Manifest& facts,
                                         const std::vector<bool>& have) const;
    [[nodiscard]] client::ContentPlace place_of(const Torrent& torrent) const;

    TorrentTable& torrents_;
    StateStore& store_;
    StateSaver& saver_;
    const client::Swarm& swarm_;
};

}  // namespace shoal::daemon
