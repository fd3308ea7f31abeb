#pragma once

#include <array>
#include <bit>
#include <cstdint>
#include <cstring>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/net/ip_address.hpp"
#include "tracker/model/id.hpp"

namespace shoal::tracker {

enum class Event : std::uint8_t { kNone, kStarted, kStopped, kCompleted, kPaused };

enum class AddressFamily : std::uint8_t { kBoth, kIpv4, kIpv6 };

/// What a peer says in an announce, over HTTP (BEP 3) or UDP (BEP 15).
struct AnnounceRequest {
    InfoHash info_hash;
    PeerId peer_id;
    std::uint32_t key = 0;   ///< proves at another address that the peer is the same (BEP 7); 0: none
    std::uint16_t port = 0;  ///< 0, or 1 as libtorrent says: it cannot be dialled
    std::uint64_t uploaded = 0;
    std::uint64_t downloaded = 0;
    std::optional<std::uint64_t> left;  ///< bytes, kMostLeft at most; without it the peer is a leecher
    Event event = Event::kNone;
    std::optional<std::uint32_t> numwant;
    bool compact = true;  ///< BEP 23
    bool no_peer_id = false;
    AddressFamily family = AddressFamily::kBoth;  ///< which peers the answer can carry: of one, over UDP
    /// What the peer claims to be reachable at; only believed from a trusted source.
    /// A port that is 0 is the announce's own.
    std::optional<Endpoint> ip;
    std::optional<Endpoint> ipv4;
    std::optional<Endpoint> ipv6;
};

/// No torrent is larger (8 PiB, the largest whole number that every JSON reader keeps). Clients that do not
/// know yet what is left say numbers such as 2^64 - 1.
constexpr std::uint64_t kMostLeft = std::uint64_t{1} << 53;

/// What libtorrent and WebTorrent send as `left` before they have the metadata of a magnet link.
constexpr std::uint64_t kLeftWithoutMetadata = 16384;

/// What one of shoal's hosts sends between its announces, if an answer asked for it.
struct ProgressReport {
    std::vector<InfoHash> info_hashes;  ///< one; of a hybrid torrent two, v1 first
    PeerId peer_id;
    std::uint64_t left = 0;  ///< bytes; unlike in an announce, the blocks of unfinished pieces count
    std::uint64_t rate = 0;  ///< bytes a second
    std::uint64_t size = 0;  ///< bytes
    std::string name;        ///< empty if it is not fit to be shown
};

struct ScrapeRequest {
    std::vector<InfoHash> info_hashes;
};

/// Who a peer is, and where. An address of zeros: none of that family. Port 0: it cannot be dialled there.
struct PeerContact {
    PeerId peer_id;
    std::array<std::uint8_t, 4> ipv4{};
    std::array<std::uint8_t, 16> ipv6{};
    std::uint16_t port4 = 0;
    std::uint16_t port6 = 0;

    void set(const IpAddress& address, std::uint16_t port);
    // As numbers: to compare arrays g++ calls memcmp.
    [[nodiscard]] bool has_ipv4() const { return std::bit_cast<std::uint32_t>(ipv4) != 0; }
    [[nodiscard]] bool has_ipv6() const {
        const auto halves = std::bit_cast<std::array<std::uint64_t, 2>>(ipv6);
        return (halves[0] | halves[1]) != 0;
    }
    /// IPv4 where it has both.
    [[nodiscard]] IpAddress address() const { return has_ipv4() ? IpAddress::v4(ipv4) : IpAddress::v6(ipv6); }
    /// Takes the addresses that `news` has. That of the other family stays: it came with another announce of
    /// the same host (BEP 7).
    void take_addresses(const PeerContact& news) {
        if (news.has_ipv4()) {
            ipv4 = news.ipv4;
            port4 = news.port4;
        }
        if (news.has_ipv6()) {
            ipv6 = news.ipv6;
            port6 = news.port6;
        }
    }
    bool operator==(const PeerContact&) const = default;
};

/// An announce that is about to be answered.
struct ExpectedAnnounce {
    InfoHash info_hash;
    PeerContact contact;  ///< its ports do not matter
};

struct SwarmCounts {
    std::uint32_t complete = 0;     ///< seeds
    std::uint32_t incomplete = 0;   ///< all others
    std::uint32_t downloaders = 0;  ///< incomplete without partial seeds (BEP 21)
    std::uint32_t downloaded = 0;   ///< peers that ever completed
};

struct AnnounceAnswer {
    std::uint32_t interval = 0;      ///< seconds
    std::uint32_t min_interval = 0;  ///< seconds
    SwarmCounts counts;
    /// Only those that can be dialled over the request's family. For a compact request a peer may lack its
    /// id, and an address whose port is 0.
    std::vector<PeerContact> peers;
    std::optional<IpAddress> external_ip;  ///< BEP 24
    std::string_view tracker_id;           ///< empty: none. The client says it again, as `trackerid`
    std::string_view site;                 ///< for a host that has no zone but its subnet; empty: none
    std::string_view request;              ///< for progress reports, instead of `site`; empty: none
};

inline void PeerContact::set(const IpAddress& address, std::uint16_t port) {
    const auto raw = address.bytes();
    if (address.is_v6()) {
        std::memcpy(ipv6.data(), raw.data(), ipv6.size());
        port6 = port;
    } else {
        std::memcpy(ipv4.data(), raw.data(), ipv4.size());
        port4 = port;
    }
}

}  // namespace shoal::tracker
