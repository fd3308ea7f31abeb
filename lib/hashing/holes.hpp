#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>

#include "common/posix/file_descriptor.hpp"

namespace shoal::hashing {

class Content;

/// Smaller files are read without a search for holes, which would cost about as much.
inline constexpr std::uint64_t kMinSparseFile = 256U << 10;

/// Returns whether these bytes of an open file exist and are all in a hole. It returns false where the file
/// system cannot tell, and it may move the file's position.
bool is_hole(int descriptor, std::uint64_t offset, std::uint64_t bytes);

/// Finds the ranges of a Content that need not be read. Not for two threads at once.
class HoleFinder {
  public:
    explicit HoleFinder(const Content& content) : content_(content) {}

    /// Returns whether the range has only holes and padding. It returns false for a file that cannot be
    /// opened or has another size, so that a read reports the error.
    bool is_hole(std::uint64_t offset, std::uint64_t bytes);
    /// Returns whether the range lies in one file, and that file does not exist.
    bool is_missing(std::uint64_t offset, std::uint64_t bytes);

  private:
    void open(std::size_t file);
    /// The same for a range of the open file.
    bool is_in_hole(std::uint64_t offset, std::uint64_t bytes);

    const Content& content_;
    std::optional<std::size_t> file_;
    FileDescriptor sparse_;  ///< open only if `file_` may have holes
    bool missing_ = false;
    /// The last extent with data. Holes are not remembered, because a download may fill them.
    std::uint64_t data_begin_ = 0;
    std::uint64_t data_end_ = 0;
};

}  // namespace shoal::hashing
