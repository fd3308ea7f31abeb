#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "client/daemon/api/engine.hpp"
#include "client/daemon/api/trouble_reason.hpp"
#include "client/daemon/state/state_store.hpp"
#include "client/torrent/torrent.hpp"
#include "common/base/log.hpp"
#include "manifest/manifest.hpp"
#include "manifest/tree.hpp"

namespace shoal::daemon {

using Clock = std::function<std::int64_t()>;  ///< seconds since 1970

using client::Copying;
using client::Delivering;
using client::FinishingMove;
using client::Flushing;
using client::for_each_file;
using client::Inspecting;
using client::kUnwanted;
using client::Queued;
using client::Relocating;
using client::Settled;
using client::Standby;
using client::Work;

/// Adds what the daemon saves of a torrent, and what it shows of it.
/// TorrentTable has them all; the parts of SwarmEngine change them. `record.have` and `record.swarm_state`
/// are empty while the torrent runs: the swarm has them, and tells them when they are to be saved.
class Torrent : public client::RecordedDestination<TorrentRecord>, public client::Torrent {
  public:
    using State = client::TorrentActivity::State;

    Torrent() : client::Torrent(destination) {}

    client::TorrentActivity activity;
    std::int64_t activity_at = 0;
    bool verify_after_delivery = false;  ///< the user asked for it while files were moving
    bool joining = false;  ///< the swarm has not reported yet, so its activity does not describe its files
    bool has_metadata = false;
    bool is_private = false;
    std::vector<std::string> hashes;  ///< that it may be asked for by
    std::uint64_t size = 0;           ///< bytes of all the content
    std::uint32_t pieces = 0;
    std::uint32_t piece_size = 0;
    std::uint32_t files = 0;
    bool single_file = false;
    std::int64_t started_at = 0;
    std::int64_t edited_at = 0;
    TroubleKind trouble = TroubleKind::kNone;
    TroubleReason trouble_reason = TroubleReason::kNone;
    std::string trouble_text;
    std::uint64_t missing_space = 0;  ///< see TorrentView
    std::string damage;               ///< see TorrentView
    /// Its record had no ctime, so an edit that restored the modification time would look like damage.
    bool trusted_by_mark = false;
    bool lost_power = false;  ///< and has not been inspected since
    std::string last_ban;     ///< describes the last peer that was banned for damaged pieces
    /// The watch that noticed a change. It still shows which of the other files are as they were verified.
    std::unique_ptr<client::ContentWatch> last_watch;
    /// Until `watch` starts: the files as they were before they were read, or before other programs could see
    /// them.
    std::unique_ptr<client::ContentWatch> first_stamps;
    /// For a source that was just added: an earlier one, whose unchanged files need not be read.
    std::shared_ptr<const client::EarlierRelease> earlier_source;

    struct TrackerTime {
        std::int64_t at = 0;
        int peers = 0;  ///< in the last answer
    };
    bool hook_noticed = false;  ///< in this run
    std::int64_t fed_at = 0;    ///< the tick at which it last got something, or there was nothing to get
    bool has_web_seeds = false;
    std::map<std::string, TrackerTime> tracker_times;  ///< by URL; of those that were heard of

    [[nodiscard]] TorrentNumber number() const { return record.number; }
    [[nodiscard]] log::Field log_id() const { return {"id", std::to_string(record.number)}; }
    [[nodiscard]] log::Field log_name() const { return {"torrent", record.name}; }
    void clear_error();
    /// The next join reads the files.
    void forget_pieces();
    /// Shows it as stopped and without content, after it has left the swarm.
    void reset_activity();
    /// Shows the bytes of `record.have`, while the session does not have it.
    void show_pieces(const manifest::Manifest& facts);
    /// Shows it as complete and without peers, while the session does not have it.
    void show_idle(std::uint64_t wanted_bytes, std::int64_t now);
    [[nodiscard]] bool is_source() const { return record.role == TorrentRole::kSource; }
    /// How closely what is in its place must match the manifest to count as its content.
    /// @param strict  a user has asked for the check
    [[nodiscard]] manifest::Match match(bool strict = false) const;
    /// The swarm is hashing its staged files.
    [[nodiscard]] bool checking() const;
    [[nodiscard]] bool complete() const;
    /// Is there something that only its peers can give?
    [[nodiscard]] bool wants_peers() const;
    /// Is what lies in its place its own content, to be read and written?
    [[nodiscard]] bool owns_place() const;

    /// Whether all wanted files are verified and at their final path.
    [[nodiscard]] bool is_delivered() const;

    /// Shows it as waiting for its check, while it is preparing().
    void show_preparing();
    /// Permits it to replace its own files. Only a release may also lose other files, because its directory
    /// belongs to the daemon.
    void permit_repair();
    /// Are its files made ready before it joins the swarm?
    [[nodiscard]] bool preparing() const { return is<Inspecting>() || is<Copying>() || is<FinishingMove>(); }

    // What it did, of this run and those before.
    [[nodiscard]] std::uint64_t downloaded() const;
    [[nodiscard]] std::uint64_t uploaded() const;
    [[nodiscard]] std::uint64_t corrupt() const;
    [[nodiscard]] std::int64_t seconds_seeding(std::int64_t now) const;
    [[nodiscard]] std::int64_t seconds_downloading(std::int64_t now) const;
    /// What is to be remembered of it, but for what only the swarm knows.
    [[nodiscard]] TorrentRecord as_saved(std::int64_t now) const;
    /// It left the swarm, which counts from nothing if it comes back: what it did goes into its record.
    void end_run(std::int64_t now);
    /// Moves the byte totals from `activity` to `record`.
    void keep_totals();
    /// Idle torrents send no news; while they are not paused their clock runs on.
    [[nodiscard]] std::int64_t seconds_without_news(std::int64_t now) const;
};

/// Runs a step of one torrent. What the step throws becomes that torrent's error, and nobody else's.
using TorrentGuard = std::function<void(Torrent&, const std::function<void()>&)>;

/// Parses the stored manifest. Returns nothing if there is none or it is damaged.
std::optional<manifest::Manifest> facts_of(const StateStore& store, const Torrent& torrent);

std::uint32_t count_files(const manifest::Manifest& facts);

/// Applies the file choices of `change` to `choices`. Returns whether it has any.
bool apply_file_choices(const TorrentChange& change, std::uint32_t files, std::vector<std::int8_t>& choices);

}  // namespace shoal::daemon
