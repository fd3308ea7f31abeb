#pragma once

#include <chrono>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <unordered_set>
#include <vector>

#include "client/daemon/api/session_view.hpp"
#include "client/daemon/api/torrent_view.hpp"
#include "client/receive/destination_record.hpp"
#include "common/posix/file_lock.hpp"

namespace shoal::daemon {

/// The largest number that a torrent may get: exact in the JSON of every client.
inline constexpr TorrentNumber kMaxTorrentNumber = TorrentNumber{1} << 53;

/// What survives of a torrent when the daemon ends, however it ends.
struct TorrentRecord : TorrentProperties, client::DestinationRecord {
    std::string magnet;         ///< where the manifest is not there yet
    std::string made_folder;    ///< the topmost folder that was made for it; empty: it was there
    std::string moving_to;      ///< the folder that the content is on its way to; empty: it stays
    bool role_missing = false;  ///< the record is from a version that stored no role
    bool started = true;
    bool removing = false;   ///< it is no torrent any more: its content is being deleted
    std::string watched;     ///< the file of the watch folder that it came from; empty: none
    bool first = false;      ///< see AddRequest::first
    bool hard_links = true;  ///< see AddRequest::hard_links
    bool hook_owed = false;  ///< it is done, and the hook that is to hear of that has not ended yet
    std::vector<std::vector<std::string>> trackers;  ///< edited ones; empty: the manifest's
    std::uint64_t content_mark = 0;  ///< of complete content in its place, see ContentWatch; 0: none
    std::int64_t content_ctime = 0;  ///< in nanoseconds; a later one shows a change. 0: unknown
    std::vector<bool> have;          ///< one element a piece
    std::string swarm_state;         ///< opaque, of the session
    std::string staged_files;        ///< an encoded ResumeRecord that goes with `have`; may be empty
};

/// The session's settings that the control port changed, and its totals.
struct SessionRecord {
    SessionChange changes;
    SessionTotals totals;
    TorrentNumber next_number = 1;
    /// Of the machine, see EngineOptions; empty: the daemon ended well.
    std::string boot;
    std::int64_t alive_at = 0;  ///< when this was saved; seconds since 1970
};

/// The state folder: `state.db` (SQLite) with a record and a manifest for each torrent, and the session's
/// record.
///
/// What a function has written survives the end of the process, however that comes; only save_soon() waits
/// for company. It survives the end of the machine once flush() has returned: a daemon that changes thousands
/// of torrents waits for the disk once and not for each. A record that cannot be read, or holds what can't
/// be, is set aside as torrents/NUMBER.json.damaged and logged: it costs its torrent, never the daemon. Files
/// of versions that had one for each torrent are taken in when the store is opened. Throws Error
/// (kFileSystem).
class StateStore {
  public:
    /// Creates the folder and locks it. A second daemon on it is an Error (kFailed).
    /// @param patience  how long to wait for one that is ending, say because it was killed
    /// @param prepare   is called with the lock, before anything is opened
    explicit StateStore(std::filesystem::path folder, std::chrono::milliseconds patience = {},
                        const std::function<void()>& prepare = {});
    StateStore(const StateStore&) = delete;
    StateStore& operator=(const StateStore&) = delete;
    ~StateStore();

    /// In ascending order.
    [[nodiscard]] std::vector<TorrentNumber> torrents() const;
    /// Deletes manifests without a record: of a torrent that was added, and nobody told so, when the daemon
    /// was killed.
    void remove_orphans();
    /// Nothing where there is none, or where it was set aside.
    [[nodiscard]] std::optional<TorrentRecord> load(TorrentNumber torrent);
    /// Empty where there is none, or where it was set aside.
    [[nodiscard]] SessionRecord load_session();

    void save(const TorrentRecord& record);
    void save(const SessionRecord& record);
    /// Both or neither.
    void save(const TorrentRecord& record, const std::string& manifest);
    /// Thousands of small torrents that end together share a transaction: this one is written with whatever
    /// is saved next, or by write_gathered(). Only the last record of a torrent is, and never over one that
    /// was saved after it.
    /// @param keep_swarm_state  `have` and `swarm_state` stay as they are saved by then
    void save_soon(TorrentRecord record, bool keep_swarm_state = false);
    /// Of a torrent that is new.
    void save_soon(TorrentRecord record, std::string manifest);
    /// What cannot be written stays gathered.
    void write_gathered();
    void save_manifest(TorrentNumber torrent, const std::string& bytes);
    /// Nothing where the metadata has not come yet.
    [[nodiscard]] std::optional<std::string> manifest(TorrentNumber torrent) const;
    /// The same from any thread, for as long as the store is there. What it gives throws Error.
    [[nodiscard]] std::function<std::string()> manifest_reader(TorrentNumber torrent) const;
    /// Writes manifests/NUMBER.torrent unless it is there, and returns its absolute path; empty on failure.
    [[nodiscard]] std::string manifest_file(TorrentNumber torrent) const;
    /// For a manifest that turned out to be none.
    void set_manifest_aside(TorrentNumber torrent, const std::string& why);
    /// Without a torrent of that number nothing happens.
    void remove(TorrentNumber torrent);
    /// Waits until the disk has all that was saved. Costs nothing where nothing was.
    void flush();

  private:
    class Database;
    class ManifestReader;

    struct Gathered {
        TorrentRecord record;
        bool keep_swarm_state = false;
    };

    /// In one transaction with what `work` writes.
    void write_with_gathered(const std::function<void()>& work);
    /// From what is saved of the torrent.
    void take_swarm_state(TorrentRecord& record);
    void take_in_files();
    [[nodiscard]] std::unordered_set<std::string> saved_hashes() const;
    void set_aside(const std::string& name, const std::string& text, const std::string& why) const;

    std::filesystem::path folder_;
    FileLock lock_;
    std::unique_ptr<Database> database_;
    std::filesystem::path database_file_;
    std::unique_ptr<ManifestReader> manifests_;
    std::map<TorrentNumber, Gathered> gathered_;
    std::map<TorrentNumber, std::string> gathered_manifests_;
};

/// A record as text (JSON). Reading throws Error (kFailed) for what is not such a file, and for values
/// that none of these can have.
std::string write_record(const TorrentRecord& record);
TorrentRecord read_record(const std::string& text);
std::string write_record(const SessionRecord& record);
SessionRecord read_session_record(const std::string& text);

}  // namespace shoal::daemon
