#pragma once

#include <optional>
#include <string_view>

#include "channel/head.hpp"
#include "channel/root.hpp"
#include "client/channels/follow/follow_record.hpp"
#include "client/daemon/api/channels.hpp"

/// The decisions of a Follower. Nothing here reads a disk or a clock.
namespace shoal::daemon {

/// Which release a host is to have.
struct Assignment {
    const FollowRecord& record;
    const channel::Root& root;
    const channel::Head* head = nullptr;  ///< the newest trusted one; null: none
    std::string_view host;
    std::optional<channel::ReleaseName> begun{};  ///< superseded, but switched to before the head's release
    bool previous_rejected = false;  ///< the release before a rejected one has failed its check too
    bool unserved = false;  ///< nothing arrives of the due release, so a staged one is downloaded first

    /// The release that the head assigns to this host; none: the first one is for others.
    [[nodiscard]] std::optional<channel::ReleaseName> due() const;
    /// Whether this host has rejected that release.
    [[nodiscard]] bool gave_up() const { return head != nullptr && record.given_up == head->sequence; }
    /// What `current` is to be; none: whatever it is. After a rejection it is the last release that was
    /// healthy here, or else the stable one.
    [[nodiscard]] std::optional<channel::ReleaseName> goal() const;
    /// The fleet's stable release, as signed with the due one. Until it is here, its number may be 0.
    [[nodiscard]] std::optional<channel::ReleaseName> stable() const;
    /// The release to use while nobody serves the due one; none: the host keeps what it has.
    [[nodiscard]] std::optional<channel::ReleaseName> substitute(const LocalRelease* current) const;
    /// Whether the fleet has returned to the due release. A host stays with that even if its service fails.
    [[nodiscard]] bool is_return() const;
    /// Whether the rejection also holds under the next head, as it does after a renewal.
    [[nodiscard]] bool still_rejects(const channel::Head& next) const;
    /// Whether the release must not be deleted.
    [[nodiscard]] bool wants(const channel::ReleaseName& release) const;
    /// Whether it lacks both the due release and a staged one.
    [[nodiscard]] bool has_two_downloads() const;
    /// Whether it downloads another release first, and turns to the head's release if that fails.
    [[nodiscard]] bool postpones_newest() const { return begun || (has_two_downloads() && !unserved); }
    /// Whether the head's release is here completely.
    [[nodiscard]] bool has_newest() const { return head != nullptr && has(head->newest()); }
    [[nodiscard]] bool has(const channel::ReleaseName& release) const;
};

/// What was found in the channel's directory.
struct DiskState {
    const LocalRelease* current = nullptr;  ///< that `current` leads to
    bool goal_needs_repair = false;
};

struct FollowAction {
    enum class Kind {
        kNothing,
        kDownload,
        kRepair,  ///< verify its directory, and download what differs
        kCheck,   ///< run --check
        kSwitch   ///< point `current` to it, and run --on-switch and --health
    };
    Kind kind = Kind::kNothing;
    channel::ReleaseName release{};

    bool operator==(const FollowAction&) const = default;
};

/// @param has_check  whether the host has a --check program
FollowAction next_action(const Assignment& assignment, const DiskState& disk, bool has_check);

/// The state of the head's release, apart from failures that the record does not hold.
FollowState state_of(const Assignment& assignment, const LocalRelease* current);

}  // namespace shoal::daemon
