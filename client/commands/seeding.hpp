#pragma once

#include <chrono>
#include <filesystem>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "client/commands/common_options.hpp"
#include "client/commands/report.hpp"
#include "client/content/content_watch.hpp"
#include "common/posix/stop_signal.hpp"
#include "manifest/manifest.hpp"

namespace shoal::client {

/// What `seed` and `share` have in common: content that is known to be complete.
struct SeedingOptions {
    std::string manifest;                               ///< bytes of the .torrent
    std::filesystem::path content;                      ///< the file or folder itself, whatever its name
    std::optional<std::chrono::milliseconds> seed_for;  ///< none: until stopped
    /// Asked once a second, after kShortest: is it enough? None: never.
    std::function<bool()> enough = nullptr;
    static constexpr std::chrono::seconds kShortest{10};
    /// For the DHT and for its peers, see Swarm::put_item.
    std::vector<std::string> items = {};
    /// From when the content was known to be right; none: that is now.
    std::optional<ContentWatch> watch = std::nullopt;
};

ContentFacts facts_of(const std::string& manifest_bytes, const std::string& source_name);
ContentFacts facts_of(const manifest::Manifest& manifest);

/// Seeds until stopped or until the time is over. Throws Error.
void seed_until_stopped(const CommonOptions& common, const SeedingOptions& options, const ContentFacts& facts,
                        Report& report, const StopSignal& stop);

}  // namespace shoal::client
