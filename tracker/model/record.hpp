#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "tracker/model/announce.hpp"

/// What of a swarm outlives the process. Numbers are chosen by the swarm table and are keys in the store.
namespace shoal::tracker {

using UnixSeconds = std::uint32_t;  // good until 2106

/// Where several trackers share their swarms: what one of them counted, by its number. Number 0: what a
/// database held before they did.
struct TrackerCount {
    std::uint64_t tracker = 0;
    std::uint32_t completed = 0;

    bool operator==(const TrackerCount&) const = default;
};

struct SwarmRecord {
    std::uint64_t number = 0;  ///< never used twice
    InfoHash info_hash;
    std::uint32_t completed = 0;
    UnixSeconds created = 0;
    UnixSeconds last_active = 0;
    // What the operator told: see SwarmTable::register_torrent().
    bool registered = false;
    std::string name;
    std::uint64_t size = 0;  ///< bytes
    /// Of a registered hybrid torrent, which has two swarms: both info-hashes, v1 first. Else none.
    std::vector<InfoHash> hybrid{};
    // Where it is shared with other trackers.
    UnixSeconds registered_at = 0;       ///< when the operator last told; of two words the later one counts
    std::vector<TrackerCount> counts{};  ///< together they are `completed`
};

/// Whether that is the second swarm of a hybrid torrent: the one of its v2 info-hash, truncated (BEP 52).
inline bool is_second_swarm(const InfoHash& info_hash, const std::vector<InfoHash>& hybrid) {
    return !hybrid.empty() && info_hash == hybrid.back();
}

struct PeerRecord {
    std::uint64_t number = 0;  ///< the smallest free one: numbers of gone peers are used again
    std::uint64_t swarm = 0;   ///< its number
    InfoHash info_hash;        ///< the swarm's, where it was taken from the table
    PeerContact contact;
    std::uint32_t key = 0;
    std::uint64_t left = 0;
    std::uint64_t uploaded = 0;
    UnixSeconds first_seen = 0;
    UnixSeconds last_seen = 0;
    UnixSeconds lifetime = 0;  ///< seconds from last_seen on without an announce until it counts as lost
    bool left_known = false;
    bool paused = false;
    bool completed = false;  ///< counted among its swarm's completed
    /// The tracker that says this and did count it; 0: the one that says this did not.
    std::uint64_t counted_by = 0;
    /// It only says that the peer is still there, and how far. Other trackers are told; what is kept outside
    /// of them may stay as it is, for kRefreshPeriod at most.
    bool refresh = false;
};

/// Seconds. A peer that announces no change is written to what outlives the trackers this often: who begins
/// with that needs to know that the peer is there, not how far it had come a minute ago.
constexpr UnixSeconds kRefreshPeriod = 256;

/// A channel, as bytes whose forms are channel/'s.
struct ChannelRecord {
    std::string name;
    std::string root;         ///< a `.channel` file
    std::string publication;  ///< empty: nothing was published
    std::string ratchet;      ///< which sequences were seen
    std::string earlier{};    ///< the `.channel` files before the root, as a bencoded list; empty: none
    std::int64_t highest_release = 0;   ///< see channel::UsedNumbers
    std::int64_t highest_sequence = 0;  ///< the same
    std::string change{};               ///< a signed channel::Change; empty: none

    bool operator==(const ChannelRecord&) const = default;
};

constexpr std::size_t kReleaseDigestBytes = 32;

/// A release that a channel keeps.
struct ReleaseRecord {
    std::string channel;
    std::string digest;  ///< 32 bytes; one release has it
    std::int64_t published_at = 0;
    std::string package;  ///< channel/'s Package

    bool operator==(const ReleaseRecord&) const = default;
};

/// The length of a channel's log.
constexpr std::uint32_t kMaxChannelEvents = 1000;

/// Something that was done to a channel.
struct EventRecord {
    std::string channel;
    std::int64_t at = 0;  ///< seconds since 1970
    std::string from;     ///< the address that asked for it
    std::string what;     ///< for people

    bool operator==(const EventRecord&) const = default;
};

constexpr std::int64_t kWholeRelease = 1000;  ///< as HostRecord::permille
/// The maximum of HostRecord::interval, and the interval of followers that report none.
constexpr std::int64_t kMaxReportInterval = 300;

/// What a host says of a channel that it follows.
struct HostRecord {
    std::string channel;
    std::string host;           ///< chosen by itself, another one on each
    std::string name;           ///< of the machine
    std::string labels;         ///< with commas between them
    std::string state;          ///< "fetching", "fetched", "switched", "healthy", "failed" or "waiting"
    std::string why;            ///< of a failure, or of what holds it up
    std::int64_t current = 0;   ///< number of the release that it uses; 0: none
    std::int64_t newest = 0;    ///< of the one that its state is about
    std::int64_t sequence = 0;  ///< of the head that it knows
    std::int64_t since = 0;     ///< in this state with this release; seconds since 1970
    std::int64_t seen_at = 0;
    /// The address that it reports from and a digest of its channel directory; empty: unknown. Trackers do
    /// not share it with each other.
    std::string place{};
    /// The maximum time between two of its reports, in seconds; 0: not reported.
    std::int64_t interval = 0;
    std::int64_t permille = 0;    ///< of the release that it downloads
    std::int64_t rate = 0;        ///< of that download, in bytes a second
    std::string digest{};         ///< of the release `newest`, as 64 hex digits; empty: not reported
    std::int64_t checked_at = 0;  ///< when its health program last passed; 0: it has none, or not yet
    /// Differs for each run of a daemon, and so between clones. It is neither stored nor shared; empty:
    /// unknown.
    std::string instance{};

    bool operator==(const HostRecord&) const = default;
};

}  // namespace shoal::tracker
