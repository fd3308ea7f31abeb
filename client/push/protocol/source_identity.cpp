#include "client/push/protocol/source_identity.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <sys/vfs.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <optional>
#include <system_error>

#include "client/content/existing_content.hpp"
#include "client/content/verified_note.hpp"
#include "client/push/protocol/network_settings.hpp"
#include "common/base/digest.hpp"
#include "common/base/error.hpp"
#include "common/posix/file_io.hpp"
#include "common/posix/local_file_system.hpp"
#include "manifest/path_rules.hpp"

namespace shoal::client::push {
namespace {

std::optional<FileIdentity> identify(const std::filesystem::path& path) {
    struct stat file {};
    struct statfs system {};
    if (::stat(path.c_str(), &file) != 0 || ::statfs(path.c_str(), &system) != 0) return std::nullopt;
    return FileIdentity{file.st_dev, file.st_ino, nanoseconds_of(file.st_mtim), is_local(system)};
}

class SourceComparison {
  public:
    SourceComparison(const SourceIdentity& source, const std::function<bool(const Probe&)>& origin_sees)
        : source_(source), origin_sees_(origin_sees) {}

    /// Compares `path` with the source, or with its ancestor of that level.
    [[nodiscard]] Sameness compare(const std::filesystem::path& path, std::size_t level) const {
        const Sameness by_numbers = compare_numbers(path, level);
        if (by_numbers != Sameness::kUnproven || !origin_sees_) return by_numbers;
        // A probe in the parent leaves the source untouched.
        const std::filesystem::path parent = path.parent_path();
        const bool has_parent =
            level < source_.ancestors.size() && compare_numbers(parent, level + 1) != Sameness::kDifferent;
        if (const Sameness result = has_parent ? probe(parent, level + 1) : by_numbers;
            result != Sameness::kUnproven)
            return result;
        struct stat before {};
        if (::stat(path.c_str(), &before) != 0) return by_numbers;
        const Sameness result = probe(path, level);
        const std::array<timespec, 2> times{before.st_atim, before.st_mtim};
        if (result != Sameness::kUnproven) ::utimensat(AT_FDCWD, path.c_str(), times.data(), 0);
        return result;
    }

  private:
    /// Network file systems keep inode numbers but not device numbers.
    [[nodiscard]] Sameness compare_numbers(const std::filesystem::path& path, std::size_t level) const {
        const FileIdentity& there = level == 0 ? source_.root : source_.ancestors[level - 1];
        const auto here = identify(path);
        if (!here || here->inode != there.inode) return Sameness::kDifferent;
        if (here->device == there.device) {
            if (source_.boot.empty() || boot_.empty()) return Sameness::kUnproven;
            if (source_.boot == boot_) return Sameness::kSame;
        }
        return here->local && there.local ? Sameness::kDifferent : Sameness::kUnproven;
    }

    [[nodiscard]] Sameness probe(const std::filesystem::path& directory, std::size_t level) const {
        const Probe probe{level, ".shoal-" + sha1_hex(random_key())};
        const std::filesystem::path file = directory / probe.name;
        if (FileDescriptor(::open(file.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, S_IRUSR)).get() < 0)
            return Sameness::kUnproven;
        const bool seen = origin_sees_(probe);
        ::unlink(file.c_str());
        return seen ? Sameness::kSame : Sameness::kDifferent;
    }

    const SourceIdentity& source_;
    const std::function<bool(const Probe&)>& origin_sees_;
    const std::string boot_ = boot_of_machine();
};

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

bool sees_probe(std::filesystem::path source, const Probe& probe) {
    for (std::uint64_t level = 0; level < probe.level && source.has_relative_path(); ++level)
        source = source.parent_path();
    return manifest::is_working_directory(probe.name) && !probe.name.contains('/') &&
           is_there(source / probe.name);
}

Sameness compare_with_source(const SourceIdentity& source, const std::filesystem::path& destination,
                             bool files_only, const std::function<bool(const Probe&)>& origin_sees) {
    const SourceComparison comparison(source, origin_sees);
    const auto overlap = [&](std::string_view why) {
        return Error(ExitCode::kFileSystem, destination.string(), why, "choose another directory with --to");
    };
    const Sameness root = comparison.compare(destination, 0);
    if (root != Sameness::kDifferent || files_only) return root;
    for (std::size_t level = 1; level <= source.ancestors.size(); ++level)
        if (comparison.compare(destination, level) != Sameness::kDifferent)
            throw overlap("contains the source, which replacing it would delete");
    std::error_code ignored;  // the download reports a directory that cannot be reached
    for (auto path = std::filesystem::weakly_canonical(destination.parent_path(), ignored);
         path.has_relative_path(); path = path.parent_path()) {
        const Sameness above = comparison.compare(path, 0);
        if (above == Sameness::kSame ||
            (above == Sameness::kUnproven &&
             identify(path).value_or(FileIdentity()).modified_ns == source.root.modified_ns))
            throw overlap("is inside the source");
    }
    return Sameness::kDifferent;
}

}  // namespace shoal::client::push
