#pragma once

#include <filesystem>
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
    /// files.
    void run(const manifest::Walk& walk) const;
    /// The same for one file.
    void refuse_secret(const manifest::WalkedFile& file) const;

  private:
    struct Secret {
        std::string path;
        std::string bytes;
    };
    std::vector<Secret> secrets_;
};

}  // namespace shoal::client
