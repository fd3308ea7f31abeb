#pragma once

#include "client/mirror/answers/public_answers.hpp"
#include "client/mirror/web/recent_values.hpp"
#include "client/mirror/web/request_counters.hpp"
#include "client/mirror/web/upstream_client.hpp"

namespace shoal::mirror {

/// The result of a question to an upstream.
struct UpstreamReply {
    fetch::HttpAnswer answer;  ///< for the client
    bool stale = false;
    /// What the upstream now answers without credentials, unless that is a refusal or a failure.
    std::optional<fetch::HttpAnswer> anonymous{};
    bool repeated = false;  ///< an earlier request has got it

    [[nodiscard]] bool is_public() const { return stale || (anonymous && anonymous->head.status < 400); }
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
    RecentValues<UpstreamReply> permissions{std::chrono::seconds(5)};
};

}  // namespace shoal::mirror
