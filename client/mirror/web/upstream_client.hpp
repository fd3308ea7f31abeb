#pragma once

#include <array>
#include <string>
#include <vector>

#include "client/mirror/web/recent_values.hpp"
#include "client/mirror/web/upstream_choice.hpp"
#include "client/mirror/web/upstream_tokens.hpp"
#include "sources/remote_file.hpp"

namespace shoal::mirror {

/// On whose behalf the mirror asks an upstream.
struct Access {
    ChosenUpstream upstream;
    std::string repository;  ///< of a registry, for the scope of tokens; empty for a hub
    Credentials credentials;
};

struct UpstreamRequest {
    std::string method;
    std::string url;
    std::vector<std::string> headers{};
    std::string body{};
    bool redirects = true;
    bool renew = true;  ///< after the status 401, it is repeated with a new token
};

/// Sends requests to upstreams, over connections that it keeps. It follows redirects, and gets and renews
/// tokens. The client's credentials go only to the upstream and to the token service that the upstream names;
/// other servers get anonymous tokens. For any thread.
class UpstreamClient {
  public:
    /// If a token service is out of order, the result has its status. Throws HttpError, with 401 if that
    /// service refuses the credentials, and otherwise like fetch::send().
    fetch::HttpHead send(const Access& access, UpstreamRequest request, const fetch::HttpSink& sink);
    /// The same for an answer that fits in memory.
    fetch::HttpAnswer ask(const Access& access, const UpstreamRequest& request,
                          const sources::Stopped& stopped);
    /// Returns the function that downloads a blob which the upstream has just allowed the client to read.
    sources::SendGet downloader(const Access& access, const std::string& url);
    /// Whether any request on behalf of this upstream has got a response during the last minute.
    [[nodiscard]] bool has_answered(const ChosenUpstream& upstream) const;

  private:
    /// Answers the challenge in `refusal`, and keeps the grant under `key`. Returns the head of a token
    /// service that is out of order.
    std::optional<fetch::HttpHead> authenticate(const Access& access, const fetch::HttpHead& refusal,
                                                const std::string& key, const sources::Stopped& stopped);
    /// Sends a request to one server, with its authentication.
    fetch::HttpHead send_authenticated(const Access& access, const UpstreamRequest& request,
                                       const fetch::HttpSink& sink);
    /// Sends exactly one request.
    fetch::HttpHead transfer(const ChosenUpstream& upstream, fetch::HttpRequest request,
                             const fetch::HttpSink& sink);

    Grants grants_;
    RecentNames answering_{std::chrono::seconds(60)};  ///< by the upstream's URL
    Mutex mutex_;
    /// By ChosenUpstream::configured, because the address of an open connection is not checked again.
    std::array<std::vector<fetch::HttpConnection>, 2> idle_ SHOAL_GUARDED_BY(mutex_);
};

}  // namespace shoal::mirror
