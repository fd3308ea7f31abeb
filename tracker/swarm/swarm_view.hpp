#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "tracker/model/record.hpp"

/// Copies of what the table holds, for the API, the page and the metrics.
namespace shoal::tracker {

struct PeerView {
    PeerContact contact;
    std::string site;  ///< empty: none
    std::uint64_t left = 0;
    std::uint64_t uploaded = 0;
    double rate = 0;  ///< bytes a second, as in Peer: down, or up for a seed
    UnixSeconds first_seen = 0;
    UnixSeconds last_seen = 0;
    bool rate_known = false;
    bool left_known = false;
    bool seed = false;
    bool partial_seed = false;
    bool stalled = false;  ///< a leecher that has got nothing for two intervals
    bool lost = false;     ///< stopped announcing without a word
};

/// The peers of one site in one swarm.
struct SitePart {
    std::string name;  ///< empty: of no site
    std::uint32_t seeds = 0;
    std::uint32_t leechers = 0;  ///< without partial seeds
    std::uint32_t partial_seeds = 0;
    std::uint32_t lost = 0;
    std::uint32_t stalled = 0;
    double rate = 0;             ///< bytes a second that its leechers receive together
    std::optional<double> mean;  ///< as in ProgressView

    [[nodiscard]] std::uint32_t live() const { return seeds + leechers + partial_seeds; }
};

/// How far the peers of a swarm are. Shares are of the torrent, 0 to 1; lost peers do not count. A swarm of
/// very many leechers is judged by a sample, in which each kind of peer has its share.
struct ProgressView {
    /// Not known where there is no peer, or where the size is not known.
    struct Shares {
        double mean = 0;
        double half = 0;     ///< half of the peers have at least this; in steps of a thousandth, rounded down
        double slowest = 0;  ///< 99 % of the peers have at least this; likewise
        std::optional<double> unfinished{};  ///< the mean without the seeds
    };
    std::optional<Shares> shares;
    double rate = 0;  ///< bytes a second that the leechers receive together
    /// Until 99 % of the leechers that receive something are done, at the rate of each.
    std::optional<std::uint64_t> seconds_left;
    std::uint32_t stalled = 0;     ///< leechers
    std::uint32_t unmeasured = 0;  ///< leechers whose rate is unknown
    UnixSeconds age = 0;           ///< seconds, of the oldest figure of a leecher
    std::vector<SitePart> sites;   ///< only those with peers; none where the tracker knows no sites
    // At most as many as were asked for.
    std::vector<PeerView> behind;  ///< leechers: the stalled ones, then who has least
    std::vector<PeerView> lost;    ///< who was heard of last comes first
};

struct SwarmView {
    InfoHash info_hash;
    SwarmCounts counts;
    std::uint32_t lost = 0;
    std::uint32_t stalled = 0;  ///< leechers; may be some seconds old, unlike the progress's
    UnixSeconds created = 0;
    UnixSeconds last_active = 0;
    bool registered = false;
    std::string name;                      ///< empty: not registered or reported
    std::uint64_t size = 0;                ///< bytes; where it is not registered what most peers say, or 0
    std::vector<InfoHash> hybrid;          ///< as in SwarmRecord
    std::optional<ProgressView> progress;  ///< where it was asked for

    [[nodiscard]] std::uint32_t partial_seeds() const { return counts.incomplete - counts.downloaders; }
};

/// What decides about a swarm's place in a list. It refers to the table: good while it is shown only.
struct SwarmGlance {
    const InfoHash& info_hash;
    std::string_view name;  ///< as in SwarmView
    const std::vector<InfoHash>& hybrid;
    SwarmCounts counts;
    std::uint32_t lost = 0;
    std::uint32_t stalled = 0;
    UnixSeconds created = 0;
    bool registered = false;
    bool release = false;  ///< registered by a channel, and not by an operator
};

enum class PeerFilter : std::uint8_t { kAll, kLeechers, kStalled, kPartialSeeds, kLost, kSeeds };

/// Which peers of a swarm. They come leechers first (the stalled ones, then who has least), then partial
/// seeds, then lost ones (who was heard of last), then seeds.
struct PeerQuery {
    PeerFilter filter = PeerFilter::kAll;
    std::optional<std::string> site;  ///< of this site only; an empty name: of none
    std::size_t offset = 0;
    std::size_t most = 0;
};

struct PeerPage {
    std::size_t total = 0;  ///< that fit the query
    std::vector<PeerView> peers;
};

}  // namespace shoal::tracker
