#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/mutex.hpp"
#include "tracker/model/change_source.hpp"

namespace shoal::tracker {

/// What was done to channels, when, and from where: for who asks afterwards. Thread-safe.
class ChannelLog final : public ChangeSource {
  public:
    static constexpr std::size_t kMost = kMaxChannelEvents;  ///< entries of a channel

    void add(EventRecord event);
    /// The newest last.
    [[nodiscard]] std::vector<EventRecord> of(std::string_view channel) const;
    void forget_channel(std::string_view channel);

    /// What was done at another tracker, unless it is here.
    void merge(const EventRecord& event);

    void take_changes(Changes& changes) override;
    /// Before any request, the oldest first.
    void restore(EventRecord event);

  private:
    mutable Mutex mutex_;
    std::map<std::string, std::deque<EventRecord>, std::less<>> events_ SHOAL_GUARDED_BY(mutex_);
    std::vector<EventRecord> changed_ SHOAL_GUARDED_BY(mutex_);
};

}  // namespace shoal::tracker
