#pragma once

#include "client/send/source_record.hpp"

namespace shoal::client {

/// Returns ~/.cache/shoal/NAME, which may not exist yet, or an empty path if it would be another user's.
std::filesystem::path user_cache_directory(const char* name);

/// Returns the file for a source in that directory, or an empty path if the directory is inside the source.
std::filesystem::path user_cache_file(const char* name, const std::filesystem::path& source);

/// A source's record in ~/.cache/shoal/hashes, or below XDG_CACHE_HOME. It exists only in memory if that
/// directory is unusable, belongs to another user, or is inside the source.
class UserCache {
  public:
    /// @param source  a canonical path
    /// @param suffix  of the file's name, for a command whose hashes must not displace those of a push
    explicit UserCache(const std::filesystem::path& source, const char* suffix = "");

    SourceRecord& record() { return record_; }
    /// Also deletes the records that were not used for 30 days.
    /// @param max_unsaved  see SourceRecord::save
    void save(std::uint64_t max_unsaved) const;

  private:
    std::filesystem::path source_;
    std::filesystem::path file_;
    SourceRecord record_;
};

}  // namespace shoal::client
