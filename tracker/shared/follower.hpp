#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <thread>
#include <unordered_map>

#include "common/base/mutex.hpp"
#include "tracker/model/change_source.hpp"
#include "tracker/shared/redis_address.hpp"
#include "tracker/shared/redis_channels.hpp"
#include "tracker/shared/redis_connection.hpp"
#include "tracker/store/store.hpp"

namespace shoal::tracker {

/// Takes in what other trackers have heard. Called on the follower's thread.
class ChangeSink {
  public:
    virtual ~ChangeSink() = default;
    /// @param from  the tracker whose own counts these are; nothing where the record is what Redis holds of
    /// all
    virtual void take(const SwarmRecord& record, std::optional<std::uint64_t> from) = 0;
    /// @param kept  it is what Redis holds: the peer may have announced since
    virtual void take(const PeerRecord& record, bool kept) = 0;
    virtual void take(const RemovedPeer& removed) = 0;
};

struct StreamEntry;

struct FollowerState {
    bool healthy = true;
    std::uint64_t records = 0;  ///< of other trackers
    std::uint64_t refused = 0;  ///< values that were no records
    std::uint64_t loads = 0;    ///< of everything: at the start, and when a part of the stream was missed
};

/// Follows the changes that other trackers write into Redis: a thread with a connection of its own, which
/// waits for the stream's next entry. After a pause it goes on where it was; where the stream no longer has
/// that, it loads everything.
class Follower {
  public:
    Follower(RedisAddress address, std::uint64_t tracker, ChangeSink& sink, shared::ChannelSink& channels,
             std::function<UnixSeconds()> now, FleetClaim claim);
    Follower(const Follower&) = delete;
    Follower& operator=(const Follower&) = delete;
    ~Follower();  ///< stops

    /// Connects, and loads everything unless the stream can be continued. Call it before start(). Throws
    /// RedisFailure.
    void load();
    void start();
    void stop();
    [[nodiscard]] FollowerState state() const;

  private:
    void run();
    void load_everything();
    void follow();
    void take(const StreamEntry& entry);
    void take_channels(const Changes& changes);
    [[nodiscard]] bool still_there();
    void refused(std::uint64_t values);

    RedisAddress address_;
    std::uint64_t tracker_;
    ChangeSink& sink_;
    shared::ChannelSink& channels_;
    std::function<UnixSeconds()> now_;
    FleetClaim claim_;

    // Of the thread, once it runs.
    std::unique_ptr<RedisConnection> connection_;
    std::string last_;  ///< the id up to which all is known; empty: none yet
    std::unordered_map<std::uint64_t, std::uint64_t> numbers_;  ///< the last batch of each other tracker

    mutable Mutex mutex_;
    Condition wake_;
    bool stopping_ SHOAL_GUARDED_BY(mutex_) = false;
    FollowerState state_ SHOAL_GUARDED_BY(mutex_);
    std::thread thread_;
};

}  // namespace shoal::tracker
