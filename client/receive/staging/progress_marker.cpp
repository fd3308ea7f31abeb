#include "client/receive/staging/progress_marker.hpp"

#include <fcntl.h>
#include <sys/stat.h>

#include "common/posix/file_descriptor.hpp"

namespace shoal::client {

void ProgressMarker::touch() const {
    touched_ = std::chrono::steady_clock::now();
    const FileDescriptor file(
        ::open(file_.c_str(), O_WRONLY | O_CREAT | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC, 0666));
    if (file.get() >= 0) ::futimens(file.get(), nullptr);
}

void ProgressMarker::touch_if_due() const {
    if (std::chrono::steady_clock::now() - touched_ >= std::chrono::seconds(1)) touch();
}

bool ProgressMarker::was_touched() {
    // Opening the file makes NFS refresh its cached attributes.
    const FileDescriptor file(::open(file_.c_str(), O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC));
    const std::optional<FileStamp> stamp = stamp_of(file_);
    return stamp && std::exchange(seen_, stamp) != stamp;
}

}  // namespace shoal::client
