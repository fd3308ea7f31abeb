#pragma once

#include "manifest/content_walk.hpp"

namespace shoal::sources {

/// One response to ListObjectsV2.
struct S3Page {
    std::vector<manifest::WalkedFile>
        objects;             ///< with the key as the path, and the quoted ETag as the version
    std::string next_token;  ///< empty on the last page
};

/// Throws Error (kFailed) about `label` unless the page is complete.
S3Page parse_s3_page(const std::string& label, std::string_view xml);

}  // namespace shoal::sources
