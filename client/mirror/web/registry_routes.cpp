#include <fmt/format.h>

#include "client/mirror/web/routes.hpp"
#include "client/mirror/web/token_route.hpp"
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

/// Tries an upstream for `shoal doctor`, with the daemon's own proxy and certificate authorities.
void check_upstream(Exchange& client, const ChosenUpstream& upstream, UpstreamClient& http) {
    client.upstream = upstream.label();
    const fetch::HttpHead head =
        http.ask({upstream, {}, {}}, {"GET", registry_root(upstream.url).api}, client.stopped()).head;
    if (is_outage(head.status)) throw HttpError(502, "it answers " + head.reason, cause_of(head.status));
    if (head.status == 401) {
        // No particular repository is known, so any answer shows that the token service works.
        if (const auto token = token_request(head, "shoal/doctor", {})) {
            const fetch::HttpHead service =
                http.ask({upstream, {}, {}}, {"GET", token->url}, client.stopped()).head;
            if (is_outage(service.status))
                throw HttpError(502, "its token service answers " + service.reason, cause_of(service.status));
        }
    }
    client.respond(200, "{}");
}

/// Answers the requests that name no repository, and returns whether this is one.
bool answer_without_repository(Exchange& client, const UpstreamChoice& choice, UpstreamClient& http) {
    if (client.path == kTokenPath) {
        issue_token(client, choice);
    } else if (client.path == "/v2/_check") {
        check_upstream(client, choice.registry(client.parameter("ns")), http);
    } else if (!client.is_ping()) {
        return false;
    } else if (client.header("authorization").empty()) {
        challenge(client, {});
        client.refuse(401, "request a token");
    } else {
        client.respond(200, "{}");
    }
    return true;
}

/// Asks for the permission to read a blob, and for its size. The result looks like the answer to a HEAD,
/// which some registries refuse or answer wrongly. A GET of one byte then decides.
fetch::HttpAnswer probe_blob(UpstreamClient& http, const std::string& url, const Access& access,
                             const sources::Stopped& stopped) {
    fetch::HttpAnswer answer = http.ask(access, {.method = "HEAD", .url = url, .renew = false}, stopped);
    if (answer.head.status == 200 && answer.head.length.value_or(0) > 0) return answer;
    fetch::HttpSink sink;
    sink.stopped = stopped;
    sink.head = [](const fetch::HttpHead& head) { return head.status != 200; };  // which ignores the range
    sink.body = [&](std::string_view bytes) { return answer.body.append(bytes).size() < (64 << 10); };
    fetch::HttpHead& head = answer.head = http.send(access, {"GET", url, {"Range: bytes=0-0"}}, sink);
    if (head.status == 206 || head.status == 416) {
        head.length =
            head.status == 416
                ? 0
                : parse_number<std::uint64_t>(head.content_range.substr(head.content_range.rfind('/') + 1));
        head.status = 200;
        answer.body.clear();
    }
    return answer;
}

/// Without its size a blob has no swarm. The client verifies it, and the connection's end is the blob's.
void pass_through(Exchange& client, UpstreamClient& http, const Access& access, const std::string& url) {
    log::warning("a blob is neither cached nor shared",
                 {{"path", client.path}, {"why", "its size is not known"}});
    fetch::HttpSink sink;
    sink.stopped = client.stopped();
    sink.head = [&](const fetch::HttpHead& head) {
        if (head.status == 200) client.send_head(200, head.length);
        return head.status == 200;
    };
    sink.body = [&](std::string_view bytes) {
        client.send(bytes);
        return true;
    };
    const fetch::HttpHead head = http.send(access, {"GET", url}, sink);
    if (head.status != 200)
        throw HttpError(502, "the upstream answers " + head.reason, cause_of(head.status));
}

