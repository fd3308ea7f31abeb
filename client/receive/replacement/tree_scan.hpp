#pragma once

#include <filesystem>
#include <functional>
#include <string>
#include <vector>

#include "client/receive/replacement/entry_status.hpp"

namespace shoal::client {

/// An entry of a tree on disk. A directory is read when its entries are first needed, and only once, so a
/// host can read its tree while it waits for the new version.
class ScannedEntry {
  public:
    ScannedEntry() = default;
    explicit ScannedEntry(const std::filesystem::path& root);

    [[nodiscard]] const std::string& name() const { return name_; }
    /// The mode is 0 if lstat(2) has failed.
    [[nodiscard]] const EntryStatus& status() const { return status_; }
    /// Returns the entries in order. A directory that cannot be read has none.
    /// @param step  called for each entry that is read
    std::vector<ScannedEntry>& entries(const std::filesystem::path& on_disk,
                                       const std::function<void()>& step);
    /// Reads the directories whose paths `enters` accepts.
    /// @param path  of this entry, below `root`
    void read_ahead(const std::filesystem::path& root, const std::string& path,
                    const std::function<bool(const std::string&)>& enters, const std::function<void()>& step);

  private:
    std::string name_;
    EntryStatus status_;
    std::vector<ScannedEntry> entries_;
    bool read_ = false;
};

}  // namespace shoal::client
