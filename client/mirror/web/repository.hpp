#pragma once

#include <functional>
#include <optional>
#include <string>

#include "client/mirror/web/exchange.hpp"
#include "client/mirror/web/route_context.hpp"

namespace shoal::mirror {

/// One request's access to a repository of a registry or a hub. It decides when an earlier answer replaces
/// the upstream's, and what is public.
class Repository {
  public:
    struct Question {
        /// Sends it to the upstream. Throws like UpstreamClient::send().
        std::function<fetch::HttpAnswer(const Access&, const sources::Stopped&)> send;
        /// Returns an earlier public answer.
        std::function<std::optional<fetch::HttpAnswer>()> recall;
        bool immutable = false;  ///< it names a digest or a commit
    };
    struct Reply {
        fetch::HttpAnswer answer;  ///< for the client
        bool stale = false;
        /// What the upstream now answers without credentials, unless that is a refusal or a failure.
        std::optional<fetch::HttpAnswer> anonymous{};

        [[nodiscard]] bool is_public() const { return stale || (anonymous && anonymous->head.status < 400); }
    };

    /// @param url  identifies the repository among all upstreams
    Repository(Exchange& client, RouteContext& context, Access access, std::string url);

    [[nodiscard]] const Access& access() const { return access_; }
    [[nodiscard]] const std::string& url() const { return url_; }
    /// Throws like UpstreamClient::send().
    Reply ask(const Question& question);
    /// Throws HttpError if the upstream has just timed out, and the client can go elsewhere.
    void refuse_after_timeout() const;

  private:
    [[nodiscard]] HttpError timeout_error() const;
    Reply serve_stale(fetch::HttpAnswer answer, const std::string& why);
    std::optional<fetch::HttpAnswer> anonymous_answer(const Question& question, const fetch::HttpAnswer& own);

    Exchange& client_;
    RouteContext& context_;
    const Access access_;
    const std::string url_;
};

}  // namespace shoal::mirror
