#pragma once

#include <filesystem>
#include <functional>
#include <string>
#include <vector>

#include "manifest/content_walk.hpp"

namespace shoal::client {

/// Checks content before it is offered to other hosts.
class SourceCheck {
  public:
    /// @param secret_files  the files that the command's options name as keys or tokens; empty paths are
    /// ignored
    explicit SourceCheck(const std::vector<std::filesystem::path>& secret_files);

    /// Throws Error (kUsage) if a file is a channel's secret key, or has the bytes of one of the secret
    /// files. Warns about files that are open for writing.
    /// @return those files
    std::vector<std::string> run(const manifest::Walk& walk,
                                 const std::function<void(const std::string&)>& warn) const;
    /// The check for secrets alone.
    void refuse_secret(const manifest::WalkedFile& file) const;

  private:
    struct Secret {
        std::string path;
        std::string bytes;
    };
    std::vector<Secret> secrets_;
};

/// Returns the files of a walk that a process on this machine has open for writing. For a file of another
/// user, and on a network file system, it sees only the processes whose descriptors this user may list.
std::vector<std::string> files_open_for_writing(const manifest::Walk& walk);

}  // namespace shoal::client
