#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "channel/release.hpp"

namespace shoal::channel {

/// A release without its manifest as a mutable item of BEP 44, so that a head that came without a tracker is
/// of use: the publisher's key, and the release's digest as salt. "v" is a dictionary of `release` and
/// `signature`. Nothing where that is longer than the 1,000 bytes that an item may have: its note is too
/// long.
/// @param key  null: the item's own key and signature are zeros. Peers do not look at them, the DHT does
std::optional<std::string> write_release_item(const SignedRelease& release, const SecretKey* key);

/// Judges what is signed in it; the item's own signature is the DHT's concern. Throws Error (kRefused).
SignedRelease read_release_item(std::string_view bytes, const Root& root, std::string_view source);

}  // namespace shoal::channel
