#pragma once

#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "client/receive/update/update_steps.hpp"

namespace shoal::client {

/// Lets the run after a crash see whether a delivery has happened. It is the line "INODE 0", a line "0 PATH"
/// for each of the files, and then encode_steps().
struct DeliveryNote {
    std::uint64_t inode = 0;           ///< of the staged content
    std::vector<std::string> files{};  ///< if only some files of the torrent are delivered
    std::vector<UpdateStep> steps{};   ///< that change existing content

    /// Up to version 0.6 a note has no steps, and its lines have these values instead of the zeros.
    struct Legacy {
        enum Old : std::uint8_t { kRefused, kRemoved, kKept };
        int old = kRefused;
        std::vector<std::uint64_t> inodes{};  ///< of the files
    };
    std::optional<Legacy> legacy{};

    /// These two throw Error (kFileSystem).
    static std::optional<DeliveryNote> load(const std::filesystem::path& file);
    void save(const std::filesystem::path& file) const;

    [[nodiscard]] bool is_done(const std::filesystem::path& content) const;
};

/// Finishes the renames of a note that has `legacy`, and moves what must survive out of the staging
/// directory. Errors are logged.
void finish_legacy_delivery(const DeliveryNote& note, const std::filesystem::path& staging,
                            const std::filesystem::path& content);

}  // namespace shoal::client
