#pragma once

#include <filesystem>
#include <optional>
#include <stop_token>
#include <string>
#include <vector>

#include "client/mirror/cache/blob_id.hpp"
#include "common/posix/file_descriptor.hpp"
#include "common/posix/file_stamp.hpp"

namespace shoal::mirror {

/// The directory of one cached blob. It gets its record when the content is verified and on stable storage.
/// Each download has a new directory, so late writes of a removed torrent reach no other copy.
struct BlobDirectory {
    std::filesystem::path path;
    BlobId id;
    std::string source;
    bool closed = false;         ///< it was downloaded in a closed fleet, so it may be private
    std::string stamp{};         ///< of the verified content; empty until then
    std::int64_t last_used = 0;  ///< nanoseconds since 1970

    /// Reads the directories below `root`, and deletes those that are incomplete or have changed.
    static std::vector<BlobDirectory> load_all(const std::filesystem::path& root);
    /// Creates the directory below `root`, and reserves the content's space. Throws Error (kFileSystem).
    void create(const std::filesystem::path& root);
    /// Throws Error (kFileSystem).
    [[nodiscard]] FileDescriptor open() const;
    /// Changes with any write to the content.
    [[nodiscard]] std::string current_stamp() const;
    [[nodiscard]] static std::string stamp_text(const std::optional<FileStamp>& stamp);
    /// Flushes the open `content` and writes the record. Throws Error (kFileSystem).
    void commit(int content, const std::string& checksums) const;
    /// Returns what commit() has stored for client::PieceChecksums, or nothing.
    [[nodiscard]] std::string read_checksums() const;
    /// Reads the content. Returns what is wrong with it, or nothing. Throws Error (kFileSystem).
    [[nodiscard]] std::string find_damage(const std::stop_token& stop) const;
    void mark_used();
    void remove() const;
};

}  // namespace shoal::mirror
