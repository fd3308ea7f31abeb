#pragma once

#include <algorithm>
#include <cstdint>

namespace shoal::channel {

/// The highest release number and the highest sequence that a channel has used, with any of its keys.
/// Publishers continue above both, and raise the sequence by at least as much as the release number.
struct UsedNumbers {
    /// Higher values are not remembered, so that a stolen key cannot use up the numbers.
    static constexpr std::int64_t kMax = 1'000'000'000'000;

    std::int64_t release = 0;
    std::int64_t sequence = 0;

    void add(std::int64_t other_release, std::int64_t other_sequence) {
        if (other_release <= kMax) release = std::max(release, other_release);
        if (other_sequence <= kMax) sequence = std::max(sequence, other_sequence);
    }

    /// Adds a head whose predecessors may be unknown. It may be a rollback, so each missed head counts as a
    /// new release.
    void add_after_gap(std::int64_t head_release, std::int64_t head_sequence) {
        if (head_sequence > sequence && head_sequence <= kMax)
            add(std::min(head_sequence, release + (head_sequence - sequence)) - 1, 0);
        add(head_release, head_sequence);
    }

    bool operator==(const UsedNumbers&) const = default;
};

}  // namespace shoal::channel
