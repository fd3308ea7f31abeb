#pragma once

#include <optional>

#include "client/mirror/web/blob_response.hpp"
#include "client/mirror/web/upstream_client.hpp"

namespace shoal::mirror {

// These functions either answer the request, or set the response's headers and return the blob to send. They
// throw HttpError and Error.

/// Checks the request, and calls one of the next two.
std::optional<BlobRequest> route(Exchange& client, const MirrorOptions& options, UpstreamClient& http);
/// The pull side of the OCI distribution specification, below /v2/.
std::optional<BlobRequest> route_registry(Exchange& client, const MirrorOptions& options,
                                          UpstreamClient& http);
/// The part of the Hugging Face hub that downloads use.
std::optional<BlobRequest> route_hub(Exchange& client, const MirrorOptions& options, UpstreamClient& http);

/// Throws HttpError if `upstream` is null.
const Upstream& require_upstream(const Upstream* upstream, const MirrorOptions& options);
/// Sets the headers that every blob has.
void describe_blob(Exchange& client, std::string_view etag);

}  // namespace shoal::mirror
