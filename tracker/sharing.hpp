#pragma once

#include <cstdint>
#include <functional>
#include <string>

#include "tracker/access/access_control.hpp"
#include "tracker/channels/channel_feed.hpp"
#include "tracker/model/record.hpp"
#include "tracker/shared/follower.hpp"
#include "tracker/shared/redis_store.hpp"
#include "tracker/store/journal.hpp"
#include "tracker/swarm/swarm_table.hpp"

namespace shoal::tracker {

struct Vitals;

/// Shares what a tracker knows with others through Redis: a journal writes what happens here, a follower
/// takes in what happens there. Both go on by themselves when Redis is away, and begin anew when it is back.
class Sharing final : ChangeSource, ChangeSink, shared::ChannelSink {
  public:
    /// What is shared.
    struct Tables {
        SwarmTable& swarms;
        AccessControl& access;  ///< of torrents that are registered
        ChannelFeed& channels;
        /// Called with the name of a channel that another tracker has changed.
        std::function<void(const std::string&)> on_channel;
    };

    /// @param address  of Redis
    /// @param tracker  this one's number, as in the table's options
    Sharing(const RedisAddress& address, std::uint64_t tracker, const Tables& tables,
            const std::function<UnixSeconds()>& now, const FleetClaim& claim);
    Sharing(const Sharing&) = delete;
    Sharing& operator=(const Sharing&) = delete;
    /// The threads end first, because they call this object.
    ~Sharing() override {
        follower_.stop();
        journal_.stop();
    }

    /// Loads what the others have, and begins. Throws Error where Redis cannot be used: kUsage where it never
    /// will (password, other data, version), else kFailed.
    /// @param optional  begin alone then, with a word in the log
    void start(bool optional);
    void stop();
    void add_to(Vitals& vitals) const;

  private:
    /// What the other trackers are told.
    void take_changes(Changes& changes) override;
    // Their news, for the table; and for the access lists what an operator registered there.
    void take(const SwarmRecord& record, std::optional<std::uint64_t> from) override;
    void take(const PeerRecord& record, bool kept) override { tables_.swarms.merge(record, now_(), kept); }
    void take(const RemovedPeer& removed) override { tables_.swarms.merge(removed); }
    // Their news of channels. Nothing of it is believed that is not signed by the root's keys.
    void take(const ChannelRecord& record, const std::vector<ReleaseRecord>& releases) override;
    bool take(const ReportRecord& record) override;
    void take(const EventRecord& record) override { tables_.channels.merge(record); }
    void remove_channel(const std::string& name) override {
        tables_.channels.remove(name);
        tables_.on_channel(name);
    }

    RedisAddress address_;
    Tables tables_;
    std::function<UnixSeconds()> now_;
    RedisStore store_;
    Journal journal_;
    Follower follower_;
};

}  // namespace shoal::tracker
