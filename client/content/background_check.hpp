#pragma once

#include <filesystem>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "client/content/content_watch.hpp"
#include "common/base/error.hpp"
#include "common/posix/wake_event.hpp"
#include "manifest/create.hpp"

namespace shoal::client {

/// The result of reading content. Each kind of check fills in what its caller needs.
struct CheckResult {
    std::optional<ContentWatch> stamps{};  ///< from before the first byte was read
    std::vector<bool> pieces{};            ///< those that were read and match
    std::string differs{};                 ///< see difference()
    manifest::PieceLayers layers{};        ///< that the manifest lacks, of the files that match
    std::optional<Error> unreadable{};     ///< the first file that could not be read
};

/// Hashes content on a worker thread, for every command. Two checks run at a time, each on all cores.
class BackgroundCheck {
  public:
    using Work = std::function<CheckResult(const manifest::CreateProgressFunction&)>;

    explicit BackgroundCheck(Work work);
    BackgroundCheck(const BackgroundCheck&) = delete;
    BackgroundCheck& operator=(const BackgroundCheck&) = delete;
    /// Abandons the check.
    ~BackgroundCheck();

    /// Is signalled whenever a check of this process ends.
    static const WakeEvent& ended_event();

    [[nodiscard]] manifest::CreateProgress progress() const;
    [[nodiscard]] bool has_ended() const;
    /// Call it once, after the end. It throws what the work has thrown.
    [[nodiscard]] CheckResult take();

  private:
    struct Shared;
    std::shared_ptr<Shared> shared_;
};

/// Returns the work for served content that was touched. It finds the stamps and the difference.
/// @param wanted  may have fewer files than `manifest_bytes`
BackgroundCheck::Work recheck_served(std::string manifest_bytes, manifest::Manifest wanted,
                                     std::filesystem::path root);

}  // namespace shoal::client
