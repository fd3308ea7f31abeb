#pragma once

#include <chrono>
#include <map>
#include <optional>

#include "common/net/ip_address.hpp"

namespace shoal::client {

/// What a session knows about the faster endpoints of its peers. It holds for all torrents. No I/O.
///
/// The known endpoint of a peer is the one that a tracker, the DHT or the user has named.
class PathTable {
  public:
    using Clock = std::chrono::steady_clock;

    /// Returns the endpoint to dial in place of a known one.
    [[nodiscard]] std::optional<Endpoint> faster_than(const Endpoint& known) const;
    /// Returns the known endpoint that `fast` replaces.
    [[nodiscard]] std::optional<Endpoint> replaced_by(const Endpoint& fast) const;
    /// Whether the last failure of `fast` was long enough ago.
    [[nodiscard]] bool may_try(const Endpoint& fast, Clock::time_point now) const;
    /// Whether a handshake has shown that the same peer is at `fast`.
    [[nodiscard]] bool is_confirmed(const Endpoint& fast) const;

    void use(const Endpoint& known, const Endpoint& fast);
    void confirm(const Endpoint& fast);
    /// Stops using `fast` for 2 seconds, and twice as long after each further failure, up to about 17
    /// minutes. Many connections see one failure, so a report during that pause changes nothing.
    void fail(const Endpoint& fast, Clock::time_point now);

  private:
    struct Path {
        std::optional<Endpoint> replaces;  ///< while it is in use
        bool confirmed = false;
        int failures = 0;
        Clock::time_point next_try;
    };

    Path& path_to(const Endpoint& fast);

    std::map<Endpoint, Path> paths_;       ///< by the fast endpoint
    std::map<Endpoint, Endpoint> faster_;  ///< by the known endpoint
};

}  // namespace shoal::client
