#include "common/posix/local_user.hpp"

#include <endian.h>
#include <grp.h>
#include <linux/posix_acl.h>
#include <linux/posix_acl_xattr.h>
#include <pwd.h>
#include <sys/stat.h>
#include <sys/xattr.h>
#include <unistd.h>

#include <array>
#include <cerrno>

#include "common/text/text.hpp"

namespace shoal {
namespace {

/// An entry of the account database, found by a function such as getpwuid_r.
template <class Entry>
class AccountEntry {
  public:
    template <class Lookup, class Key>
    AccountEntry(Lookup lookup, Key key) {
        while (lookup(key, &entry_, texts_.data(), texts_.size(), &found_) == ERANGE)
            texts_.resize(2 * texts_.size());
    }
    AccountEntry(const AccountEntry&) = delete;
    AccountEntry& operator=(const AccountEntry&) = delete;

    explicit operator bool() const { return found_ != nullptr; }
    const Entry* operator->() const { return &entry_; }

  private:
    Entry entry_{};
    Entry* found_ = nullptr;
    std::vector<char> texts_ = std::vector<char>(4096);
};

/// The access check of acl(5). With an ACL, the mode's group bits are its mask.
/// @param wanted  R_OK or X_OK
bool grants_access(const LocalUser& user, const std::filesystem::path& path, unsigned wanted) {
    struct stat file {};
    if (::stat(path.c_str(), &file) != 0) return false;
    if (file.st_uid == user.id) return (file.st_mode >> 6U & wanted) != 0;
    const bool group_bit = (file.st_mode >> 3U & wanted) != 0;
    const bool other_bit = (file.st_mode & wanted) != 0;
    struct {
        posix_acl_xattr_header header;
        std::array<posix_acl_xattr_entry, 512> entries;
    } acl{};
    if (::getxattr(path.c_str(), "system.posix_acl_access", &acl, sizeof acl) < 0)
        return errno != ERANGE && (user.is_member(file.st_gid) ? group_bit : other_bit);
    std::optional<bool> as_member;
    for (const posix_acl_xattr_entry& entry : acl.entries) {
        const unsigned tag = le16toh(entry.e_tag);
        const unsigned id = tag == ACL_GROUP_OBJ ? file.st_gid : le32toh(entry.e_id);
        const bool granted = group_bit && (le16toh(entry.e_perm) & wanted) != 0;
        if (tag == ACL_USER && id == user.id) return granted;
        if ((tag == ACL_GROUP_OBJ || tag == ACL_GROUP) && user.is_member(id))
            as_member = as_member.value_or(false) || granted;
    }
    return as_member.value_or(other_bit);
}

}  // namespace

bool LocalUser::may_read(const std::filesystem::path& path) const {
    std::error_code error;
    std::filesystem::path existing = path;
    while (!std::filesystem::exists(existing, error) && !error && existing.has_relative_path())
        existing = existing.parent_path();
    // The directories that lead to a symbolic link count, and so do those that lead to its target.
    for (std::filesystem::path step : {existing, std::filesystem::canonical(existing, error)}) {
        while (step.has_relative_path()) {
            step = step.parent_path();
            if (!grants_access(*this, step, X_OK)) return false;
        }
    }
    return !error && grants_access(*this, existing, R_OK);
}

LocalUser account_of(uid_t user) {
    LocalUser found{user, {}};
    const AccountEntry<passwd> account(::getpwuid_r, user);
    if (!account) return found;
    int count = 1;
    do {
        found.groups.resize(static_cast<std::size_t>(count));
    } while (::getgrouplist(account->pw_name, account->pw_gid, found.groups.data(), &count) < 0);
    found.groups.resize(static_cast<std::size_t>(count));
    return found;
}

std::string account_name(uid_t user) {
    const AccountEntry<passwd> account(::getpwuid_r, user);
    return account ? account->pw_name : std::to_string(user);
}

bool is_system_account(uid_t user) {
    constexpr uid_t kFirstOrdinaryUser = 1000;
    if (user >= kFirstOrdinaryUser) return false;
    const AccountEntry<passwd> account(::getpwuid_r, user);
    const std::string_view shell = account ? account->pw_shell : "";
    return shell.ends_with("/nologin") || shell.ends_with("/false");
}

std::optional<uid_t> find_user(const std::string& name) {
    const AccountEntry<passwd> account(::getpwnam_r, name.c_str());
    return account ? account->pw_uid : parse_number<uid_t>(name);
}

std::optional<gid_t> find_group(const std::string& name) {
    const AccountEntry<group> entry(::getgrnam_r, name.c_str());
    return entry ? entry->gr_gid : parse_number<gid_t>(name);
}

}  // namespace shoal
