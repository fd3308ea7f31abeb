#pragma once

#include <sys/stat.h>

#include <cstdint>

#include "common/posix/file_stamp.hpp"

namespace shoal::client {

/// The part of a `struct stat` that is kept for every entry of a tree, in a third of the memory.
struct EntryStatus {
    EntryStatus() = default;
    EntryStatus(const struct stat& status)
        : stamp(FileStamp::of(status)),
          owner(status.st_uid),
          mode(static_cast<std::uint16_t>(status.st_mode)),
          has_one_name(status.st_nlink == 1) {}

    FileStamp stamp;
    uid_t owner = 0;
    std::uint16_t mode = 0;  ///< with the type
    bool has_one_name = false;
};

}  // namespace shoal::client
