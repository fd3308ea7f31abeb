#pragma once

#include <atomic>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "client/content/content_watch.hpp"
#include "client/daemon/api/engine.hpp"
#include "client/daemon/api/trouble_reason.hpp"
#include "client/daemon/state/state_store.hpp"
#include "client/receive/transfer.hpp"
#include "common/base/log.hpp"
#include "manifest/manifest.hpp"
#include "manifest/tree.hpp"

namespace shoal::daemon {

using Clock = std::function<std::int64_t()>;  ///< seconds since 1970

using client::for_each_file;
using client::kUnwanted;

/// Has the swarm looked at what lies in the files? Until then its activity does not tell of them.
///
/// | from | on | to |
/// | --- | --- | --- |
/// | kOver | the torrent joins the swarm | kJoining |
/// | kJoining | the user wants it verified | kJoiningToVerify |
/// | kJoining | its activity tells of the files | kOver |
/// | kJoiningToVerify | its activity tells of the files | kAgain |
/// | kOver | the user wants it verified, or served content has changed | kAgain |
/// | kAgain | ContentChecked | kOver |
enum class Look {
    kOver,
    kJoining,          ///< it ignores being told to check
    kJoiningToVerify,  ///< the same, and it is told once it has joined
    kAgain,            ///< told to check all of it; what comes of its activity may be from before
};

// What the daemon does with the content beside what the swarm does by itself, see Work.

struct Settled {};
/// It joins the swarm when its turn comes, see JoinQueue.
struct Queued {
    std::string manifest;  ///< of a small torrent; else it is read again then
};
/// It starts from older content, and joins the swarm when that is copied. A source is only verified.
struct Copying {
    std::shared_ptr<client::ReusedContent> prepared;  ///< once the copy is made
};
/// The daemon was killed while content moved to record.moving_to: the rest of it follows, then it joins the
/// swarm.
struct FinishingMove {};
/// What is verified is on its way to the disk, and is then compared with a directory that it replaces.
struct Flushing {
    struct Comparison {
        client::UnchangedFiles unchanged;  ///< a job writes it until `done`
        std::atomic<bool> done = false;
    };
    std::shared_ptr<Comparison> comparison;  ///< null until it has begun
};
/// Complete content, or files that were chosen later, take their place.
struct Delivering {
    std::size_t files = 0;         ///< that the swarm has still to call by their final names
    bool choices_changed = false;  ///< meanwhile
    std::unique_ptr<const manifest::Manifest> facts;
};
/// The user wants it in another folder, record.moving_to.
struct Relocating {
    std::string made_folder;  ///< as record.made_folder, once it is over
    std::unique_ptr<client::StagingFolder> staging;
};

/// | from | on | to |
/// | --- | --- | --- |
/// | Settled | it is added or loaded, and many are under way | Queued |
/// | Queued | it joins | Settled |
/// | Settled | it joins, and has older content to start from | Copying |
/// | Copying | the copy is made, or fails | Settled |
/// | Settled | it joins, and was on its way to another folder | FinishingMove |
/// | FinishingMove | it is there, or back | Settled |
/// | Settled | every wanted piece is verified, or other files are wanted | Flushing |
/// | Flushing | the last answer: something is complete and not in its place | Delivering |
/// | Flushing | the last answer: else | Settled |
/// | Delivering | the swarm has the final names, or a file cannot take its place | Settled |
/// | Settled, Flushing | the user moves it | Relocating |
/// | Relocating | it is there, or cannot be moved | Settled |
/// | each but Queued, Copying and FinishingMove | it leaves the swarm | Settled |
using Work = std::variant<Settled, Queued, Copying, FinishingMove, Flushing, Delivering, Relocating>;

// Why content is looked at as if it were somebody else's, where the torrent had it already.
// The end of the check answers.

struct AskedByUser {};
struct SeenToChange {
    std::string what;
    bool also_asked_by_user = false;
};
using Question = std::variant<std::monostate, AskedByUser, SeenToChange>;

/// One torrent of the daemon: what is saved of it, what the swarm says of it, and what is under way.
/// TorrentTable has them all; the parts of SwarmEngine change them. `record.have` and `record.swarm_state`
/// are empty while the torrent runs: the swarm has them, and tells them when they are to be saved.
struct Torrent {
    using State = client::TorrentActivity::State;

    Torrent() = default;
    Torrent(Torrent&&) = delete;

    TorrentRecord record;
    client::Destination destination{record};
    client::Transfer transfer{destination};
    client::TorrentActivity activity;
    std::int64_t activity_at = 0;
    Look look = Look::kOver;
    Work work;
    Question question;
    bool verify_after_delivery = false;  ///< the user asked for it while the work was Delivering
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
    std::unique_ptr<client::ContentWatch> watch;  /// The watch that noticed a change. It still shows which of
                                                  /// the other files are as they were verified.
    std::unique_ptr<client::ContentWatch> last_watch;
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
    /// Makes it Flushing. Returns false if content is moving, which is flushed afterwards.
    bool await_flush();
    /// Asks the swarm to write all verified pieces. ContentDelivery::flushed() takes the answer.
    void request_flush();
    /// Shows it as stopped and without content, after it has left the swarm.
    void reset_activity();
    template <typename Kind>
    [[nodiscard]] bool is() const {
        return std::holds_alternative<Kind>(work);
    }
    /// Are its files made ready before it joins the swarm?
    [[nodiscard]] bool preparing() const { return is<Copying>() || is<FinishingMove>(); }
    [[nodiscard]] bool joining() const { return look == Look::kJoining || look == Look::kJoiningToVerify; }
    [[nodiscard]] bool is_source() const { return record.role == TorrentRole::kSource; }
    /// How closely what is in its place must match the manifest to count as its content.
    [[nodiscard]] manifest::Match match() const;
    /// Whether a user waits for the result of the current check.
    [[nodiscard]] bool is_verified_for_user() const;
    [[nodiscard]] bool checking() const;
    [[nodiscard]] bool complete() const;
    /// Is there something that only its peers can give?
    [[nodiscard]] bool wants_peers() const;
    /// Is what lies in its place its own content, to be read and written?
    [[nodiscard]] bool owns_place() const;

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
