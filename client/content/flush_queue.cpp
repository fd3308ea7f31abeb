#include "client/content/flush_queue.hpp"

#include <fcntl.h>
#include <sys/stat.h>

#include <cerrno>
#include <utility>

#include "common/posix/file_io.hpp"
#include "common/posix/lost_writes.hpp"

namespace shoal::client {

FlushQueue::Done FlushQueue::add(std::int64_t id, Request request) {
    const auto done = std::make_shared<std::atomic<bool>>(false);
    const auto descriptor = std::make_shared<FileDescriptor>(::fcntl(request.descriptor, F_DUPFD_CLOEXEC, 0));
    ++added_;
    jobs_.start(id, [this, done, descriptor, request = std::move(request)](const FileJobs::Stopped&) {
        const std::uint64_t number = ++started_;
        try {
            if (!request.written.empty() &&
                (descriptor->get() >= 0 || !flush_together(request.written, number)))
                flush_written(request.written, descriptor->get());
        } catch (const LostWriteError& error) {
            if (error.error_number() != ENOENT && error.error_number() != ESTALE) throw;
        }
        if (!request.existing.empty() && !flush_together(request.existing.parent_path(), number))
            flush_existing(request.existing);
        *done = true;
    });
    return done;
}

bool FlushQueue::flush_together(const std::filesystem::path& path, std::uint64_t number) {
    constexpr std::uint64_t kMinWaiting = 8;
    const FileDescriptor directory = open_directory(path);
    struct stat status {};
    if (directory.get() < 0 || ::fstat(directory.get(), &status) != 0) return false;
    std::uint64_t& stored = stored_until_[status.st_dev];
    const std::uint64_t last = added_;
    if (stored < number && last - number >= kMinWaiting && syncfs_is_sufficient(directory.get()) &&
        FileSystemSync(directory.get()).stored_all())
        stored = last;
    return number <= stored;
}

}  // namespace shoal::client
