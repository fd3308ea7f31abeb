#pragma once

#include <filesystem>
#include <memory>
#include <string>
#include <vector>

#include "manifest/create.hpp"
#include "manifest/manifest.hpp"

namespace shoal::client {

/// Hashes some staged pieces of a v1 torrent in the background, while the others may be downloaded.
class StagedCheck {
  public:
    StagedCheck(std::string manifest_bytes, manifest::Manifest manifest, std::filesystem::path root,
                std::vector<bool> pieces);
    StagedCheck(const StagedCheck&) = delete;
    StagedCheck& operator=(const StagedCheck&) = delete;
    /// Abandons the check.
    ~StagedCheck();

    [[nodiscard]] manifest::CreateProgress progress() const;
    [[nodiscard]] bool has_ended() const;
    /// Returns for each piece whether it was read and matches. Call it once. Throws Error.
    [[nodiscard]] std::vector<bool> take_matching();

  private:
    struct Shared;
    std::shared_ptr<Shared> shared_;
};

}  // namespace shoal::client
