#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

/// What is said to an HTTP tracker and what it answers (BEP 3, 7, 23), without the sending.
namespace shoal::client {

using InfoHash = std::array<char, 20>;

inline bool is_udp_tracker(std::string_view url) {
    return url.starts_with("udp://");
}

enum class AnnounceEvent { kNone, kStarted, kStopped };

/// Of a torrent that is complete.
struct SeedAnnounce {
    InfoHash info_hash{};
    std::uint64_t uploaded = 0;  ///< bytes since the tracker was told that it has started
    std::uint64_t downloaded = 0;
    AnnounceEvent event = AnnounceEvent::kNone;
    std::uint64_t left = 0;  ///< bytes; only a probe by `shoal doctor` reports any
};

/// Who announces: the same for all torrents.
struct Announcing {
    std::string peer_id;     ///< 20 bytes
    std::uint32_t key = 0;   ///< stays the same when the address changes
    std::uint16_t port = 0;  ///< where peers dial
};

/// It wants no peers: a seed waits for those who need it.
std::string announce_url(const std::string& tracker, const Announcing& self, const SeedAnnounce& announce);

struct TrackerAnswer {
    std::string why;            ///< it refuses; empty: it doesn't
    std::int64_t interval = 0;  ///< seconds until the next announce; 0: it did not say
    int seeds = -1;             ///< -1: it did not say
    int leechers = -1;
    int downloads = -1;
};

/// If the body is not a bencoded dictionary, `why` is kNoAnnounceThere.
TrackerAnswer parse_tracker_answer(std::string_view body);

/// Asks how many have and want each of these (BEP 48); empty: that tracker has no such page.
std::string scrape_url(const std::string& tracker, const std::vector<InfoHash>& hashes);
/// Which of them somebody downloads, by their places in `hashes`.
std::vector<std::size_t> find_wanted(std::string_view scrape, const std::vector<InfoHash>& hashes);

}  // namespace shoal::client
