#include "client/receive/update/access.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/xattr.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <map>
#include <optional>
#include <random>
#include <system_error>

#include "client/content/private_directory.hpp"
#include "client/receive/update/directories.hpp"
#include "common/posix/current_umask.hpp"
#include "common/posix/file_io.hpp"
#include "common/text/text.hpp"

namespace shoal::client {
namespace {

namespace fs = std::filesystem;

constexpr const char* kAccessAcl = "system.posix_acl_access";
constexpr const char* kDefaultAcl = "system.posix_acl_default";
constexpr const char* kSecurityLabel = "security.selinux";

void require_no_storage_error(const fs::path& path, int result) {
    if (result != 0 && (errno == ENOSPC || errno == EDQUOT || errno == EIO))
        throw file_error(path.string(), errno);
}

/// Calls lgetxattr(2) or llistxattr(2) first for the size. Returns an empty string if it fails.
template <typename Call>
std::string read_sized(const Call& call) {
    const ssize_t size = call(nullptr, 0);
    if (size <= 0) return {};
    std::string bytes(static_cast<std::size_t>(size), '\0');
    const ssize_t count = call(bytes.data(), bytes.size());
    bytes.resize(count < 0 ? 0 : static_cast<std::size_t>(count));
    return bytes;
}

std::string get_xattr(const fs::path& path, const char* name) {
    return read_sized(
        [&](char* out, std::size_t size) { return ::lgetxattr(path.c_str(), name, out, size); });
}

/// An empty value removes an ACL, and leaves a label as it is.
void set_xattr(const fs::path& path, const char* name, const std::string& value) {
    if (!value.empty())
        require_no_storage_error(path, ::lsetxattr(path.c_str(), name, value.data(), value.size(), 0));
    else if (name != kSecurityLabel && !get_xattr(path, name).empty())
        ::lremovexattr(path.c_str(), name);
}

struct stat status_of_staged(const fs::path& path) {
    const auto status = link_status(path);
    if (!status) throw file_error(path.string(), errno);
    return *status;
}

/// Returns whether the entry has the group afterwards.
bool set_owner(const fs::path& path, uid_t owner, gid_t group) {
    const struct stat now = status_of_staged(path);
    if (now.st_uid != owner && ::lchown(path.c_str(), owner, group) == 0) return true;
    return now.st_gid == group || ::lchown(path.c_str(), static_cast<uid_t>(-1), group) == 0;
}

void set_mode(const fs::path& path, mode_t mode, bool has_group) {
    const mode_t wanted = (has_group ? mode : without_group(mode)) & ALLPERMS;
    const struct stat now = status_of_staged(path);
    if (!S_ISLNK(now.st_mode) && (now.st_mode & ALLPERMS) != wanted) change_mode(path, wanted);
}

/// What a directory passes on to the entries that are created in it.
struct Inheritance {
    std::optional<gid_t> group;
    std::string default_acl;
    std::string label;

    explicit Inheritance(const fs::path& directory)
        : default_acl(get_xattr(directory / ".", kDefaultAcl)),
          label(get_xattr(directory / ".", kSecurityLabel)) {
        if (const auto status = link_status(directory / "."); status && (status->st_mode & S_ISGID) != 0)
            group = status->st_gid;
    }
    bool operator==(const Inheritance&) const = default;
};

/// Creates a private directory with the group of the setgid directory `parent`. That is the only way to get a
/// group of which this user is no member.
bool create_directory_through(const fs::path& parent, const fs::path& path) {
    std::random_device random;
    const fs::path temporary = parent / fmt::format(".shoal-{:08x}{:08x}", random(), random());
    if (::mkdir(temporary.c_str(), S_IRWXU) != 0) return false;
    if (::rename(temporary.c_str(), path.c_str()) == 0) return true;
    ::rmdir(temporary.c_str());
    return false;
}

/// Replaces a staged entry by a copy that has inherited the group of the setgid directory `parent`.
bool copy_into_group(const fs::path& entry, const fs::path& parent) {
    const fs::path holder = entry.parent_path() / ".shoal-group";
    delete_all(holder);
    if (!create_directory_through(parent, holder)) return false;
    std::error_code error;
    fs::copy(entry, holder / "copy", fs::copy_options::recursive | fs::copy_options::copy_symlinks, error);
    if (!error && fs::is_directory(fs::symlink_status(entry))) delete_all(entry);
    if (!error) fs::rename(holder / "copy", entry, error);
    delete_all(holder);
    if (error) throw file_error(entry.string(), error.value());
    return true;
}

class AccessAdopter {
  public:
    AccessAdopter(const fs::path& staged, const fs::path& live) : staged_(staged), live_(live) {}

    void adopt(const std::string& path) {
        const fs::path entry = path_below(staged_, path);
        const fs::path target = path_below(live_, path);
        const struct stat status = status_of_staged(entry);
        const Inheritance& wanted = inheritance_of(target.parent_path());
        const auto old = link_status(target);
        const bool replaces = old && !S_ISDIR(old->st_mode) &&
                              (old->st_mode & S_IFMT) == (status.st_mode & S_IFMT) && is_trusted(path, *old);
        if (!replaces && wanted == inheritance_of(entry.parent_path())) return;
        if (wanted.group && (!replaces || old->st_gid == *wanted.group) &&
            !set_owner(entry, status.st_uid, *wanted.group))
            copy_into_group(entry, target.parent_path());
        replaces ? replace(path, status.st_mode, *old) : inherit(path, wanted);
    }

