#pragma once

#include <functional>
#include <map>
#include <memory>
#include <nlohmann/json_fwd.hpp>
#include <set>
#include <string>
#include <vector>

#include "common/base/mutex.hpp"
#include "common/http/event_channel.hpp"
#include "common/http/message.hpp"
#include "tracker/channels/channels.hpp"

namespace shoal::tracker {

/// The event streams through which followers learn of new heads. Followers of the same channels share the
/// events. Thread-safe.
class HeadStreams {
  public:
    explicit HeadStreams(const ChannelTable& table) : table_(table) {}

    /// Starts the events "head" of one channel.
    /// @param stays  false: the current head is all that is asked for
    void listen(const ChannelView& view, bool stays, std::int64_t now, http::Response& response);
    /// Starts the events "heads", each of which has an object with the data of some channels by their names.
    /// @param names  a JSON array
    /// @param is_shown  false: that channel is treated like one that does not exist
    /// @param hears_labels  it also gets the event "labels", with those that a new root of another channel
    /// has
    void listen_to_all(std::string_view names, const std::function<bool(std::string_view)>& is_shown,
                       bool hears_labels, std::int64_t now, http::Response& response);

    void send(const ChannelView& view, std::int64_t now);
    /// Ends the streams of a channel, whose listeners must not hear of another with its name.
    void close(std::string_view name);
    /// Sends all current heads again.
    void repeat(std::int64_t now);

  private:
    using Names = std::set<std::string, std::less<>>;

    [[nodiscard]] nlohmann::json data_of(const Names& names, std::int64_t now) const;

    const ChannelTable& table_;
    Mutex mutex_;
    std::map<std::string, std::weak_ptr<http::EventChannel>> of_one_ SHOAL_GUARDED_BY(mutex_);
    std::map<Names, std::weak_ptr<http::EventChannel>> of_several_ SHOAL_GUARDED_BY(mutex_);
    std::map<std::string, std::int64_t> announced_roots_ SHOAL_GUARDED_BY(mutex_);  ///< their versions
};

}  // namespace shoal::tracker
