#include "client/content/reuse.hpp"

#include <fcntl.h>
#include <linux/fs.h>
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdint>
#include <system_error>
#include <vector>

#include "client/content/existing_content.hpp"
#include "common/base/error.hpp"
#include "common/posix/file_io.hpp"
#include "common/posix/lost_writes.hpp"

namespace shoal::client {

namespace fs = std::filesystem;

namespace {

FileDescriptor open_file(const fs::path& path, int flags) {
    return FileDescriptor(::open(path.c_str(), flags | O_CLOEXEC, 0666));
}

class Copier {
  public:
    Copier(std::uint64_t total, const manifest::CreateProgressFunction& progress)
        : total_(total), progress_(progress) {}

    /// At most `size` bytes: the older version may be longer.
    void copy(const fs::path& from, const fs::path& to, std::uint64_t size) {
        const FileDescriptor source = open_file(from, O_RDONLY);
        if (source.get() < 0) throw file_error(from.string(), errno);
        struct stat info {};
        if (::fstat(source.get(), &info) != 0) throw file_error(from.string(), errno);
        if (!S_ISREG(info.st_mode)) return;
        make_directories(to.parent_path());
        FileDescriptor target = open_file(to, O_WRONLY | O_CREAT | O_TRUNC);
        if (target.get() < 0) throw file_error(to.string(), errno);
        if (!clone_file(source.get(), target.get()))
            copy_bytes(from, to, std::min(size, static_cast<std::uint64_t>(info.st_size)));
        if (::ftruncate(target.get(), static_cast<off_t>(size)) != 0) throw file_error(to.string(), errno);
        close_written(target, to);
    }

  private:
    void copy_bytes(const fs::path& from, const fs::path& to, std::uint64_t size) {
        constexpr std::uint64_t kStep = 16u << 20;  // then progress is told
        for (std::uint64_t at = 0; at < size; at += kStep) {
            const std::uint64_t bytes = std::min(kStep, size - at);
            copy_range(from, at, to, at, bytes);
            done_ += bytes;
            if (!progress_({done_, total_})) throw Error(ExitCode::kInterrupted, to.string(), "interrupted");
        }
    }

    std::uint64_t done_ = 0;
    std::uint64_t total_;
    const manifest::CreateProgressFunction& progress_;
};

/// For file systems that leave copying to us. Returns how much it was, -1 for errno.
ssize_t copy_some(int from, off_t& from_offset, int to, off_t& to_offset, std::size_t bytes) {
    constexpr std::size_t kMost = 1 << 20;
    std::vector<char> buffer(std::min(bytes, kMost));
    const ssize_t read = ::pread(from, buffer.data(), buffer.size(), from_offset);
    if (read <= 0) return read;
    const ssize_t written = ::pwrite(to, buffer.data(), static_cast<std::size_t>(read), to_offset);
    if (written < 0) return written;
    from_offset += written;
    to_offset += written;
    return written;
}

}  // namespace

void reuse_content(const manifest::Manifest& manifest, const fs::path& from, const fs::path& to,
                   const manifest::CreateProgressFunction& progress) {
    if (!is_there(from)) throw file_error(from.string(), ENOENT);
    Copier copier(manifest.total_size, progress);
    for (const manifest::FileEntry& file : manifest.files) {
        if (file.pad || !file.symlink.empty()) continue;
        const fs::path older = file_path(manifest, file, from);
        std::error_code ignored;
        if (fs::is_regular_file(older, ignored)) copier.copy(older, file_path(manifest, file, to), file.size);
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

void copy_file_start(const fs::path& from, const fs::path& to, std::uint64_t size,
                     const manifest::CreateProgressFunction& progress) {
    Copier(size, progress).copy(from, to, size);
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
    bool by_system = true;
    while (bytes > 0) {
        const ssize_t copied =
            by_system ? ::copy_file_range(source.get(), &read_at, target.get(), &write_at, bytes, 0)
                      : copy_some(source.get(), read_at, target.get(), write_at, bytes);
        if (copied < 0 && errno == EINTR) continue;
        if (copied < 0 && by_system && errno != ENOSPC && errno != EIO && errno != EDQUOT) {
            by_system = false;
            continue;
        }
        if (copied < 0) {
            const int reason = errno;
            if (target.close() != 0 || reports_errors_late(to)) discard_damaged(to);
            throw file_error(to.string(), reason);
        }
        if (copied == 0) break;  // it got shorter meanwhile
        bytes -= static_cast<std::uint64_t>(copied);
    }
    close_written(target, to);
}

}  // namespace shoal::client
