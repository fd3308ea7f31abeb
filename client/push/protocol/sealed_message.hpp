#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "client/portable/frames.hpp"

namespace shoal::client::push {

/// A message that may travel between hosts: compressed with gzip, then encrypted with AES-256-GCM under a
/// random key of its own. Every host has that key, so only the SHA-256 proves that the bytes are the
/// origin's.
struct SealedMessage {
    std::string bytes;
    /// Goes through the launcher. It has the message's size, the key, and the SHA-256 of `bytes` in hex.
    Frame end;
};

/// Throws Error if a library fails.
SealedMessage seal_message(std::string_view message);
/// Returns nothing unless `bytes` are those that `end` describes.
std::optional<std::string> unseal_message(std::string_view bytes, const Frame& end);

}  // namespace shoal::client::push
