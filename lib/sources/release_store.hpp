#pragma once

#include "sources/content_source.hpp"

/// The store or hub from which a release was published. Its manifest names it in the `source` field, as an
/// s3:// URL or as an hf:// URL with a commit. "custom+" precedes the URL if the publisher used another
/// endpoint than Amazon's or the public hub. The endpoint itself is left out, so that a manifest cannot
/// direct a host's credentials anywhere.
namespace shoal::sources {

/// Returns the text for a source that has been listed, or an empty string if it is of another kind.
/// @param commit  see ContentSource::commit()
std::string describe_store(const std::string& location, const S3Options& options, const std::string& commit);

/// Returns an empty string if the text names no store.
std::string store_url(const std::string& text);

/// Whether both texts name one location, perhaps at different commits.
bool is_same_store(const std::string& one, const std::string& other);

/// Opens it with the endpoint and credentials of the environment. Throws Error.
std::unique_ptr<ContentSource> open_store(const std::string& text);

}  // namespace shoal::sources
