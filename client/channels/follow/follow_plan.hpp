#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "channel/head.hpp"
#include "channel/root.hpp"
#include "client/channels/follow/follow_record.hpp"
#include "client/daemon/api/channels.hpp"

/// The decisions of a Follower. Nothing here reads a disk or a clock.
namespace shoal::daemon {

/// What a follower remembers between its decisions. A restart forgets it.
struct PlanState {
    /// Is used before the head's release: a superseded one whose download has begun, a substitute, or the
    /// last healthy one during its repair.
    std::optional<channel::ReleaseName> interim{};
    std::optional<channel::ReleaseName> checked{};  ///< has passed --check, and is not current yet
    bool previous_rejected = false;  ///< the release before a rejected one has failed its check too
    bool unserved = false;  ///< nothing arrives of the due release, so a staged one is downloaded first
    bool skipped = false;   ///< a long download was abandoned, and none has ended since
};

/// Which release a host is to have.
struct Assignment {
    const FollowRecord& record;
    const channel::Root& root;
    const channel::Head* head = nullptr;  ///< the newest trusted one; null: none
    std::string_view host;
    PlanState state{};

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
    [[nodiscard]] bool postpones_newest() const {
        return state.interim || (has_two_downloads() && !state.unserved);
    }
    /// Whether the head's release is here completely.
    [[nodiscard]] bool has_newest() const { return head != nullptr && has(head->newest()); }
    [[nodiscard]] bool has(const channel::ReleaseName& release) const;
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

/// The work that is under way.
struct Activity {
    FollowAction action{};  ///< a repair is a kDownload once it has begun
    bool advances = true;   ///< it has neither failed nor been without data for some seconds
    bool is_far_from_done = false;
    bool is_stalled = false;  ///< it has had no data or no space for a while
};

/// What a follower has found on its host.
struct Observed {
    Activity activity{};
    bool has_check = false;                       ///< there is a --check program
    const LocalRelease* current = nullptr;        ///< that `current` leads to
    std::vector<channel::ReleaseName> damaged{};  ///< complete releases whose files have changed
    bool current_differs = false;                 ///< from its release, with Placement::kExchange
    bool may_repair_current = true;               ///< see RepairLimit
    bool obstructed = false;                      ///< `current` has files that belong to no release

    [[nodiscard]] bool is_damaged(const LocalRelease& release) const;
    /// Whether the current release stays wrong, because it was repaired too often.
    [[nodiscard]] bool keeps_changing() const;
};

struct Plan {
    FollowAction action;  ///< equals that of the Activity if that is to go on
    PlanState state;
    /// `current` is missing, and is to lead to this release until the next switch.
    const LocalRelease* restore = nullptr;
};

Plan plan(Assignment assignment, const Observed& observed);

/// Whether plan() would give up the download of the interim release.
bool abandons_interim(const Assignment& assignment, const Activity& activity);

// These record an event in `record`, which is that of the assignment, and return the next state.

/// A newer head has replaced that of `before`.
/// @param continues  it only adds releases
PlanState after_head(const Assignment& before, const channel::Head& head, bool continues,
                     const Activity& activity, FollowRecord& record);
PlanState after_failed_check(Assignment assignment, const channel::ReleaseName& release,
                             const std::string& why, FollowRecord& record);
/// --on-switch or the first --health has failed.
PlanState after_failed_switch(const Assignment& assignment, LocalRelease& release, const std::string& why,
                              FollowRecord& record);

/// The state of the head's release, apart from failures that the record does not hold.
FollowState state_of(const Assignment& assignment, const LocalRelease* current);

}  // namespace shoal::daemon
