#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "client/channels/publish/publisher.hpp"
#include "client/send/prepare.hpp"

/// The piece size and the padding decide a release's info-hash, so both follow the channel's last release.
namespace shoal::client {

/// @param last_manifest  of the channel's last release; empty: unknown
std::uint32_t release_piece_size(const manifest::Walk& content, const std::string& last_manifest);

/// Sets the piece size of the next release in `create`. Before the first release of a process, throws Error
/// if a tracker would refuse its manifest, so that the content is not hashed in vain.
/// @param last_manifest  of the release that this process published last; empty before its first
void choose_layout(const Publisher& publisher, const std::optional<CurrentHead>& current,
                   const std::string& last_manifest, const manifest::Walk& content,
                   manifest::CreateOptions& create);

/// Returns the prepared content. It has the manifest of the channel's last release if that has the same
/// content in another layout. Throws Error.
/// @param offline_too  also compare, by hashing everything, if no tracker can supply that release's manifest
Seed seed_to_publish(const Publisher& publisher, const std::optional<CurrentHead>& current,
                     const PrepareOptions& options, Prepared prepared, bool offline_too);

}  // namespace shoal::client
