#include <fmt/format.h>

#include "client/mirror/web/registry_tokens.hpp"
#include "client/mirror/web/routes.hpp"
#include "common/text/percent_encoding.hpp"
#include "common/text/text.hpp"

namespace shoal::mirror {
namespace {

/// Removes the last component of `path`, and returns it.
std::string_view take_last(std::string_view& path) {
    const std::size_t slash = path.rfind('/');
    const std::string_view last = path.substr(slash + 1);
    path = path.substr(0, slash == std::string_view::npos ? 0 : slash);
    return last;
}

std::string query_without_namespace(const Exchange& client) {
    std::string query;
    for (const std::string_view pair : split_at(client.query, '&'))
        if (!pair.empty() && !pair.starts_with("ns=")) query.append(query.empty() ? "?" : "&").append(pair);
    return query;
}

/// Answers the requests that name no repository, and returns whether this is one.
bool answer_login(Exchange& client, const MirrorOptions& options, RegistryTokens& tokens) {
    if (client.path == RegistryTokens::kPath) {
        tokens.issue(options.upstreams);
    } else if (client.path != "/v2" && client.path != "/v2/") {
        return false;
    } else if (client.header("authorization").empty()) {
        tokens.challenge({});
        client.refuse(401, "request a token");
    } else {
        client.respond(200, "{}");
    }
    return true;
}

}  // namespace

std::optional<BlobRequest> route_registry(Exchange& client, const MirrorOptions& options,
                                          UpstreamClient& http) {
    client.response_headers["docker-distribution-api-version"] = "registry/2.0";
    RegistryTokens tokens(client, http);
    if (answer_login(client, options, tokens)) return std::nullopt;

    std::string_view name = std::string_view(client.path).substr(std::string_view("/v2/").size());
    const std::string reference = percent_decoded(take_last(name)).value_or("");
    const std::string_view kind = take_last(name);
    const bool is_blob = kind == "blobs" && is_digest(reference);
    if (!is_blob && kind != "manifests" && kind != "tags" && kind != "referrers")
        throw HttpError(404, "the mirror serves only manifests, blobs, tags and referrers");
    const std::string space = client.parameter("ns");
    std::string_view repository = name;
    const Upstream& upstream = require_upstream(space.empty() ? take_upstream(options.upstreams, repository)
                                                              : find_upstream(options.upstreams, space),
                                                options);
    if (!space.empty()) client.response_headers["oci-namespace"] = space;

    const std::string url =
        fmt::format("{}/v2/{}/{}/{}{}", upstream.url, repository, kind, percent_encoded(reference, ":"),
                    is_blob ? "" : query_without_namespace(client));
    const std::string authorization = tokens.upstream_authorization();
    const fetch::HttpAnswer answer = http.ask(client, {is_blob ? "HEAD" : client.method, url, authorization,
                                                       is_digest(reference) && kind != "referrers"});
    if (answer.head.status == 401 && space.empty()) tokens.challenge(name);
    if (!is_blob || answer.head.status != 200) {
        relay(client, answer);
        return std::nullopt;
    }
    // A login page also has the status 200.
    const std::string confirmed = answer.head.field("docker-content-digest");
    if (!answer.head.length ||
        (confirmed != reference && answer.head.field("content-type").starts_with("text/html")))
        throw HttpError(502, upstream.name + " does not report the size of this blob");
    describe_blob(client, reference);
    client.response_headers["docker-content-digest"] = reference;
    if (client.method == "HEAD") {
        client.send_head(200, answer.head.length);
        return std::nullopt;
    }
    return BlobRequest{{{reference, *answer.head.length},
                        fmt::format("{}/{}", upstream.name, repository),
                        url,
                        authorization},
                       options.closed || authorization.empty() || tokens.is_public(upstream, repository, url),
                       true};
}

}  // namespace shoal::mirror
