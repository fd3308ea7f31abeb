#pragma once

#include <cstdint>
#include <string>
#include <tuple>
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

/// A report of a host, a follower or a watcher, or the record of a rollout. Stores do not look into it.
struct ReportRecord {
    std::string kind;
    std::string channel;  ///< empty for a host's own report
    std::string id;
    std::string json{};  ///< see channel/reports.hpp

    [[nodiscard]] auto key() const { return std::tie(kind, channel, id); }
    bool operator==(const ReportRecord&) const = default;
};

}  // namespace shoal::tracker
