#pragma once

#include <filesystem>
#include <optional>
#include <vector>

#include "client/seeding/served_content.hpp"
#include "manifest/create.hpp"
#include "manifest/origin/origin.hpp"

namespace shoal::client {

struct ShareOptions {
    manifest::CreateOptions create;  ///< its content is a path, or a URL: http(s)://... or s3://BUCKET/KEY
    origin::OriginOptions origin;    ///< how S3 is reached; its URL is ignored
    std::optional<std::filesystem::path> torrent;  ///< where to write it; none: NAME.torrent here
    std::vector<std::filesystem::path> secrets;    ///< files that must not be in the content
    bool force = false;                            ///< replaces another torrent of that name
};

/// Hashes the content, writes and reports its torrent, and sets the job's facts. The content of a URL is
/// downloaded into the current directory. Throws Error.
Seed make_share(const ShareOptions& options, Job& job);

}  // namespace shoal::client
