#pragma once

#include <cstddef>
#include <functional>
#include <string>
#include <vector>

#include "common/base/mutex.hpp"
#include "tracker/channels/channels.hpp"
#include "tracker/model/change_source.hpp"

namespace shoal::tracker {

/// What happens to channels, for two readers: this source is the database's, and for_trackers() tells other
/// trackers, from the first call of share() on. What comes from them passes through here too, and is not told
/// again: it would bring back what was removed meanwhile. Thread-safe.
class ChannelFeed final : public ChangeSource {
  public:
    explicit ChannelFeed(Channels& channels) : channels_(channels) {}

    void take_changes(Changes& changes) override;
    /// Tells the others everything, now and whenever it is called.
    void share();
    [[nodiscard]] ChangeSource& for_trackers() { return for_trackers_; }

    // What another tracker tells.
    /// As ChannelTable::merge().
    bool merge(const ChannelRecord& record, const std::vector<ReleaseRecord>& releases);
    /// Throws Error for a damaged one.
    void merge(const ReportRecord& record);
    void merge(const EventRecord& record);
    void remove(const std::string& channel);

  private:
    class ForTrackers final : public ChangeSource {
      public:
        explicit ForTrackers(ChannelFeed& feed) : feed_(feed) {}
        void take_changes(Changes& changes) override;

      private:
        ChannelFeed& feed_;
    };

    /// Takes what has changed since the last time.
    /// @param heard  what the others have told of it; null: nothing
    void look(const Changes* heard = nullptr) SHOAL_REQUIRES(mutex_);
    /// @param merge  takes it into the tables
    void hear(const Changes& heard, const std::function<void()>& merge);

    Channels& channels_;
    ForTrackers for_trackers_{*this};
    Mutex mutex_;
    bool shares_ SHOAL_GUARDED_BY(mutex_) = false;
    // Not taken yet.
    Changes for_database_ SHOAL_GUARDED_BY(mutex_);
    Changes for_others_ SHOAL_GUARDED_BY(mutex_);
    /// Different reports in `for_database_` at the last count. It holds at most twice as many.
    std::size_t reports_waiting_ SHOAL_GUARDED_BY(mutex_) = 0;
};

}  // namespace shoal::tracker
