#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>

#include "common/fetch/http_loop.hpp"

namespace shoal::client {

/// Brings a channel's roots from one tracker, each after the one that it follows. The caller says of each
/// whether it is believed. Where the tracker lacks one, or gives something else, it is left in peace for a
/// while: others may have it.
class RootFeed {
  public:
    using Time = std::chrono::steady_clock::time_point;

    /// @param url  of the channel, below channels_url()
    RootFeed(fetch::HttpRequests& http, std::string url) : http_(http), url_(std::move(url)) {}
    RootFeed(const RootFeed&) = delete;
    RootFeed& operator=(const RootFeed&) = delete;
    ~RootFeed() { http_.cancel(request_); }

    /// The tracker says that it has root `newest`, and `known` is believed here.
    void look(std::int64_t newest, std::int64_t known, Time now);
    [[nodiscard]] bool owns(fetch::HttpRequests::Id id) const { return request_ != 0 && request_ == id; }
    /// News of a request that is its own: a `.channel` file, if one came that is not known by now.
    std::optional<std::string> take(const fetch::HttpLoop::News& news, std::int64_t known, Time now);
    /// What take() gave is believed, and `known` by now. Asks for the next one, if there is one.
    void go_on(std::int64_t known, Time now);
    /// It is not the root that was asked for.
    void refuse(Time now);
    /// Why the tracker is of no help to get to its root; empty: it is, or there is nothing to get.
    [[nodiscard]] const std::string& trouble() const { return trouble_; }

  private:
    fetch::HttpRequests& http_;
    std::string url_;
    fetch::HttpRequests::Id request_ = 0;
    std::int64_t asked_ = 0;   ///< version of the last one that was asked for
    std::int64_t newest_ = 0;  ///< that the tracker has named
    std::size_t taken_ = 0;
    Time rests_until_{};
    std::string trouble_;
};

}  // namespace shoal::client
