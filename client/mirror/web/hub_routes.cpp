#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <span>

#include "client/mirror/web/hub_answers.hpp"
#include "client/mirror/web/routes.hpp"
#include "common/net/url.hpp"
#include "common/text/dump_json.hpp"
#include "common/text/parse_json.hpp"
#include "common/text/percent_encoding.hpp"
#include "common/text/text.hpp"

namespace shoal::mirror {
namespace {

using Components = std::span<const std::string_view>;

/// The path of a model's file has no type.
bool is_type_prefix(std::string_view component) {
    return component == "datasets" || component == "spaces" || component == "kernels";
}

/// Returns the position of `action` after a repository that begins at `first`, or 0. Old repositories have no
/// organisation. A revision follows the action.
std::size_t find_action(Components path, std::size_t first, std::string_view action) {
    for (const std::size_t index : {first + 2, first + 1})
        if (index + 1 < path.size() && path[index] == action) return index;
    return 0;
}

void erase_xet_hashes(nlohmann::json& value) {
    if (value.is_object()) value.erase("xetHash");
    if (!value.is_structured()) return;
    for (nlohmann::json& inner : value) erase_xet_hashes(inner);
}

/// A client that sees a Xet hash downloads from the hub's own storage.
void remove_xet_hashes(std::string& body) {
    if (!body.contains("\"xetHash\"") || measure_json(body).depth > kMaxJsonDepth) return;
    nlohmann::json document = try_parse_json(body);
    if (document.is_discarded()) return;
    erase_xet_hashes(document);
    body = dump_json(document);
}

/// The same for the API and for files.
std::string repository_url(const ChosenUpstream& upstream, Components name) {
    return fmt::format("{}/{}", upstream.url, fmt::join(name[0] == "models" ? name.subspan(1) : name, "/"));
}

/// Returns an empty string unless the body describes a repository.
std::string commit_of_description(const std::string& body) {
    const nlohmann::json description = try_parse_json(body);
    return description.contains("sha") && description["sha"].is_string()
               ? description["sha"].get<std::string>()
               : "";
}

void relay_api(Exchange& client, RouteContext& context, const Access& access, Components path) {
    const std::string query = client.query.empty() ? "" : '?' + client.query;
    const UpstreamRequest request =
        forwarded(client, fmt::format("{}/{}{}", access.upstream.url, fmt::join(path, "/"), query));
    const auto send = [&](const Access& asking, const sources::Stopped& stopped) {
        fetch::HttpAnswer answer = context.http.ask(asking, request, stopped);
        remove_xet_hashes(answer.body);
        answer.head.length = request.method == "HEAD" ? answer.head.length : answer.body.size();
        return answer;
    };
    const std::size_t action = std::max(find_action(path, 2, "revision"), find_action(path, 2, "tree"));
    const bool describes_main = action == 0 && path.size() == 4;
    if (client.method != "GET" || (action == 0 && !describes_main))
        return relay(client, send(access, client.stopped()));

    Repository repository(client, context, access,
                          repository_url(access.upstream, path.subspan(1, describes_main ? 3 : action - 1)));
    const bool is_tree = !describes_main && path[action] == "tree";
    const std::string_view revision = describes_main ? "main" : path[action + 1];
    const HubAnswers kept(context.answers, repository.url(), revision,
                          fmt::format("{}/{}{}", is_tree ? "tree" : "revision",
                                      fmt::join(path.subspan(describes_main ? 4 : action + 2), "/"), query));
    const Repository::Reply reply =
        repository.ask({send, [&] { return kept.recall(); }, is_commit(revision)});
    if (reply.anonymous)
        kept.remember(*reply.anonymous, is_tree ? "" : commit_of_description(reply.anonymous->body));
    relay(client, reply.answer);
}

/// Follows only the redirects within the hub, because the one to its storage has the file's digest and size.
fetch::HttpAnswer describe_file(UpstreamClient& http, const std::string& url, const Access& access,
                                const sources::Stopped& stopped) {
    const std::string server(split_url(url).value().server);
    UpstreamRequest request{.method = "HEAD", .url = url, .redirects = false};
    std::string commit;
    for (long count = 0; count <= fetch::kMaxRedirects; ++count) {
        fetch::HttpAnswer answer = http.ask(access, request, stopped);
        commit = answer.head.fields.emplace("x-repo-commit", commit).first->second;
        const std::string location = answer.head.field("location");
        request.url = location.starts_with('/') ? server + location : location;
        if (answer.head.status / 100 != 3 || answer.head.fields.contains("x-linked-size") ||
            !request.url.starts_with(server + '/'))
            return answer;
    }
    throw HttpError(502, "the hub redirects too often");
}

/// The ETag is the SHA-256 of a large file, and otherwise git's object name.
std::optional<BlobId> blob_of(const fetch::HttpHead& head) {
    const std::string linked = head.field("x-linked-etag");
    std::string_view etag = linked.empty() ? head.etag : linked;
    if (etag.ends_with('"')) take_until(etag, '"');
    etag = take_until(etag, '"');
    const std::string digest = std::string(etag.size() == 40 ? "git-sha1:" : "sha256:").append(etag);
    const auto size = head.status == 200 && head.length
                          ? head.length
                          : parse_number<std::uint64_t>(head.field("x-linked-size"));
    if (head.status >= 400 || !size || !is_digest(digest)) return std::nullopt;
    return BlobId{digest, *size};
}

/// @param action  the position of "resolve" in `path`
std::optional<BlobRequest> resolve_file(Exchange& client, RouteContext& context, const Access& access,
                                        Components path, std::size_t action) {
    const ChosenUpstream& upstream = access.upstream;
    const std::string name = fmt::format("{}", fmt::join(path.first(action), "/"));
    const std::string file = fmt::format("{}", fmt::join(path.subspan(action + 2), "/"));
    const auto url_at = [&](std::string_view revision) {
        return fmt::format("{}/{}/resolve/{}/{}", upstream.url, name, revision, file);
    };
    const std::string_view revision = path[action + 1];
    Repository repository(client, context, access, repository_url(upstream, path.first(action)));
    const HubAnswers kept(context.answers, repository.url(), revision, "resolve/" + file);
    const Repository::Reply reply =
        repository.ask({std::bind_front(describe_file, std::ref(context.http), url_at(revision)),
                        [&] { return kept.recall(); }, is_commit(revision)});
    if (reply.anonymous) kept.remember(*reply.anonymous, reply.anonymous->head.field("x-repo-commit"));
    const fetch::HttpAnswer& answer = reply.answer;
    if (answer.head.status >= 400) {
        relay(client, answer);
        return std::nullopt;
    }
    const std::optional<BlobId> blob = blob_of(answer.head);
    const std::string commit = answer.head.field("x-repo-commit");
    if (!blob || !is_commit(commit))
        throw HttpError(502, upstream.name + " does not report the digest, size and commit of this file");
    describe_blob(client, blob->digest.substr(blob->digest.find(':') + 1));
    client.response_headers["x-repo-commit"] = commit;
    if (client.method == "HEAD") {
        constexpr std::uint64_t kMaxWithoutXet =
            50'000'000'000;  // huggingface_hub refuses a larger stated size
        client.send_head(200, blob->size > kMaxWithoutXet ? std::nullopt : std::optional(blob->size));
        return std::nullopt;
    }
    const std::string source =
        percent_decoded(fmt::format("{}/{}/{}", upstream.name, name, file)).value_or("");
    const bool is_public = reply.stale || (reply.anonymous && blob_of(reply.anonymous->head) == blob);
    return BlobRequest{
        .remote = {*blob, source, file_behind(source, context.http.downloader(access, url_at(commit))),
                   repository.url()},
        .may_share = context.options.closed || is_public,
        .upstream_failed = reply.stale,
        .immutable = is_commit(revision)};
}

}  // namespace

std::optional<BlobRequest> route_hub(Exchange& client, RouteContext& context) {
    std::string_view rest = std::string_view(client.path).substr(1);
    const ChosenUpstream upstream =
        UpstreamChoice(context.options.upstreams, client.remote.address).take_hub(rest);
    client.upstream = upstream.label();
    const Access access{upstream, {}, credentials_of(client.header("authorization"), upstream.name)};
    const std::vector<std::string_view> path = split_at(rest, '/');
    const bool api = path.size() > 1 && path[0] == "api" &&
                     (path[1] == "models" || is_type_prefix(path[1]) || path[1] == "whoami-v2");
    const bool lists_paths = api && path.size() == 6 && path[4] == "paths-info";
    if (client.method == "POST" && !lists_paths) throw HttpError(405, kReadOnly);
    if (api) {
        relay_api(client, context, access, path);
        return std::nullopt;
    }
    const std::size_t action = find_action(path, is_type_prefix(path[0]) ? 1 : 0, "resolve");
    if (action == 0)
        throw HttpError(404, "the mirror serves only /v2/, and a hub's repository API and files");
    return resolve_file(client, context, access, path, action);
}

}  // namespace shoal::mirror
