#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "common/base/error.hpp"
#include "manifest/verify.hpp"

namespace shoal::each {

/// One manifest, compared with its content.
struct Verified {
    std::string path;  ///< of the manifest
    manifest::VerifyReport report;
    std::optional<Error> error;  ///< why it could not be compared; the report is empty then
};

struct VerifyEachReports {
    std::function<void(Verified&)> result;  ///< in the order in which they are done
    /// Ten times a second; false ends the run.
    std::function<bool(std::uint64_t done, std::uint64_t total)> progress;
};

/// Compares the content of all `manifests` below `content`, side by side. Both reports come to the calling
/// thread. Throws Error (kInterrupted) where `progress` said so.
/// @param threads  0: one a core
void verify_each(const std::vector<std::filesystem::path>& manifests, const std::filesystem::path& content,
                 unsigned threads, const VerifyEachReports& reports,
                 manifest::Match match = manifest::Match::kTree);

}  // namespace shoal::each
