#include "manifest/each/small_files.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>

#include "common/posix/file_descriptor.hpp"
#include "hashing/kernel_choice.hpp"

namespace shoal::each {
namespace {

/// The whole file, which must still be as it was listed when all of it is read.
std::optional<Error> read_whole(const Blob& blob, std::byte* out) {
    // Nonblocking, so that a FIFO put in the file's place cannot hang us.
    const FileDescriptor file(::open(blob.path.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK));
    if (file.get() < 0) return file_error(blob.path, errno);
    std::size_t done = 0;
    while (done < blob.size) {
        const ssize_t n = ::read(file.get(), out + done, blob.size - done);
        if (n < 0 && errno == EINTR) continue;
        if (n < 0) return file_error(blob.path, errno);
        if (n == 0) break;
        done += static_cast<std::size_t>(n);
    }
    struct stat status {};
    if (::fstat(file.get(), &status) != 0) return file_error(blob.path, errno);
    const std::int64_t modified =
        std::int64_t{status.st_mtim.tv_sec} * 1'000'000'000 + status.st_mtim.tv_nsec;
    if (done == blob.size && static_cast<std::uint64_t>(status.st_size) == blob.size &&
        modified == blob.modified) {
        return std::nullopt;
    }
    return Error(ExitCode::kFileSystem, blob.path, "the file changed while it was hashed",
                 "run again when nothing writes to the content");
}

}  // namespace

const std::vector<SmallFiles::Hashed>& SmallFiles::hash(std::span<const Blob> files) {
    std::size_t total = 0;
    for (const Blob& blob : files) total += blob.size;
    if (total > room_) {
        memory_ = std::make_unique_for_overwrite<std::byte[]>(total);
        room_ = total;
    }
    results_.assign(files.size(), {});
    messages_.clear();
    owners_.clear();
    std::byte* out = memory_.get();
    for (std::size_t i = 0; i < files.size(); ++i) {
        results_[i].trouble = read_whole(files[i], out);
        if (results_[i].trouble) continue;
        messages_.push_back({out, files[i].size});
        owners_.push_back(i);
        out += files[i].size;
    }
    if (messages_.empty()) return results_;
    digests_.resize(messages_.size());
    const auto& kernels = hashing::KernelChoice::measured(hashing::Algorithm::kSha1);
    hashing::hash_messages(kernels.best(messages_.size()), messages_, digests_.front().data());
    for (std::size_t i = 0; i < owners_.size(); ++i) results_[owners_[i]].sha1 = digests_[i];
    return results_;
}

}  // namespace shoal::each
