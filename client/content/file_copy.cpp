#include "client/content/file_copy.hpp"

#include <fcntl.h>
#include <linux/fs.h>
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdint>
#include <system_error>

#include "client/content/existing_content.hpp"
#include "client/content/free_space.hpp"
#include "common/base/error.hpp"
#include "common/base/log.hpp"
#include "common/posix/copy_bytes.hpp"
#include "common/posix/file_io.hpp"
#include "common/posix/lost_writes.hpp"

namespace shoal::client {

namespace fs = std::filesystem;

namespace {

FileDescriptor open_file(const fs::path& path, int flags) {
    return FileDescriptor(::open(path.c_str(), flags | O_CLOEXEC, 0666));
}

struct UnreadableFile : Error {
    UnreadableFile(const fs::path& path, int reason) : Error(file_error(path.string(), reason)) {}
};

}  // namespace

void copy_content(const manifest::Manifest& manifest, const fs::path& from, const fs::path& to,
                  const manifest::CreateProgressFunction& progress) {
    std::uint64_t done = 0;
    for (const manifest::FileEntry& file : manifest.files) {
        const fs::path older = file_path(manifest, file, from);
        if (std::error_code ignored;
            file.pad || !file.symlink.empty() || !fs::is_regular_file(older, ignored))
            continue;
        try {
            copy_file_start(older, file_path(manifest, file, to), file.size, [&](const auto& copied) {
                return progress({done + copied.bytes_done, manifest.total_size});
            });
        } catch (const UnreadableFile& error) {
            log::warning("cannot reuse a file", {{"why", error.what()}});
        }
        done += file.size;
    }
}

bool clone_file(int from, int to) {
    return ::ioctl(to, FICLONE, from) == 0;
}

bool reflink_file(const fs::path& from, const fs::path& to) {
    const FileDescriptor source = open_file(from, O_RDONLY);
    FileDescriptor target = open_file(to, O_WRONLY | O_CREAT | O_EXCL);
    if (target.get() < 0) return false;
    if (source.get() >= 0 && clone_file(source.get(), target.get()) && target.close() == 0) return true;
    ::unlink(to.c_str());
    return false;
}

void require_space_for_copy(const manifest::Manifest& manifest, const std::filesystem::path& to) {
    const auto free = FreeSpace::of(to.parent_path());
    // Finding what is already there costs a stat for each file, and matters only if the whole does not fit.
    std::uint64_t whole = kSpaceForNotes;
    for (const manifest::FileEntry& file : manifest.files) whole += file.size;
    if (!free || whole <= free->bytes()) return;
    const auto shortage =
        free->shortage(manifest.name, missing_space(manifest, to) + kSpaceForNotes, 0, "free some space");
    if (shortage && !supports_reflinks(to.parent_path())) throw NoSpaceError(*shortage);
}

bool supports_reflinks(const fs::path& directory) {
    const FileDescriptor from = open_file(directory, O_TMPFILE | O_RDWR);
    const FileDescriptor to = open_file(directory, O_TMPFILE | O_RDWR);
    return clone_file(from.get(), to.get());
}

void copy_file_start(const fs::path& from, const fs::path& to, std::uint64_t size,
                     const manifest::CreateProgressFunction& progress) {
    struct stat info {};
    const auto held = static_cast<std::uint64_t>(::lstat(to.c_str(), &info) == 0 ? info.st_size : 0);
    if (held > 0 && held >= size) return;
    const FileDescriptor source = open_file(from, O_RDONLY);
    if (source.get() < 0 || ::fstat(source.get(), &info) != 0) throw UnreadableFile(from, errno);
    make_directories(to.parent_path());
    FileDescriptor target = open_file(to, O_WRONLY | O_CREAT);
    if (target.get() < 0) throw file_error(to.string(), errno);
    if (held > 0 || !clone_file(source.get(), target.get())) {
        constexpr std::uint64_t kStep = 16u << 20;  // between two reports of progress
        const std::uint64_t end = std::min(size, static_cast<std::uint64_t>(info.st_size));
        for (std::uint64_t at = held; at < end; at += kStep) {
            const std::uint64_t bytes = std::min(kStep, end - at);
            copy_range(from, at, to, at, bytes);
            if (!progress({at + bytes, size}))
                throw Error(ExitCode::kInterrupted, to.string(), "interrupted");
        }
    }
    if (::ftruncate(target.get(), static_cast<off_t>(size)) != 0) throw file_error(to.string(), errno);
    close_written(target, to);
}

void copy_range(const std::filesystem::path& from, std::uint64_t from_offset, const std::filesystem::path& to,
                std::uint64_t to_offset, std::uint64_t bytes) {
    make_directories(to.parent_path());
    const FileDescriptor source(::open(from.c_str(), O_RDONLY | O_CLOEXEC));
    if (source.get() < 0) throw file_error(from.string(), errno);
    FileDescriptor target(::open(to.c_str(), O_WRONLY | O_CREAT | O_CLOEXEC, 0666));
    if (target.get() < 0) throw file_error(to.string(), errno);
    auto read_at = static_cast<off_t>(from_offset);
    auto write_at = static_cast<off_t>(to_offset);
    while (bytes > 0) {
        const ssize_t copied = copy_bytes(source.get(), read_at, target.get(), write_at, bytes);
        if (copied < 0 && errno == EINTR) continue;
        if (copied < 0) {
            const int reason = errno;
            if (target.close() != 0 || reports_errors_late(to)) discard_damaged(to);
            if (char byte = 0; ::pread(source.get(), &byte, 1, read_at) < 0)
                throw UnreadableFile(from, errno);
            throw file_error(to.string(), reason);
        }
        if (copied == 0) break;  // it got shorter meanwhile
        bytes -= static_cast<std::uint64_t>(copied);
    }
    close_written(target, to);
}

}  // namespace shoal::client
