#pragma once

#include <string>

#include "client/daemon/api/engine.hpp"
#include "client/daemon/torrents/torrent.hpp"
#include "common/base/error.hpp"
#include "manifest/manifest.hpp"

/// Rules for torrents with TorrentRole::kSource.
namespace shoal::daemon {

/// Throws Error unless the request names complete files that the daemon can read and asks for no change to
/// them.
void require_servable(const AddRequest& request, const manifest::Manifest& manifest,
                      const std::string& folder);

/// Decides whether a torrent that the daemon has can stay when the same content is published from `folder`.
bool already_serves(Torrent& torrent, const std::string& folder);

/// Infers the role of a record from a version that stored none.
TorrentRole infer_role(const TorrentRecord& record, const std::string& manifest_bytes);

/// The text for a source that no longer matches its manifest.
std::string source_changed(const Torrent& torrent, const std::string& difference);

/// The error for a request that would change a source.
Error source_is_read_only(const Torrent& source);

}  // namespace shoal::daemon
