#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "client/daemon/api/session_view.hpp"
#include "client/daemon/api/torrent_view.hpp"

namespace shoal::daemon {

/// What `torrent-set` changes: only what is set.
struct TorrentChange {
    std::optional<bool> limited_down, limited_up, honors_session_limits;
    std::optional<std::uint64_t> limit_down, limit_up;  ///< bytes a second
    std::optional<int> peer_limit;
    std::optional<GoalSource> ratio_source, idle_source;
    std::optional<double> ratio_limit;
    std::optional<int> idle_minutes;
    std::optional<TorrentPriority> priority;
    std::optional<std::vector<std::string>> labels;
    std::optional<std::vector<std::vector<std::string>>> trackers;  ///< all of them, in tiers
    /// Files by index and whether they are to be downloaded.
    std::vector<std::pair<std::uint32_t, bool>> wanted;
    std::vector<std::pair<std::uint32_t, FilePriority>> priorities;
};

/// What `torrent-add` asks for. Exactly one of `manifest` and `magnet` is set.
struct AddRequest {
    std::string manifest;  ///< the bytes of a .torrent, not yet judged
    std::string magnet;
    /// A source must be complete in `folder`. It replaces a torrent with the same hash, unless that is a
    /// release. Each release is a copy of its own.
    TorrentRole role = TorrentRole::kDownload;
    std::string folder;          ///< absolute; empty: the session's
    std::optional<bool> paused;  ///< without: as the session says
    int peer_limit = 0;          ///< 0: the session's
    TorrentPriority priority = TorrentPriority::kNormal;
    std::vector<std::string> labels;
    std::string reuse;       ///< absolute; an older version of the content, to start from; empty: none
    bool replace = false;    ///< other content of its name; that is where it starts unless `reuse` says other
    bool keep_old = false;   ///< what it replaces stays beside it
    bool hard_links = true;  ///< a release may share unchanged files with an earlier one in this way
    /// Before those whose turn has not come, and whatever space other downloads are still to take.
    bool first = false;
    /// Refused where another torrent is on its way to the same path: only one of them could get there.
    bool own_place = false;
    std::string watched;  ///< the file of the watch folder that asks for it; empty: none
    /// Which of so many files are wanted; throws Error to refuse the torrent. Null: all of them.
    std::function<TorrentChange(std::uint32_t files)> choose;
};

/// What a torrent that the daemon had already has gained by being added again.
struct Merged {
    struct Ignored {
        std::string url;
        std::string why;
    };

    std::vector<std::string> trackers;
    std::vector<std::string> web_seeds;
    bool metadata = false;
    std::vector<Ignored> ignored;  ///< new trackers and web seeds that it may not use

    [[nodiscard]] bool any() const { return metadata || !trackers.empty() || !web_seeds.empty(); }
};

struct AddResult {
    TorrentNumber number = 0;
    bool duplicate = false;  ///< it was there already
    bool same_file = false;  ///< the duplicate came from the same file of the watch folder
    Merged merged{};         ///< only for the role kDownload
};

/// The torrents and the session, as the control protocol sees them. Called from one thread. A torrent that is
/// not there, and what cannot be done, is an Error whose text the user reads. A function for each thing that
/// the protocol can ask for.
class Engine {
  public:
    virtual ~Engine() = default;

    /// In ascending order.
    [[nodiscard]] virtual std::vector<TorrentNumber> torrents() const = 0;
    /// Those that were added, were changed or moved content at that time or later, in ascending order.
    [[nodiscard]] virtual std::vector<TorrentNumber> active_since(std::int64_t time) const = 0;
    /// @param hash  40 hex digits in any letter case, or 64 for v2
    [[nodiscard]] virtual std::optional<TorrentNumber> find(std::string_view hash) const = 0;
    [[nodiscard]] virtual TorrentView view(TorrentNumber torrent) const = 0;
    [[nodiscard]] virtual TorrentDetail detail(TorrentNumber torrent) const = 0;
    [[nodiscard]] virtual std::vector<FileView> files(TorrentNumber torrent) const = 0;
    [[nodiscard]] virtual std::vector<PeerView> peers(TorrentNumber torrent) const = 0;
    [[nodiscard]] virtual std::vector<TrackerView> trackers(TorrentNumber torrent) const = 0;
    /// Looks at every connection, so only for who asks.
    [[nodiscard]] virtual SlowView slow(TorrentNumber torrent) const = 0;
    /// One element a piece.
    [[nodiscard]] virtual std::vector<bool> pieces(TorrentNumber torrent) const = 0;
    /// For each piece, how many connected peers have it; -1 where this machine has it.
    [[nodiscard]] virtual std::vector<int> availability(TorrentNumber torrent) const = 0;
    /// The path of a file with its manifest, which is written for whoever asks; empty where there is none.
    [[nodiscard]] virtual std::string torrent_file(TorrentNumber torrent) const = 0;
    /// Finds the copy of a torrent that is in this directory and is not a source.
    [[nodiscard]] virtual std::optional<TorrentNumber> find_in(std::string_view hash,
                                                               const std::string& folder) const = 0;
    /// Whether a published source is served from this directory or from below it.
    [[nodiscard]] virtual bool has_source_below(const std::string& folder) const = 0;
    /// Removed within the last minute.
    [[nodiscard]] virtual std::vector<TorrentNumber> recently_removed() const = 0;
    /// Of the system clock, seconds since 1970. It is for timestamps and expiry dates, and may jump.
    [[nodiscard]] virtual std::int64_t now() const = 0;
    /// For timeouts: see steady_seconds().
    [[nodiscard]] virtual std::int64_t steady_now() const = 0;

    virtual AddResult add(const AddRequest& request) = 0;
    /// Torrents that `adds` adds, and that wait for their turn to join the swarm, are saved together at its
    /// end.
    /// @return those that could not be saved, and why: they are not there any more
    virtual std::map<TorrentNumber, std::string> add_together(const std::function<void()>& adds) = 0;
    /// @return the existing files that this call has permitted the torrent to replace if they differ
    virtual std::vector<std::string> start(TorrentNumber torrent) = 0;
    virtual void stop(TorrentNumber torrent) = 0;
    virtual void verify(TorrentNumber torrent) = 0;
    virtual void reannounce(TorrentNumber torrent) = 0;
    virtual void remove(TorrentNumber torrent, bool delete_content) = 0;
    /// After remove() with `delete_content`, until a minute after the deletion has ended.
    [[nodiscard]] virtual DeletionView deletion(TorrentNumber removed) const = 0;
    virtual void change(TorrentNumber torrent, const TorrentChange& change) = 0;
    /// @param move  false: the content is there already
    virtual void relocate(TorrentNumber torrent, const std::string& folder, bool move) = 0;
    /// Its complete content was touched, not changed, by who says so: it is not read again for that.
    virtual void content_touched(TorrentNumber torrent) = 0;
    /// Compares the stamps of all its files now, and starts a check if one has changed.
    virtual void compare_stamps(TorrentNumber torrent) = 0;
    /// Waits for the disk where content was delivered since, whose hidden folders wait for it, and removes
    /// them. @return whether there was any
    virtual bool flush_delivered() = 0;
    /// @param path  of a file or folder of the torrent, as FileView shows it
    virtual void rename(TorrentNumber torrent, const std::string& path, const std::string& name) = 0;

    [[nodiscard]] virtual SessionView session() const = 0;
    [[nodiscard]] virtual SessionStats stats() const = 0;
    virtual void change_session(const SessionChange& change) = 0;
    /// Ends the daemon soon after the answer was sent.
    virtual void close() = 0;
};

}  // namespace shoal::daemon
