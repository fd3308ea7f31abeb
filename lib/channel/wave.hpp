#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "channel/ed25519.hpp"

namespace shoal::channel {

using InfoHash = std::array<std::uint8_t, 20>;  ///< of a v1 torrent

/// Which release, beyond doubt: numbers alone begin anew after a stolen key was revoked.
struct ReleaseName {
    std::int64_t number = 1;
    Sha256 digest{};  ///< of the release's bytes

    bool operator==(const ReleaseName&) const = default;
};

inline constexpr std::int64_t kBuckets = 10'000;
inline constexpr std::size_t kMostLabels = 8;
inline constexpr std::size_t kMaxLabelBytes = 32;

/// Which of the followers switch to a head's release, while it is rolled out. All of them fetch it.
struct Wave {
    std::int64_t share = 0;           ///< of kBuckets: hosts whose bucket is below it are in
    std::vector<std::string> labels;  ///< hosts that bear one of them are in too; sorted, each once
    /// Where everybody else is, or stays. None: with the first release they have nothing yet.
    std::optional<ReleaseName> others;
    /// The sequence of the head that last asked hosts to try a rejected release again; 0: none.
    std::int64_t attempt = 0;

    bool operator==(const Wave&) const = default;
};

/// 0 to kBuckets - 1, always the same for a host of a channel, and another one in each channel: no host is
/// among the first everywhere.
std::int64_t bucket_of(std::string_view channel, std::string_view host);

/// Empty for what may be a label: letters, digits, '.', '_', '-'. Else what is wrong with it.
std::string label_problem(std::string_view label);

/// Returns a text such as "label canary, 10 %".
std::string describe_wave(const Wave& wave);

/// Has nobody to switch yet? All fetch it.
bool is_for_nobody(const Wave& wave);
bool is_in(const Wave& wave, std::string_view channel, std::string_view host,
           const std::vector<std::string>& labels);

}  // namespace shoal::channel
