#include "sources/local_source.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cerrno>

namespace shoal::sources {

std::string local_version(const manifest::WalkedFile& file) {
    return fmt::format("{} {} {}", file.inode, file.modified, file.changed);
}

LocalSource::LocalSource(std::filesystem::path path) : path_(std::move(path)) {
    if (path_.empty()) throw file_error("", ENOENT);
}

std::string LocalSource::name() const {
    // "." and "dir/.." have a name only as an absolute path.
    return (std::filesystem::absolute(path_) / "").lexically_normal().parent_path().filename();
}

manifest::Walk LocalSource::list(const manifest::WalkOptions& options, const Stopped&) {
    manifest::Walk walk = manifest::walk_content(path_, options);
    for (manifest::WalkedFile& file : walk.files)
        if (file.symlink.empty()) file.version = local_version(file);
    return walk;
}

void LocalSource::read(const manifest::WalkedFile& file, std::uint64_t offset, std::uint64_t size,
                       const hashing::ByteSink& sink, const Stopped& stopped) const {
    const auto require_version = [&] {
        const manifest::Walk now = manifest::walk_content(file.on_disk, {});
        if (!now.single_file || local_version(now.files.front()) != file.version)
            throw Error(ExitCode::kMismatch, file.on_disk, "the file changed while it was read");
    };
    require_version();
    const hashing::Content content({{file.on_disk, file.size}});
    hashing::ReadPolicy policy;
    hashing::ContentReader reader(content, policy);
    reader.seek(offset);
    for (std::string part; size > 0; size -= part.size()) {
        if (stopped()) throw Error(ExitCode::kInterrupted, file.on_disk, "interrupted");
        part.resize(std::min<std::uint64_t>(size, 1u << 20));
        reader.read(reinterpret_cast<std::byte*>(part.data()), part.size());
        sink(part);
    }
    require_version();
}

}  // namespace shoal::sources
