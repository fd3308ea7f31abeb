#pragma once

#include "client/mirror/answers/public_answers.hpp"
#include "client/mirror/web/recent_names.hpp"
#include "client/mirror/web/request_counters.hpp"
#include "client/mirror/web/upstream_client.hpp"

namespace shoal::mirror {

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
};

}  // namespace shoal::mirror
