#include "client/channels/follow/trusted_head.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>

#include "common/base/error.hpp"
#include "common/base/log.hpp"
#include "common/text/units.hpp"

namespace shoal::daemon {
namespace {

constexpr channel::UnixSeconds kTrackerLag = 60;

bool only_advances(const channel::Head& before, const channel::Head& next) {
    if (before.staged() || next.staged()) return false;
    const std::int64_t heads = next.sequence - before.sequence;
    // Heads may have been missed. A rollback among them has used a sequence number without adding a release.
    return next.release - before.release == heads || (heads == 1 && next.newest() == before.newest());
}

std::string expiry_reason(const channel::Head& head, const channel::Root& root, channel::UnixSeconds now,
                          channel::UnixSeconds tracker_now) {
    // The tracker's time is older than this host's by the delay of its message.
    constexpr channel::UnixSeconds kMaxDelay = 5;
    if (tracker_now != 0 && tracker_now < std::min(head.expires, root.expires) &&
        now - tracker_now > kMaxDelay)
        return fmt::format(
            "this host's clock is {} ahead of the tracker's, so the head seems expired: correct it",
            format_duration(std::chrono::seconds(now - tracker_now)));
    if (root.expires <= now) return "the channel's root has expired: run 'shoal channel renew'";
    return fmt::format("the head of release {} has expired: run 'shoal channel renew'", head.release);
}

}  // namespace

TrustedHead::TrustedHead(const FollowRecord& record)
    : root_(channel::read_signed_root(record.root, "the channel's file")),
      ratchet_(root_.root, record.ratchet, "what was seen of it"),
      head_bytes_(record.head) {
    if (!record.head.empty()) head_ = channel::read_head(record.head, "its head");
}

void TrustedHead::write_to(FollowRecord& record) const {
    record.root = channel::write_signed_root(root_);
    record.ratchet = ratchet_.write();
    record.head = head_bytes_;
}

TrustedHead::Answer TrustedHead::offer(std::string_view bytes, channel::UnixSeconds now, HeadSource source,
                                       channel::UnixSeconds tracker_now) {
    Answer answer;
    if (bytes == head_bytes_) return answer;
    try {
        const channel::SignedHead head = channel::read_head(bytes, "a head");
        const channel::Decision decision = ratchet_.offer(head, now);
        if (decision.verdict == channel::Verdict::kKnown) return answer;
        answer = {decision.verdict == channel::Verdict::kNew, decision.why};
        // Only a tracker tells its time, so its reason is the better one.
        if (decision.verdict == channel::Verdict::kExpired &&
            (standstill_.empty() || source == HeadSource::kTracker))
            standstill_ = expiry_reason(head.head, root(), now, tracker_now);
        const bool may_lag = source == HeadSource::kPeer ||
                             (source == HeadSource::kTracker && std::abs(now - replaced_at_) < kTrackerLag);
        if (decision.verdict == channel::Verdict::kOlder && may_lag) return answer;
        if (answer.is_new) {
            answer.continues =
                std::exchange(same_root_, true) && head_ && only_advances(head_->head, head.head);
            if (head_) replaced_at_ = now;
            head_ = head;
            accepted_at_ = now;
            standstill_.clear();
            head_bytes_ = bytes;
        }
    } catch (const Error& failure) {
        answer.why = failure.what();
    }
    // It comes again and again, and may be believed one day: with a new root, or another clock.
    if (!answer.why.empty() && std::exchange(last_bad_, bytes) != bytes) {
        ++refused_;
        log::warning("head refused", {{"channel", root().name}, {"why", answer.why}});
    }
    return answer;
}

std::string TrustedHead::for_trackers(channel::UnixSeconds now) const {
    constexpr channel::UnixSeconds kPublisherLead = 2;
    return head_ && std::abs(now - accepted_at_) >= kPublisherLead ? head_bytes_ : std::string();
}

bool TrustedHead::offer_root(std::string_view file) {
    try {
        channel::SignedRoot next = channel::read_signed_root(file, "a new root");
        if (next.root.version <= root().version) return false;
        channel::check_successor(root_, next);
        use_root(std::move(next));
        return true;
    } catch (const Error& failure) {
        log::warning("root refused", {{"channel", root().name}, {"why", failure.what()}});
        return false;
    }
}

void TrustedHead::use_root(channel::SignedRoot next) {
    if (next.root.version < root().version || next.bytes == root_.bytes) return;
    ratchet_ = channel::Ratchet(next.root, ratchet_.write(), "what was seen of it");
    root_ = std::move(next);
    same_root_ = false;
    log::info("new root", {{"channel", root().name}, {"version", std::to_string(root().version)}});
}

}  // namespace shoal::daemon
