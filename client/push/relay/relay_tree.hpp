#pragma once

#include <cstddef>
#include <cstdint>
#include <limits>
#include <map>
#include <set>
#include <utility>

#include "client/push/protocol/protocol.hpp"

namespace shoal::client::push {

/// Decides from where each host gets one payload. Hosts are numbers. It does no I/O.
///
/// Relays forward bytes as they arrive, so a chain takes the time of one copy. Only a long chain branches.
/// When a connection fails or is slow, either end may be the cause, so neither becomes a source again, and
/// the hosts behind it move. The origin serves the hosts that have no other source.
class RelayTree {
  public:
    static constexpr std::size_t kOrigin = std::numeric_limits<std::size_t>::max();
    static constexpr std::size_t kMaxDepth = 32;
    /// It allows for one lost SYN.
    static constexpr std::chrono::milliseconds kReviewAfter{1500};

    explicit RelayTree(std::uint64_t size) : size_(size) {}

    /// @param serves  it has an address for other hosts
    void join(std::size_t host, bool serves, Clock::time_point now);
    void update(std::size_t host, const RelayProgress& progress, Clock::time_point now);
    /// The host has ended, or its copy is damaged. It need not have joined.
    void leave(std::size_t host, Clock::time_point now);
    /// Replaces bad sources. Call it several times a second.
    void review(Clock::time_point now);

    /// The new source of each host for which it has changed since the last call.
    std::map<std::size_t, std::size_t> take_changes() { return std::exchange(changes_, {}); }
    [[nodiscard]] std::uint64_t bytes_of(std::size_t host) const {
        return host == kOrigin ? size_ : nodes_.at(host).progress.bytes;
    }

  private:
    /// The time over which a host's connection is judged.
    struct Period {
        Clock::time_point start;
        std::uint64_t bytes = 0;  ///< these two are from its start
        std::uint64_t source_bytes = 0;
        bool reported = false;
    };
    struct Node {
        bool serves = false;
        RelayProgress progress;
        std::size_t source = kOrigin;   ///< also once it is complete
        std::set<std::size_t> clients;  ///< incomplete hosts whose source it is
        std::size_t depth = 0;          ///< when it got its source
        int failures = 0;
        Period period;
    };

    [[nodiscard]] std::size_t choose_source(std::size_t host) const;
    void assign(std::size_t host, Clock::time_point now);
    void detach(std::size_t host);
    void start_period(Node& node, Clock::time_point now) const;
    /// Returns the host's bytes a second in this period, and keeps the best rate.
    double measure(const Node& node, Clock::time_point now);
    bool has_failed(const Node& node, Clock::time_point now);

    std::uint64_t size_;
    std::map<std::size_t, Node> nodes_;
    std::map<std::size_t, std::size_t> changes_;
    double best_rate_ = 0;
    int first_hosts_to_replace_ = 2;
};

}  // namespace shoal::client::push
