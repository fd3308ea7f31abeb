#include "client/content/free_space.hpp"

#include <fmt/format.h>
#include <sys/statvfs.h>

#include <cerrno>
#include <string>

#include "common/text/units.hpp"

namespace shoal::client {

std::optional<FreeSpace> FreeSpace::of(const std::filesystem::path& folder) {
    struct statvfs info {};
    // A file system without a size, as many of FUSE are, says that it has no blocks.
    if (::statvfs(folder.c_str(), &info) != 0 || info.f_blocks == 0) return std::nullopt;
    FreeSpace space;
    space.folder_ = folder;
    // Some file systems have no id. Their sizes tell most of those apart.
    space.file_system_ = info.f_fsid != 0 ? info.f_fsid : info.f_blocks;
    space.bytes_ = std::uint64_t{info.f_bavail} * info.f_frsize;
    return space;
}

std::optional<NoSpaceError> FreeSpace::shortage(std::string_view name, std::uint64_t needed,
                                                std::uint64_t promised, std::string_view what_to_do) const {
    if (needed + promised <= bytes_) return std::nullopt;
    std::string why = fmt::format("No space left on device: {} needs {} more, {} are free", name,
                                  format_size(needed), format_size(bytes_));
    if (needed <= bytes_)
        why += fmt::format(", and other active downloads need {} of that", format_size(promised));
    return NoSpaceError{
        Error(ExitCode::kFileSystem, std::filesystem::absolute(folder_).lexically_normal().string(), why,
              what_to_do, ENOSPC),
        needed + promised - bytes_};
}

std::uint64_t missing_bytes_of(const std::exception& failure) {
    const auto* const shortage = dynamic_cast<const NoSpaceError*>(&failure);
    return shortage == nullptr ? 0 : shortage->missing_bytes;
}

}  // namespace shoal::client
