#include "client/push/source_identity.hpp"

#include <linux/magic.h>
#include <sys/stat.h>
#include <sys/vfs.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <optional>
#include <system_error>

#include "client/content/verified_note.hpp"
#include "common/base/error.hpp"
#include "common/posix/file_io.hpp"

namespace shoal::client::push {
namespace {

std::optional<FileIdentity> identify(const std::filesystem::path& path) {
    constexpr std::uint32_t kZfsMagic = 0x2fc12fc1;
    constexpr std::array<std::uint32_t, 7> kLocal{
        EXT4_SUPER_MAGIC, XFS_SUPER_MAGIC, BTRFS_SUPER_MAGIC, OVERLAYFS_SUPER_MAGIC,
        F2FS_SUPER_MAGIC, TMPFS_MAGIC,     kZfsMagic};
    struct stat file {};
    struct statfs system {};
    if (::stat(path.c_str(), &file) != 0 || ::statfs(path.c_str(), &system) != 0) return std::nullopt;
    return FileIdentity{file.st_dev, file.st_ino, nanoseconds_of(file.st_mtim),
                        std::ranges::count(kLocal, static_cast<std::uint32_t>(system.f_type)) > 0};
}

enum class Sameness { kDifferent, kPossible, kSame };

/// Network file systems keep inode numbers but not device numbers. Machines that were cloned from one image
/// have equal inode numbers too, but on local file systems.
Sameness compare(const FileIdentity& there, const std::optional<FileIdentity>& here, bool same_machine) {
    if (!here || here->inode != there.inode) return Sameness::kDifferent;
    if (same_machine && here->device == there.device) return Sameness::kSame;
    if (here->local && there.local) return Sameness::kDifferent;
    return here->modified_ns == there.modified_ns ? Sameness::kSame : Sameness::kPossible;
}

}  // namespace

SourceIdentity identify_source(const std::filesystem::path& source) {
    const auto root = identify(source);
    if (!root) throw file_error(source.string(), errno);
    SourceIdentity identity{boot_of_machine(), *root, {}};
    for (std::filesystem::path path = source; path.has_relative_path();) {
        path = path.parent_path();
        if (const auto ancestor = identify(path)) identity.ancestors.push_back(*ancestor);
    }
    return identity;
}

bool is_the_source(const SourceIdentity& source, const std::filesystem::path& destination, bool files_only) {
    const bool same_machine = source.boot == boot_of_machine();
    const auto overlap = [&](std::string_view why) {
        return Error(ExitCode::kFileSystem, destination.string(), why, "choose another directory with --to");
    };
    const auto here = identify(destination);
    const Sameness root = compare(source.root, here, same_machine);
    if (root == Sameness::kSame) return true;
    if (root == Sameness::kPossible) throw overlap("seems to be the source, on a shared file system");
    if (files_only) return false;
    for (const FileIdentity& ancestor : source.ancestors)
        if (compare(ancestor, here, same_machine) != Sameness::kDifferent)
            throw overlap("contains the source, which replacing it would delete");
    std::error_code ignored;  // the download reports a directory that cannot be reached
    for (auto path = std::filesystem::weakly_canonical(destination.parent_path(), ignored);
         path.has_relative_path(); path = path.parent_path())
        if (compare(source.root, identify(path), same_machine) == Sameness::kSame)
            throw overlap("is inside the source");
    return false;
}

}  // namespace shoal::client::push
