#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "channel/head.hpp"
#include "channel/release.hpp"

namespace shoal::client {

/// What a machine said last in a channel, in case the trackers lose it.
struct SaidHead {
    channel::SignedHead head;
    std::optional<channel::SignedRelease> release;  ///< none: the head names one that was there before
    /// Only read, for a release of 0.6.0 that reached no tracker: the sequence of the last head that did.
    std::optional<std::int64_t> unsent_after{};
};

std::string write_said(const SaidHead& said);
/// Nothing where the root's keys have not signed it: they may have changed since. Throws Error (kRefused) for
/// what is damaged.
std::optional<SaidHead> read_said(std::string_view bytes, const channel::Root& root, std::string_view source);

}  // namespace shoal::client