std::optional<BlobRequest> route_blob(Exchange& client, RouteContext& context, Repository& repository,
                                      const std::string& digest) {
    const Access& access = repository.access();
    const std::string url = repository.url() + "/blobs/" + digest;
    // Anybody can run a registry that confirms every digest, so it gets no blob of another upstream.
    const std::string scope = access.upstream.configured ? "" : access.upstream.name;
    // A client skips the layers that it has, so a host may have got this one from another repository.
    const Subject subject{repository.url(), "blob " + BlobId{digest, 0, scope}.key(), true};
    const auto recall = [&] {
        auto answer = context.answers.recall(subject);
        return answer && answer->head.status == 200 && answer->head.length ? answer : std::nullopt;
    };
    const Repository::Reply reply =
        repository.ask({std::bind_front(probe_blob, std::ref(context.http), url), recall, true});
    const fetch::HttpHead& head = reply.answer.head;
    if (reply.anonymous && reply.anonymous->head.status == 404) context.answers.forget(subject);
    if (head.status != 200) {
        relay(client, reply.answer);
        return std::nullopt;
    }
    // A login page also has the status 200.
    const auto is_page = [&](const fetch::HttpHead& one) {
        return one.field("docker-content-digest") != digest &&
               one.field("content-type").starts_with("text/html");
    };
    if (is_page(head))
        throw HttpError(502, access.upstream.name + " answers with a web page instead of this blob");
    const bool is_public =
        reply.stale || (reply.anonymous && reply.is_public() && !is_page(reply.anonymous->head));
    if (is_public && !reply.stale) {
        fetch::HttpAnswer size;
        size.head.status = 200;
        size.head.length = head.length;
        context.answers.remember(subject, size);
    }
    describe_blob(client, digest);
    client.response_headers["docker-content-digest"] = digest;
    // ollama requests a blob's ranges from this address, and older versions fail without one.
    if (client.is_ollama())
        client.response_headers["location"] = fmt::format("{}/v2/{}/{}/blobs/{}", client.origin(),
                                                          access.upstream.name, access.repository, digest);
    const std::string source = fmt::format("{}/{}", access.upstream.name, access.repository);
    if (client.method == "HEAD")
        client.send_head(200, head.length);
    else if (!head.length)
        pass_through(client, context.http, access, url);
    else
        return BlobRequest{.remote = {{digest, *head.length, scope},
                                      source,
                                      file_behind(source, context.http.downloader(access, url)),
                                      repository.url()},
                           .may_share = context.options.closed || is_public,
                           .client_verifies = true,
                           .upstream_failed = reply.stale};
    return std::nullopt;
}

}  // namespace

std::optional<BlobRequest> route_registry(Exchange& client, RouteContext& context) {
    client.response_headers["docker-distribution-api-version"] = "registry/2.0";
    const UpstreamChoice choice(context.options.upstreams, client.remote.address);
    if (answer_without_repository(client, choice, context.http)) return std::nullopt;

    std::string_view name = std::string_view(client.path).substr(std::string_view("/v2/").size());
    const std::string reference = percent_decoded(take_last(name)).value_or("");
    const std::string_view kind = take_last(name);
    const bool is_blob = kind == "blobs" && is_digest(reference);
    if (!is_blob && kind != "manifests" && kind != "tags" && kind != "referrers")
        throw HttpError(404, "the mirror serves only manifests, blobs, tags and referrers");
    std::string_view path = name;
    const ChosenUpstream upstream = take_registry(client, choice, path);
    client.upstream = upstream.label();
    if (path.empty()) throw HttpError(404, "the request names no repository");
    if (const std::string space = client.parameter("ns"); !space.empty())
        client.response_headers["oci-namespace"] = space;
    challenge(client, name);  // sent only with the status 401

    const RegistryRoot root = registry_root(upstream.url);
    Repository repository(
        client, context,
        {upstream, std::string(path), credentials_of(client.header("authorization"), upstream.name)},
        fmt::format("{}{}{}", root.api, root.prefix, path));
    if (is_blob) return route_blob(client, context, repository, reference);
    if (kind == "manifests") {
        serve_manifest(client, context, repository, reference);
    } else {
        repository.refuse_after_timeout();
        const std::string url = fmt::format("{}/{}/{}{}", repository.url(), kind,
                                            percent_encoded(reference, ":"), query_without_namespace(client));
        relay(client, context.http.ask(repository.access(), forwarded(client, url), client.stopped()));
    }
    return std::nullopt;
}

}  // namespace shoal::mirror
