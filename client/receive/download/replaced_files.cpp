#include "client/receive/download/replaced_files.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>
#include <algorithm>
#include <array>
#include <cerrno>
#include <cstddef>
#include <utility>

#include "client/content/free_space.hpp"
#include "common/posix/lost_writes.hpp"

namespace shoal::client {
namespace {

/// Runs in a child of a process with threads, so it makes only system calls. The locks, sockets and output
/// of the parent must not stay open.
/// @param kept  sorted, and includes `release`, which ends once the parent has closed its descriptors
[[noreturn]] void hold_in_orphan(const std::vector<int>& kept, int release) {
    for (int descriptor = 0; descriptor < kept.back(); ++descriptor)
        if (!std::ranges::binary_search(kept, descriptor)) ::close(descriptor);
    ::closefrom(kept.back() + 1);
    if (::_Fork() == 0)
        for (char none = 0; ::read(release, &none, 1) < 0 && errno == EINTR;) continue;
    ::_exit(0);
}

}  // namespace

void ReplacedFiles::hold(const std::filesystem::path& file) {
    constexpr std::size_t kMaxFiles = 128;
    struct stat info {};
    if (files_.size() == kMaxFiles || ::lstat(file.c_str(), &info) != 0 || !S_ISREG(info.st_mode)) return;
    const auto size = static_cast<std::uint64_t>(info.st_size);
    if (size < kMinBytes || reports_errors_late(file)) return;
    if (const auto free = FreeSpace::of(file.parent_path()); !free || free->bytes() < bytes_ + size) return;
    files_.emplace_back(::open(file.c_str(), O_PATH | O_NOFOLLOW | O_CLOEXEC));
    bytes_ += size;
}

void ReplacedFiles::free_deleted() {
    std::vector<FileDescriptor> deleted;
    std::vector<int> kept;
    for (FileDescriptor& file : std::exchange(files_, {})) {
        struct stat info {};
        if (::fstat(file.get(), &info) != 0) continue;
        if (info.st_nlink == 0) kept.push_back(file.get());
        (info.st_nlink == 0 ? deleted : files_).push_back(std::move(file));
    }
    std::array<int, 2> ends{};
    if (deleted.empty() || ::pipe2(ends.data(), O_CLOEXEC) != 0) return;
    const FileDescriptor release(ends[0]);
    const FileDescriptor closed_last(ends[1]);
    kept.push_back(release.get());
    std::ranges::sort(kept);
    const pid_t child = ::_Fork();
    if (child == 0) hold_in_orphan(kept, release.get());
    while (child > 0 && ::waitpid(child, nullptr, 0) < 0 && errno == EINTR) continue;
    deleted.clear();
}

}  // namespace shoal::client
