#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "channel/head.hpp"
#include "channel/ratchet.hpp"
#include "channel/root.hpp"
#include "client/channels/follow/follow_record.hpp"

namespace shoal::daemon {

enum class HeadSource { kOperator, kTracker, kPeer };

/// Whom a follower believes, and the newest head that it does. A FollowRecord has what survives of it.
class TrustedHead {
  public:
    /// Throws Error (kRefused) for a record whose root, ratchet or head is damaged.
    explicit TrustedHead(const FollowRecord& record);
    void write_to(FollowRecord& record) const;

    [[nodiscard]] const channel::Root& root() const { return root_.root; }
    [[nodiscard]] const std::optional<channel::SignedHead>& head() const { return head_; }
    /// Heads that were not believed, each one once.
    [[nodiscard]] std::int64_t refused() const { return refused_; }

    struct Answer {
        bool is_new = false;  ///< it is head() now
        std::string why;      ///< why it is not believed; empty: it is, or is known
        /// The head before it was only renewed or followed by newer releases, so its release is still valid.
        bool continues = false;
    };
    /// An older head is neither logged nor counted if its source may simply be behind: a peer at any time,
    /// and a tracker for a minute after the head has changed.
    /// @param tracker_now  the clock of the tracker that has sent it; 0: unknown
    Answer offer(std::string_view head, channel::UnixSeconds now, HeadSource source,
                 channel::UnixSeconds tracker_now = 0);
    /// Why a later head with a valid signature is not accepted, and what to do; empty: there is none.
    [[nodiscard]] const std::string& standstill() const { return standstill_; }
    /// Returns the head for a tracker that may have lost it. It is empty at first, so that the head does not
    /// overtake the publisher on its way to a second tracker.
    [[nodiscard]] std::string for_trackers(channel::UnixSeconds now) const;
    /// The next root, of which the old one's keys tell whether it may be believed. False: it may not.
    bool offer_root(std::string_view file);
    /// Without that question.
    void use_root(channel::SignedRoot root);
    /// What was refused last, which another root may believe; empty: nothing.
    [[nodiscard]] std::string take_refused() { return std::exchange(last_bad_, {}); }
    void forget_head() { head_.reset(); }

  private:
    channel::SignedRoot root_;
    channel::Ratchet ratchet_;
    std::optional<channel::SignedHead> head_;
    std::string head_bytes_;  ///< as it came
    std::string last_bad_;    ///< the head that was refused last: that is logged and counted once
    std::string standstill_;
    std::int64_t refused_ = 0;
    channel::UnixSeconds accepted_at_ = 0;
    channel::UnixSeconds replaced_at_ = 0;
    bool same_root_ = false;  ///< head_ is known to have been accepted under root_
};

}  // namespace shoal::daemon