    std::vector<std::string> without_their_group;

  private:
    const Inheritance& inheritance_of(const fs::path& directory) {
        return inheritances_.try_emplace(directory.native(), directory).first->second;
    }

    /// Whoever took a name in a directory such as /tmp must not become the owner of a private file.
    [[nodiscard]] bool is_trusted(std::string_view path, const struct stat& old) const {
        if (old.st_uid == ::geteuid()) return true;
        for (; !path.empty(); path = parent_of(path))
            if (is_untrusted(live_ / path)) return false;
        return !is_untrusted(live_);
    }

    void replace(const std::string& path, mode_t staged_mode, const struct stat& old) {
        const fs::path entry = path_below(staged_, path);
        const bool has_group = set_owner(entry, old.st_uid, old.st_gid);
        if (S_ISLNK(staged_mode)) return;
        for (const char* name : {kAccessAcl, kSecurityLabel})
            set_xattr(entry, name, get_xattr(path_below(live_, path), name));
        mode_t mode = (old.st_mode & ACCESSPERMS) | S_IRUSR;
        if (((mode ^ staged_mode) & S_IXUSR) != 0)
            mode = (mode & DEFFILEMODE) | ((staged_mode & S_IXUSR) != 0 ? (mode & 0444) >> 2 : 0);
        finish(path, mode, has_group);
    }

    void inherit(const std::string& path, const Inheritance& from) {
        const fs::path entry = path_below(staged_, path);
        const struct stat status = status_of_staged(entry);
        const bool has_group =
            set_owner(entry, status.st_uid, from.group.value_or(::getegid())) || !from.group;
        if (S_ISLNK(status.st_mode)) return;
        set_xattr(entry, kSecurityLabel, from.label);
        set_xattr(entry, kAccessAcl, from.default_acl);
        // An ACL takes the place of the umask.
        mode_t mode = from.default_acl.empty() ? ~umask_ : status_of_staged(entry).st_mode;
        mode &= (status.st_mode & S_IXUSR) != 0 ? ACCESSPERMS : DEFFILEMODE;
        if (S_ISDIR(status.st_mode)) {
            set_xattr(entry, kDefaultAcl, from.default_acl);
            for (const std::string& name : names_in(entry)) inherit(child_of(path, name), from);
            if (from.group && has_group) mode |= S_ISGID;
        }
        finish(path, mode, has_group);
    }

    void finish(const std::string& path, mode_t mode, bool has_group) {
        set_mode(path_below(staged_, path), mode, has_group);
        if (!has_group) without_their_group.push_back(path);
    }

    const fs::path& staged_;
    const fs::path& live_;
    const mode_t umask_ = current_umask();
    std::map<std::string, Inheritance> inheritances_;
};

}  // namespace

std::vector<std::string> adopt_access(const fs::path& staged, const fs::path& live,
                                      const UpdatePlan::Paths& paths) {
    AccessAdopter adopter(staged, live);
    for (const std::string& path : paths) adopter.adopt(path);
    return std::move(adopter.without_their_group);
}

void create_directory_for(const fs::path& original, const fs::path& path) {
    if (::mkdir(path.c_str(), S_IRWXU) != 0) throw file_error(path.string(), errno);
    const auto status = link_status(original);
    if (status && (status->st_mode & S_ISGID) != 0 && !set_owner(path, ::geteuid(), status->st_gid))
        create_directory_through(original, path);
}

void copy_attributes(const fs::path& original, const fs::path& copy) {
    const auto status = link_status(original);
    if (!status) return;
    const bool has_group = set_owner(copy, status->st_uid, status->st_gid);
    if (!S_ISLNK(status->st_mode)) {
        for (const char* inherited : {kAccessAcl, kDefaultAcl}) set_xattr(copy, inherited, {});
        const std::string names = read_sized(
            [&](char* out, std::size_t size) { return ::llistxattr(original.c_str(), out, size); });
        for (const std::string_view name : split_at(names, '\0'))
            if (!name.empty()) set_xattr(copy, name.data(), get_xattr(original, name.data()));
        // A copy that belongs to another user must not run as that user.
        const bool keeps_ids =
            S_ISDIR(status->st_mode) || (has_group && status_of_staged(copy).st_uid == status->st_uid);
        set_mode(copy, status->st_mode & (keeps_ids ? ALLPERMS : ACCESSPERMS), has_group);
    }
    const std::array<timespec, 2> times{status->st_atim, status->st_mtim};
    require_no_storage_error(copy, ::utimensat(AT_FDCWD, copy.c_str(), times.data(), AT_SYMLINK_NOFOLLOW));
}

void copy_directories(const fs::path& root, const UpdatePlan::Paths& paths, const fs::path& to) {
    for (const std::string& path : paths) create_directory_for(path_below(root, path), path_below(to, path));
    for (auto path = paths.rbegin(); path != paths.rend(); ++path)
        copy_attributes(path_below(root, *path), path_below(to, *path));
}

}  // namespace shoal::client
