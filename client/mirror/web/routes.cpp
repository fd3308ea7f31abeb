#include "client/mirror/web/routes.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "common/text/percent_encoding.hpp"
#include "common/text/text.hpp"

namespace shoal::mirror {
namespace {

/// A path that libcurl or the upstream reads differently could reach something else than the route has
/// checked.
bool is_plain_path(const std::string& path) {
    const std::string decoded = percent_decoded(path).value_or("");
    const auto is_dots = [](std::string_view part) { return part == "." || part == ".."; };
    return path.starts_with('/') && !decoded.empty() && path.find_first_of("#\\") == std::string::npos &&
           std::ranges::none_of(split_at(decoded, '/'), is_dots);
}

}  // namespace

std::optional<BlobRequest> route(Exchange& client, const MirrorOptions& options, UpstreamClient& http) {
    if (!is_plain_path(client.path)) throw HttpError(400, "the path is not valid");
    const bool registry = client.path == "/v2" || client.path.starts_with("/v2/");
    if (client.method != "GET" && client.method != "HEAD" && (registry || client.method != "POST"))
        throw HttpError(405, "the mirror is read-only");
    return registry ? route_registry(client, options, http) : route_hub(client, options, http);
}

const Upstream& require_upstream(const Upstream* upstream, const MirrorOptions& options) {
    if (upstream != nullptr) return *upstream;
    std::string names;
    for (const Upstream& known : options.upstreams) names += (names.empty() ? "" : ", ") + known.name;
    throw HttpError(404, "the request names none of the upstreams, which are: " + names);
}

void describe_blob(Exchange& client, std::string_view etag) {
    client.response_headers["accept-ranges"] = "bytes";
    client.response_headers["content-type"] = "application/octet-stream";
    client.response_headers["etag"] = fmt::format("\"{}\"", etag);
}

}  // namespace shoal::mirror
