#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "tracker/swarm/swarm_view.hpp"

/// Which torrents of all a list holds, and in which order.
namespace shoal::tracker {

enum class TorrentOrder : std::uint8_t {
    kNewest,  ///< a place in the list hardly ever changes: for paging
    /// For people: those in trouble (lost or stalled peers, or leechers without a seed), those with leechers,
    /// the others; of each the newest first.
    kActivity
};

struct TorrentFilter {
    std::optional<bool> registered;
    std::string text;  ///< part of the name (ASCII letters of either case) or the beginning of the info-hash
    TorrentOrder order = TorrentOrder::kNewest;
    /// A hybrid torrent, which has two swarms, is listed once: as that of its v1 info-hash, unless only the
    /// other one has hosts.
    bool once = false;
    std::optional<bool> release{};  ///< as in SwarmGlance
};

/// The swarms that fit a filter. Registered ones always come before others. Only what is asked for is put in
/// order: a page of tens of thousands costs little.
class TorrentList {
  public:
    explicit TorrentList(const TorrentFilter& filter);

    /// Takes the swarm where it fits.
    void add(const SwarmGlance& swarm);
    /// After the last one was added.
    void finish();

    [[nodiscard]] std::size_t size() const { return entries_.size(); }
    /// They are the first ones of the list.
    [[nodiscard]] std::size_t registered() const;
    /// @param offset  how many to leave out; any number
    std::vector<InfoHash> part(std::size_t offset, std::size_t most);

  private:
    struct Entry {
        InfoHash info_hash;
        std::uint8_t urgency;  ///< smaller comes first
        bool registered;
        UnixSeconds created;

        bool operator<(const Entry& other) const;
    };
    struct Hybrid {
        InfoHash info_hash;
        InfoHash first;
        InfoHash second;
        bool has_hosts;
    };

    TorrentFilter filter_;
    std::vector<Entry> entries_;
    std::vector<Hybrid> hybrids_;  ///< where they are to be listed once
};

}  // namespace shoal::tracker
