#pragma once

#include <sys/types.h>

#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include "channel/publication.hpp"
#include "channel/release.hpp"
#include "channel/root.hpp"
#include "client/channels/follow/follow_record.hpp"
#include "client/channels/follow/release_folders.hpp"
#include "client/channels/follow/release_readers.hpp"
#include "client/daemon/api/engine.hpp"

namespace shoal::daemon {

/// The releases of one channel that are on this machine: what is recorded of them, their folders, and the
/// daemon's torrents that serve them.
class KeptReleases {
  public:
    struct Calls {
        std::function<void()> save;  ///< the record, before anybody acts on what is in it
        std::function<void(const std::filesystem::path&)> delete_later;
    };

    /// @param root    the one that is believed at any time; it and `record` outlive this
    KeptReleases(const channel::Root& root, FollowRecord& record, Engine& engine, Calls calls);

    [[nodiscard]] const ReleaseFolders& folders() const { return folders_; }
    /// From now on `current` is placed as the record says.
    void place() { folders_ = ReleaseFolders(record_.folder, record_.placement); }

    /// Creates the channel's directory where it is missing, and adopts the releases in it that are not in the
    /// record. Throws Error as ReleaseFolders::open().
    /// @return whether the record has changed; that is not saved yet
    bool open();
    /// Whether the channel's directory is gone, or is another one than at open(), as after a mount.
    [[nodiscard]] bool was_replaced() const { return opened_ && opened_ != identity(); }
    /// Warns where the channel's directory had releases and has none any more.
    void note_vanishing();
    /// Whether that has happened. It stays true until a directory with releases takes its place.
    [[nodiscard]] bool has_vanished() const { return vanished_; }
    void forget_vanishing() { vanished_ = false; }
    /// Whether `current` holds data that a switch would delete: it is no link, and has a file of its own.
    [[nodiscard]] bool current_holds_data() const;
    /// Writes the marker of its directory: see release_marker.hpp. A failure is only logged.
    void mark(const LocalRelease& release) const;

    /// The one that `current` leads to; null: none that is known.
    [[nodiscard]] const LocalRelease* current() const;
    void switch_to(const LocalRelease& release);
    [[nodiscard]] std::optional<TorrentNumber> torrent_of(const LocalRelease& release) const;
    /// Has somebody written to its files since it was complete, or removed them? So it looks too where we
    /// were killed while it went, and where no torrent watches it.
    [[nodiscard]] bool was_changed(const LocalRelease& release) const;
    /// Compares the stamps of all its files. Returns whether was_changed() must wait for the result of a
    /// check.
    [[nodiscard]] bool awaits_check(const LocalRelease& release);
    /// Returns TorrentView::damage of the current release, until that has been repaired.
    [[nodiscard]] std::string damage() const;
    /// With Placement::kExchange, checks whether `current` differs from the release that it shows.
    [[nodiscard]] bool current_was_changed(const LocalRelease& release);

    /// Chooses the part of each release that the host takes. A release with another part stays as an older
    /// one, so that the new part gets a directory and a switch of its own.
    /// @return whether the record has changed; that is not saved yet
    bool select(std::vector<std::string> files);
    [[nodiscard]] const std::vector<std::string>& files() const { return files_; }
    /// Its entry, a new one where it has none.
    LocalRelease& enter(const channel::SignedRelease& release);
    /// It is to be fetched again into its folder.
    void reopen(const LocalRelease& release);
    using Wanted = std::function<bool(const channel::ReleaseName&)>;
    /// Removes the LocalReleases::spare() releases, except those that may be in use, are being uploaded, or
    /// were current a moment ago.
    /// @return whether any has gone; that is not saved yet
    bool tidy(std::size_t keep, const Wanted& wanted);
    /// Removes as few releases as will free this many bytes, the least useful first, and none if all would
    /// not suffice. Those that a program on this host uses stay. Returns as tidy() does.
    /// @param with_previous  the previous release may go too
    bool free_space(std::uint64_t bytes, bool with_previous, const Wanted& wanted);
    /// Deletes an unfinished download with all its data. That is not saved yet.
    void discard(const LocalRelease& release);
    /// Returns the signed release and the manifest of its torrent, or nothing if one is missing or the root's
    /// keys have not signed it.
    [[nodiscard]] std::optional<channel::Package> own_package(const LocalRelease& release,
                                                              channel::ChunkIndexIs index) const;
    /// Returns the bytes of an intact release's package for a tracker, or an empty string.
    [[nodiscard]] std::string package(const channel::Sha256& digest) const;
    /// Estimates how much of a release this host would download, if it began with the current one. Throws
    /// Error.
    [[nodiscard]] std::uint64_t bytes_to_download(const channel::Package& next) const;
    /// The daemon serves them no more.
    void leave();

  private:
    using Identity = std::optional<std::pair<dev_t, ino_t>>;

    [[nodiscard]] Identity identity() const;
    [[nodiscard]] bool holds_releases() const;
    [[nodiscard]] bool is_marked(const LocalRelease& release) const;
    /// After a mount the recorded names may belong to other directories.
    void forget_what_was_replaced();
    bool adopt();
    [[nodiscard]] bool may_be_needed(const LocalRelease& release) const;
    [[nodiscard]] bool is_in_use(const LocalRelease& release);
    void remove(const LocalRelease& release);
    /// Saves an unfinished download for the next one, so that a host catches up although releases come faster
    /// than it can download a whole one.
    void keep_partial(const LocalRelease& release);
    void drop_partial();

    const channel::Root& root_;
    FollowRecord& record_;
    Engine& engine_;
    Calls calls_;
    ReleaseFolders folders_;
    ReleaseReaders readers_;
    std::vector<std::string> files_;
    std::string repaired_damage_;
    std::int64_t started_at_;
    std::map<std::string, std::int64_t> replaced_at_;  ///< by directory: when it ceased to be current
    Identity opened_;                                  ///< of the channel's directory
    bool vanished_ = false;
    std::int64_t compare_at_ = 0;   ///< the earliest time for the next comparison in current_was_changed()
    bool current_differs_ = false;  ///< the result of the last
};

}  // namespace shoal::daemon
