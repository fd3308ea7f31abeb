#pragma once

#include <filesystem>
#include <optional>

#include "client/channels/publish/publisher.hpp"

/// NAME.channel.back records a rollback in progress where the trackers are too old for a channel::Change.
namespace shoal::client {

/// A failure is only a warning.
void write_rollback_note(const std::filesystem::path& path, const channel::SignedHead& head,
                         const channel::Change& change, const Warn& warn);
/// Returns nothing unless the note is about this head.
std::optional<channel::Change> read_rollback_note(const std::filesystem::path& path,
                                                  const channel::SignedHead& head);

}  // namespace shoal::client
