#include "client/content/reuse.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdint>

#include "client/content/copy_range.hpp"
#include "client/content/existing_content.hpp"
#include "common/base/error.hpp"
#include "common/posix/file_io.hpp"

namespace shoal::client {

namespace fs = std::filesystem;

namespace {

FileDescriptor open_file(const fs::path& path, int flags) {
    return FileDescriptor(::open(path.c_str(), flags | O_CLOEXEC, 0666));
}

class Copier {
  public:
    Copier(const manifest::Manifest& manifest, const manifest::CreateProgressFunction& progress)
        : total_(manifest.total_size), progress_(progress) {}

    /// At most `size` bytes: the older version may be longer.
    void copy(const fs::path& from, const fs::path& to, std::uint64_t size) {
        const FileDescriptor source = open_file(from, O_RDONLY);
        if (source.get() < 0) throw file_error(from.string(), errno);
        struct stat info {};
        if (::fstat(source.get(), &info) != 0) throw file_error(from.string(), errno);
        if (!S_ISREG(info.st_mode)) return;
        make_directories(to.parent_path());
        const FileDescriptor target = open_file(to, O_WRONLY | O_CREAT | O_TRUNC);
        if (target.get() < 0) throw file_error(to.string(), errno);
        if (!clone_file(source.get(), target.get()))
            copy_bytes(from, to, std::min(size, static_cast<std::uint64_t>(info.st_size)));
        if (::ftruncate(target.get(), static_cast<off_t>(size)) != 0) throw file_error(to.string(), errno);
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

}  // namespace

void reuse_content(const manifest::Manifest& manifest, const fs::path& from, const fs::path& to,
                   const manifest::CreateProgressFunction& progress) {
    if (!is_there(from)) throw file_error(from.string(), ENOENT);
    Copier copier(manifest, progress);
    for (const manifest::FileEntry& file : manifest.files) {
        if (file.pad || !file.symlink.empty()) continue;
        const fs::path older = file_path(manifest, file, from);
        std::error_code ignored;
        if (fs::is_regular_file(older, ignored)) copier.copy(older, file_path(manifest, file, to), file.size);
    }
}

}  // namespace shoal::client
