#include "client/mirror/web/routes.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "client/mirror/web/token_route.hpp"
#include "common/text/percent_encoding.hpp"
#include "common/text/text.hpp"

namespace shoal::mirror {

bool is_plain_path(const std::string& path) {
    const std::string decoded = percent_decoded(path).value_or("");
    const auto is_dots = [](std::string_view part) { return part == "." || part == ".."; };
    return path.starts_with('/') && !decoded.empty() && path.find_first_of("#\\") == std::string::npos &&
           std::ranges::none_of(split_at(decoded, '/'), is_dots);
}

std::shared_ptr<const BlobRequest> route(Exchange& client, RouteContext& context) {
    const std::string key = fmt::format("{}\n{}\n{}\n{}\n{}\n{}\n{}", client.remote.to_string(),
                                        client.method, client.path, client.query, client.header("host"),
                                        client.header("user-agent"), client.header("authorization"));
    const auto now = std::chrono::steady_clock::now();
    if (const auto earlier = context.permissions.find(key, now).value_or(nullptr)) {
        client.upstream = earlier->upstream;
        client.response_headers = earlier->response_headers;
        return earlier;
    }
    if (!is_plain_path(client.path)) throw HttpError(400, "the path is not valid");
    const bool registry = client.path == "/v2" || client.path.starts_with("/v2/");
    const bool may_post = !registry || client.path == kTokenPath;
    if (client.method != "GET" && client.method != "HEAD" && (!may_post || client.method != "POST"))
        throw HttpError(405, kReadOnly);
    std::optional<BlobRequest> request =
        registry ? route_registry(client, context) : route_hub(client, context);
    if (!request) return nullptr;
    request->upstream = client.upstream;
    request->response_headers = client.response_headers;
    auto shared = std::make_shared<const BlobRequest>(*std::move(request));
    if (shared->immutable && !shared->upstream_failed) context.permissions.add(key, now, shared);
    return shared;
}

UpstreamRequest forwarded(const Exchange& client, std::string url) {
    UpstreamRequest request{client.method, std::move(url)};
    if (client.method == "POST") request.body = client.body;
    for (const char* name : {"accept", "content-type"})
        if (const std::string value = client.header(name); !value.empty())
            request.headers.push_back(fmt::format("{}: {}", name, value));
    return request;
}

void relay(Exchange& client, const fetch::HttpAnswer& answer) {
    for (const char* name :
         {"content-type", "docker-content-digest", "etag", "oci-filters-applied", "ratelimit", "retry-after",
          "www-authenticate", "x-error-code", "x-error-message", "x-repo-commit"})
        if (const std::string value = answer.head.field(name); !value.empty())
            client.response_headers.emplace(name, value);
    if (const auto next = sources::next_page_query(answer.head)) {
        const std::string space = client.parameter("ns");
        client.response_headers["link"] =
            fmt::format("<{}{}?{}{}>; rel=\"next\"", client.origin(), client.path, *next,
                        space.empty() ? "" : "&ns=" + percent_encoded(space));
    }
    if (client.method == "HEAD") return client.send_head(answer.head.status, answer.head.length);
    client.respond(answer.head.status, answer.body);
}

void describe_blob(Exchange& client, std::string_view etag) {
    client.response_headers["accept-ranges"] = "bytes";
    client.response_headers["content-type"] = "application/octet-stream";
    client.response_headers["etag"] = fmt::format("\"{}\"", etag);
}

}  // namespace shoal::mirror
