#pragma once

#include <cstdint>
#include <filesystem>
#include <optional>
#include <string_view>

#include "common/base/error.hpp"

namespace shoal::client {

/// Bytes that a download takes beside its content. Its hidden folder has notes of a few bytes, which take a
/// block each. Without room for them nothing could be put into place.
inline constexpr std::uint64_t kSpaceForNotes = 24u << 10;

/// Content does not fit on its file system.
struct NoSpaceError : Error {
    NoSpaceError(const Error& error, std::uint64_t missing) : Error(error), missing_bytes(missing) {}

    std::uint64_t missing_bytes;
};

/// Returns how many bytes must be freed after this failure, or 0 if that is not known.
std::uint64_t missing_bytes_of(const std::exception& failure);

/// What is left of the file system that a folder is on.
class FreeSpace {
  public:
    /// Costs one statvfs(2). Nothing where the file system does not tell: then the download finds out.
    static std::optional<FreeSpace> of(const std::filesystem::path& folder);

    [[nodiscard]] std::uint64_t bytes() const { return bytes_; }
    /// The same for two folders that share their space.
    [[nodiscard]] std::uint64_t file_system() const { return file_system_; }
    /// Why content does not fit (kFileSystem, ENOSPC); nothing where it does.
    /// @param needed    bytes that it will still take
    /// @param promised  bytes that other downloads will still take
    [[nodiscard]] std::optional<NoSpaceError> shortage(std::string_view name, std::uint64_t needed,
                                                       std::uint64_t promised,
                                                       std::string_view what_to_do) const;

  private:
    std::filesystem::path folder_;
    std::uint64_t file_system_ = 0;
    std::uint64_t bytes_ = 0;
};

}  // namespace shoal::client
