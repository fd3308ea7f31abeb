#pragma once

#include <algorithm>
#include <optional>
#include <set>

#include "channel/wave.hpp"

namespace shoal::channel {

/// Returns the digests of `latest` and of the releases that repeated rollbacks would reach from it. A release
/// that failed or was withdrawn is not among them, so trackers and followers delete it before any of these.
/// @param kept  releases with the members `name` and `previous`
template <typename Releases>
std::set<Sha256> ancestry_of(const Sha256& latest, const Releases& kept) {
    std::set<Sha256> digests;
    for (std::optional<Sha256> next = latest; next && digests.insert(*next).second;) {
        const auto found = std::ranges::find(kept, *next, [](const auto& one) { return one.name.digest; });
        next = found == kept.end() ? std::nullopt : found->previous;
    }
    return digests;
}

}  // namespace shoal::channel
