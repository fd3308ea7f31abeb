#pragma once

#include <memory>

#include "client/mirror/answers/public_answers.hpp"
#include "client/mirror/cache/remote_blob.hpp"
#include "client/mirror/web/exchange.hpp"
#include "client/mirror/web/recent_values.hpp"
#include "client/mirror/web/request_counters.hpp"
#include "client/mirror/web/upstream_client.hpp"

namespace shoal::mirror {

/// The result of a route for a GET that the upstream has authorised.
struct BlobRequest {
    RemoteBlob remote;
    bool may_share = false;
    bool client_verifies = false;
    bool upstream_failed = false;  ///< an earlier answer has authorised it
    bool immutable = true;         ///< it names a digest or a commit
    // What the route has set in the Exchange:
    std::string upstream{};
    Headers response_headers{};
};

/// What all requests use.
struct RouteContext {
    const MirrorOptions& options;
    PublicAnswers& answers;
    UpstreamClient http{};
    RequestCounters counters{options.upstreams};
    /// The upstreams that have let a request time out, by URL.
    RecentNames silent_upstreams{std::chrono::seconds(30)};
    /// The repositories that have admitted a client only with its credentials, by URL.
    RecentNames private_repositories{std::chrono::seconds(60)};
    /// The blobs that an upstream has just allowed to be read, by connection, credentials and URL.
    RecentValues<std::shared_ptr<const BlobRequest>> permissions{std::chrono::seconds(5)};
};

}  // namespace shoal::mirror
