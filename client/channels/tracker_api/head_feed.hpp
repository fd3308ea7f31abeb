#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "common/fetch/http_loop.hpp"

namespace shoal::client {

/// What a tracker says of a channel. Nothing of it is believed yet.
struct HeadNews {
    std::string head;               ///< channel::write_head(); empty: nothing was published
    std::int64_t root_version = 0;  ///< of the tracker's `.channel` file
    std::int64_t now = 0;           ///< the tracker's clock, in Unix seconds
    bool first = false;             ///< of a connection, so the tracker may have been restarted
};

/// Server-sent events, as bytes that come in any pieces, to what they say. Others are left out.
class HeadEvents {
  public:
    std::vector<HeadNews> take(std::string_view bytes);

  private:
    std::string pending_;
};

/// Hears of one channel's heads from one tracker.
///
///     Resting ----> Listening   for events, over a connection that stays
///        ^ ^------------/       it broke, or was silent for too long
///        \------> Asking        for the current head, now and then: where no event comes through
///
/// Each rest is longer than the last while the tracker does not answer, and never the same for two hosts.
class HeadFeed {
  public:
    using Time = std::chrono::steady_clock::time_point;

    /// @param url     of the channel, below channels_url()
    /// @param random  0 to 1
    HeadFeed(fetch::HttpRequests& http, std::string url, std::function<double()> random);
    HeadFeed(const HeadFeed&) = delete;
    HeadFeed& operator=(const HeadFeed&) = delete;
    ~HeadFeed();

    /// Now and then.
    void tick(Time now);
    [[nodiscard]] bool owns(fetch::HttpRequests::Id id) const;
    /// News of a request that is its own.
    std::vector<HeadNews> take(const fetch::HttpLoop::News& news, Time now);
    /// Why the tracker cannot be heard; empty: it can, or is asked for the first time.
    [[nodiscard]] const std::string& trouble() const { return trouble_; }

  private:
    struct Resting {
        Time until;
    };
    struct Listening {
        fetch::HttpRequests::Id id = 0;
        Time heard_at;
        HeadEvents events;
        bool heard = false;
    };
    struct Asking {
        fetch::HttpRequests::Id id = 0;
    };

    void rest(Time now);
    void failed(std::string why, Time now);

    fetch::HttpRequests& http_;
    std::string url_;
    std::function<double()> random_;
    std::variant<Resting, Listening, Asking> state_;
    int failures_ = 0;   ///< in a row
    int asks_left_ = 0;  ///< before events are tried again
    std::string trouble_;
};

}  // namespace shoal::client
