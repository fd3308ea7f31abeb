#pragma once

#include <sys/types.h>

#include <algorithm>
#include <filesystem>
#include <optional>
#include <string>
#include <vector>

namespace shoal {

/// A user of this machine.
struct LocalUser {
    uid_t id = 0;
    std::vector<gid_t> groups;

    [[nodiscard]] bool is_member(gid_t group) const { return std::ranges::count(groups, group) > 0; }
    /// Whether the modes and POSIX ACLs of `path` and of the directories above it let this user read it. If
    /// it does not exist, the nearest directory that does stands in for it.
    [[nodiscard]] bool may_read(const std::filesystem::path& path) const;
};

/// The user with the groups that the account database lists.
LocalUser account_of(uid_t user);
/// The number, if the user has no name.
std::string account_name(uid_t user);
/// Whether the user is a service's, and no person's: its ID is below 1000, and it has no login shell.
bool is_system_account(uid_t user);

/// Both take a name or a number.
std::optional<uid_t> find_user(const std::string& name);
std::optional<gid_t> find_group(const std::string& name);

}  // namespace shoal
