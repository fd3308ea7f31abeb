#pragma once

#include <optional>

#include "client/mirror/web/blob_response.hpp"
#include "client/mirror/web/repository.hpp"

namespace shoal::mirror {

// These functions either answer the request, or set the response's headers and return the blob to send. They
// throw HttpError and Error.

/// Checks the request, and calls one of the next two, unless its connection has just got the same blob.
std::shared_ptr<const BlobRequest> route(Exchange& client, RouteContext& context);
/// The pull side of the OCI distribution specification, below /v2/.
std::optional<BlobRequest> route_registry(Exchange& client, RouteContext& context);
/// The part of the Hugging Face hub that downloads use.
std::optional<BlobRequest> route_hub(Exchange& client, RouteContext& context);

/// Answers a request for a registry's manifest.
/// @param reference  a tag or a digest
void serve_manifest(Exchange& client, RouteContext& context, Repository& repository,
                    const std::string& reference);

/// A path that libcurl or the upstream reads differently could reach something else than the route has
/// checked.
bool is_plain_path(const std::string& path);

/// Returns the client's request for this URL, with its body and the headers that select a representation.
UpstreamRequest forwarded(const Exchange& client, std::string url);
/// Sends an upstream's answer to the client, with only the headers that cannot lead it past the mirror.
void relay(Exchange& client, const fetch::HttpAnswer& answer);
/// Sets the headers that every blob has.
void describe_blob(Exchange& client, std::string_view etag);

}  // namespace shoal::mirror
