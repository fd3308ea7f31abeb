#pragma once

#include <algorithm>
#include <cstdint>

#include "client/policy/types.hpp"

namespace shoal::policy {

/// How long a host waits for a neighbour's next block or request before it takes the neighbour for gone.
///
/// On a fleet's network a living neighbour answers within milliseconds. Over a slow or shared link a block
/// takes seconds. So the host waits twice the longest recent pause that an answer ended. It does so by two
/// clocks: the pieces that it gets meanwhile (see kSilentPieces), and seconds, for when no piece comes.
class Patience {
  public:
    static constexpr std::uint32_t kLeastPieces = 4;
    static constexpr std::uint32_t kLeastSeconds = 3;
    static constexpr std::uint32_t kMostSeconds = 30;

    /// A reading of both clocks.
    struct Moment {
        std::uint32_t pieces = 0;
        std::uint32_t seconds = 0;
    };

    void got_piece() {
        ++pieces_.now;
        pieces_.longest_pause *= kFade;
    }
    /// About once a second.
    void tick() { ++seconds_.now; }
    [[nodiscard]] Moment now() const { return {pieces_.now, seconds_.now}; }
    [[nodiscard]] std::uint32_t pieces_since(Moment then) const { return pieces_.now - then.pieces; }

    /// An answer ended a pause. One that came too late counts as well: the host was too impatient then.
    void answered(Moment since) {
        pieces_.answered(since.pieces);
        // A seed gets no pieces, and on a slow link many seconds pass between two answers.
        seconds_.longest_pause *= kFade;
        seconds_.answered(since.seconds);
    }
    [[nodiscard]] bool out_of_pieces(Moment since) const { return pieces_.ran_out(since.pieces); }
    [[nodiscard]] bool out_of_time(Moment since) const { return seconds_.ran_out(since.seconds); }

  private:
    static constexpr double kFade = 0.95;

    struct Clock {
        std::uint32_t least;
        std::uint32_t most;
        double longest_pause;
        std::uint32_t now = 0;

        void answered(std::uint32_t since) {
            longest_pause = std::max<double>(longest_pause, std::min(now - since, most));
        }
        [[nodiscard]] bool ran_out(std::uint32_t since) const {
            return now - since >= std::clamp(static_cast<std::uint32_t>(2 * longest_pause), least, most);
        }
    };

    Clock pieces_{kLeastPieces, kSilentPieces, kSilentPieces / 2.0};
    Clock seconds_{kLeastSeconds, kMostSeconds, 0};
};

}  // namespace shoal::policy
