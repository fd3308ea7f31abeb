#pragma once

#include <functional>
#include <set>
#include <string>
#include <string_view>

namespace shoal::client {

/// The renames that turn an existing tree into the new version. Paths are relative, and the root's is empty.
struct UpdatePlan {
    using Paths = std::set<std::string, std::less<>>;

    Paths incoming;  ///< entries that come from the staged tree, with all below them
    Paths outgoing;  ///< existing entries that leave, with all below them
    Paths merged;    ///< the directories above those, which stay
    Paths atomic;    ///< merged directories with several changes that must appear in one step
    /// The staged tree is complete, and its copies of the entries that stay join the replaced entries.
    bool keeps_old = false;

    /// Whether the entry comes from the staged tree.
    [[nodiscard]] bool replaces(std::string_view path) const;
    /// Whether the update renames or links the entry, which changes its ctime.
    [[nodiscard]] bool changes_ctime_of(std::string_view path) const;
};

/// Makes the deepest directory that contains all changes atomic, unless one rename is enough. This function
/// does no I/O.
/// @param incoming, outgoing  may include entries that are below others
/// @param pinned  directories that must not move. Each of their entries is planned by itself.
UpdatePlan plan_update(UpdatePlan::Paths incoming, UpdatePlan::Paths outgoing,
                       const UpdatePlan::Paths& pinned = {});

}  // namespace shoal::client
