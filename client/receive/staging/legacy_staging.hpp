#pragma once

#include <filesystem>
#include <functional>
#include <string>
#include <string_view>

namespace shoal::client {

/// The staging directory of the first release's daemon: TARGET/.shoal-<40 hex of the info-hash>/. It holds
/// what `content/` of a StagingFolder holds: NAME, and the part file of files that are not wanted.
///
/// The name of a staging directory is its version. Another layout must get another name, so that no program
/// reads a layout that it does not know.
class LegacyStaging {
  public:
    LegacyStaging(std::filesystem::path target, std::string_view info_hash);

    /// False for a symbolic link.
    [[nodiscard]] bool exists() const;

    /// Makes it the content of the torrent's StagingFolder with one rename, so a killed process leaves either
    /// layout whole. If that has content already, the download that occupies more space is kept and the other
    /// is deleted. Throws Error (kFileSystem), also if another process uses the StagingFolder.
    /// @param forget_pieces  called before either is deleted; must durably drop the saved list of pieces,
    ///                       which may describe the other download
    void adopt(const std::function<void()>& forget_pieces) const;

    /// Deletes the unfinished `name` and its part file, and the directory unless it holds anything else.
    /// Throws Error (kFileSystem).
    void discard(const std::string& name) const;

  private:
    std::filesystem::path target_;
    std::string info_hash_;
    std::filesystem::path folder_;
};

}  // namespace shoal::client
