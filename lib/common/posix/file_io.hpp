#pragma once

#include <sys/stat.h>

#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <string>
#include <string_view>

#include "common/base/error.hpp"
#include "common/posix/file_descriptor.hpp"

namespace shoal {

enum class Overwrite { kNo, kYes };

/// The whole file. Throws Error (kFileSystem) where it can't be read or is larger than `max_bytes`; "-" is
/// standard input.
std::string read_file(const std::filesystem::path& path, std::size_t max_bytes);

/// All of `content` or nothing: written to a temporary file beside `path`, flushed to disk, then renamed.
/// Throws Error (kFileSystem); with Overwrite::kNo also where `path` exists. Nothing is left behind on
/// failure.
/// @param mode  of the new file, less what the process's umask takes away
void write_file_atomically(const std::filesystem::path& path, std::string_view content, Overwrite overwrite,
                           unsigned mode = 0666);

/// Makes a finished rename or creation in `folder` durable. Failures are ignored on purpose: some file
/// systems cannot sync a folder, and the content itself is already safe.
void sync_folder(const std::filesystem::path& folder);

/// The base of a temporary name for `path`: its own, or a hash of a long one, since most file systems end
/// names at 255 bytes.
std::string name_to_grow_under(const std::filesystem::path& path);
/// @return 0 or errno
int write_all(int file, std::string_view bytes);

/// file_error(path, EEXIST) for the commands that have --force.
Error replaceable_error(std::string_view path);

/// Opens a directory for reading. On failure the descriptor is negative and errno is set.
FileDescriptor open_directory(const std::filesystem::path& path);

/// Creates a directory and its parents. Throws Error (kFileSystem).
void make_directories(const std::filesystem::path& path);

/// Creates one directory unless the name is taken. Throws Error (kFileSystem).
/// @return false if something else has the name, even a symbolic link to a directory
bool make_real_directory(const std::filesystem::path& path);

/// chmod(2) for a mode that was derived from stat(2). Where the process may not set the setuid and setgid
/// bits, as under systemd's RestrictSUIDSGID, it clears them: a directory inherits the setgid bit from its
/// parent.
/// @return 0 or errno
int change_mode(const std::filesystem::path& path, mode_t mode);

/// Deletes a file, or a directory with its content, if it exists. Throws Error (kFileSystem).
void delete_recursively(const std::filesystem::path& path);

/// Whether both names exist and have the same inode. Symbolic links are not followed.
bool is_same_inode(const std::filesystem::path& one, const std::filesystem::path& other);

/// A time of stat(2) in nanoseconds since 1970.
inline std::int64_t nanoseconds_of(const timespec& time) {
    return std::int64_t{time.tv_sec} * 1'000'000'000 + time.tv_nsec;
}

/// The inverse of nanoseconds_of().
inline timespec timespec_of(std::int64_t time_ns) {
    constexpr std::int64_t kSecond = 1'000'000'000;
    const std::int64_t rest = time_ns % kSecond;
    return rest < 0 ? timespec{time_ns / kSecond - 1, rest + kSecond} : timespec{time_ns / kSecond, rest};
}

}  // namespace shoal
