#include "client/mirror/web/upstream_client.hpp"

#include <fmt/format.h>

#include "client/mirror/web/failure.hpp"
#include "common/net/url.hpp"
#include "sources/remote_file.hpp"

namespace shoal::mirror {
namespace {

/// SCHEME://HOST:PORT, in one spelling.
std::string normalized_server(std::string_view url) {
    const Url parsed = parse_url(url).value_or(Url());
    return fmt::format("{}://{}:{}", parsed.scheme, parsed.host,
                       parsed.port.value_or(parsed.scheme == "https" ? 443 : 80));
}

/// Returns a sink that hides the answers for which `skip` is true. It reads their short bodies, which keeps
/// the connection open.
fetch::HttpSink skipping(const fetch::HttpSink& sink, std::function<bool(const fetch::HttpHead&)> skip) {
    constexpr std::size_t kMaxSkippedBytes = 64 << 10;
    const auto skipped = std::make_shared<std::optional<std::size_t>>();
    fetch::HttpSink result = sink;
    result.head = [&sink, skipped, skip = std::move(skip)](const fetch::HttpHead& head) {
        *skipped = skip(head) ? std::optional<std::size_t>(0) : std::nullopt;
        return *skipped || !sink.head || sink.head(head);
    };
    result.body = [&sink, skipped](std::string_view bytes) {
        if (*skipped) return (**skipped += bytes.size()) < kMaxSkippedBytes;
        return !sink.body || sink.body(bytes);
    };
    return result;
}

fetch::HttpSink collecting(std::string& body, const sources::Stopped& stopped) {
    constexpr std::size_t kMaxAnswerBytes = 32 << 20;
    fetch::HttpSink sink;
    sink.stopped = stopped;
    sink.body = [&body](std::string_view bytes) {
        if (body.append(bytes).size() > kMaxAnswerBytes)
            throw HttpError(502, "the upstream's answer is too large");
        return true;
    };
    return sink;
}

/// The query of a redirect's target may hold a signature.
[[noreturn]] void throw_transfer_error(const std::string& url, ExitCode code, fetch::TransferError::Kind kind,
                                       std::string_view why) {
    fetch::TransferError failure(code, sources::without_query(url), why);
    failure.kind = kind;
    throw fetch::TransferError(failure);
}

}  // namespace

fetch::HttpHead UpstreamClient::transfer(const ChosenUpstream& upstream, fetch::HttpRequest request,
                                         const fetch::HttpSink& sink) {
    // A proxy cache may fetch a whole layer before it answers, and containerd would wait five minutes for it.
    // A body that stops is resumed much sooner.
    constexpr std::chrono::minutes kFirstByte{5};
    constexpr std::chrono::seconds kNextByte{20};
    constexpr std::size_t kMaxIdle = 16;
    if (!upstream.configured && !is_permitted_url(request.url))
        throw HttpError(
            502, upstream.name + " leads to a server without TLS, or to a loopback or link-local address");
    request.redirects = false;
    request.may_be_silent = true;
    auto deadline = std::chrono::steady_clock::now() + kFirstByte;
    bool silent = false;
    fetch::HttpSink timed = sink;
    timed.body = [&](std::string_view bytes) {
        const bool more = !sink.body || sink.body(bytes);
        deadline = std::chrono::steady_clock::now() + kNextByte;
        return more;
    };
    timed.stopped = [&] {
        silent = std::chrono::steady_clock::now() > deadline;
        return silent || (sink.stopped && sink.stopped());
    };
    // A proxy resolves the name itself, and may be on this host.
    if (!upstream.configured && fetch::proxy_in_use(request.route, request.url).empty())
        timed.may_connect = is_permitted_address;

    const std::size_t pool = upstream.configured ? 1 : 0;
    fetch::HttpConnection connection;
    Lock lock(mutex_);
    if (!idle_.at(pool).empty()) {
        connection = std::move(idle_.at(pool).back());
        idle_.at(pool).pop_back();
    }
    lock.unlock();
    fetch::HttpHead head;
    try {
        head = connection.send(request, timed);
    } catch (const fetch::TransferError& failure) {
        if (request.url == sources::without_query(request.url)) throw;
        throw_transfer_error(request.url, failure.code(), failure.kind, failure.detail);
    } catch (const Error&) {
        if (!silent) throw;
        throw_transfer_error(request.url, ExitCode::kNoPeer, fetch::TransferError::Kind::kTimeout,
                             "the server sends nothing");
    }
    lock.lock();
    if (idle_.at(pool).size() < kMaxIdle) idle_.at(pool).push_back(std::move(connection));
    return head;
}

std::optional<fetch::HttpHead> UpstreamClient::authenticate(const Access& access,
                                                            const fetch::HttpHead& refusal,
                                                            const std::string& key,
                                                            const sources::Stopped& stopped) {
    const auto now = std::chrono::steady_clock::now();
    const Credentials& credentials = access.credentials;
    auto request =
        token_request(refusal, registry_root(access.upstream.url).prefix + access.repository, credentials);
    if (!request) {
        const bool basic = refusal.status == 401 && credentials.kind == Credentials::Kind::kBasic;
        grants_.add(key, {basic ? "Basic " + credentials.value : ""}, now);
        return std::nullopt;
    }
    fetch::HttpAnswer answer;
    for (long redirects = 0; redirects <= fetch::kMaxRedirects; ++redirects) {
        answer.body.clear();
        answer.head = transfer(access.upstream, *request, collecting(answer.body, stopped));
        const std::string next = sources::redirect_target(answer.head);
        if (next.empty()) break;
        if (normalized_server(next) != normalized_server(request->url)) request.emplace();
        request->url = next;
    }
    if (is_outage(answer.head.status)) return answer.head;
    if (answer.head.status != 200)
        throw HttpError(
            401, fmt::format("the token service of {} answers {}", access.upstream.name, answer.head.reason));
    const auto grant = sources::parse_grant(answer.body);
    if (!grant) throw HttpError(502, "the upstream's token service returned no token");
    grants_.add(key, *grant, now);
    return std::nullopt;
}

fetch::HttpHead UpstreamClient::send_authenticated(const Access& access, const UpstreamRequest& request,
                                                   const fetch::HttpSink& sink) {
    using Kind = Credentials::Kind;
    const auto send_with = [&](const std::string& authorization, const fetch::HttpSink& to) {
        fetch::HttpRequest http;
        http.method = request.method;
        http.url = request.url;
        http.body = request.body;
        http.headers = request.headers;
        if (!authorization.empty()) http.headers.push_back("Authorization: " + authorization);
        return transfer(access.upstream, std::move(http), to);
    };
    const Credentials& credentials = access.credentials;
    if (access.repository.empty() || credentials.kind == Kind::kNone || credentials.kind == Kind::kHeader)
        return send_with(credentials.kind == Kind::kHeader ? credentials.value : "", sink);

    const std::string server = normalized_server(request.url);
    const std::string key = Grants::key(server, access.repository, credentials);
    const auto granted = [&, now = std::chrono::steady_clock::now()] { return grants_.find(key, now); };
    // Some registries challenge only here, and hide a private repository behind 404.
    if (!granted() && server == normalized_server(access.upstream.url)) {
        fetch::HttpRequest root;
        root.url = registry_root(access.upstream.url).api;
        std::string ignored;
        fetch::HttpHead head = transfer(access.upstream, root, collecting(ignored, sink.stopped));
        if (is_outage(head.status)) return head;
        if (auto outage = authenticate(access, head, key, sink.stopped)) return std::move(*outage);
    }
    const std::string first = granted().value_or("");
    const auto is_challenge = [&](const fetch::HttpHead& head) {
        if (head.status != 401 || (!request.renew && !first.empty())) return false;
        return !sources::parse_bearer_challenge(head.field("www-authenticate")).empty() ||
               (first.empty() && credentials.kind == Kind::kBasic);
    };
    fetch::HttpHead head = send_with(first, skipping(sink, is_challenge));
    if (!is_challenge(head)) return head;
    if (auto outage = authenticate(access, head, key, sink.stopped)) return std::move(*outage);
    return send_with(granted().value_or(""), sink);
}

fetch::HttpHead UpstreamClient::send(const Access& access, UpstreamRequest request,
                                     const fetch::HttpSink& sink) {
    const Access anonymous{access.upstream, access.repository, {Credentials::Kind::kAnonymous}};
    const auto is_followed = [&](const fetch::HttpHead& head) {
        return request.redirects && !sources::redirect_target(head).empty();
    };
    for (long redirects = 0; redirects <= fetch::kMaxRedirects; ++redirects) {
        const bool is_upstream = normalized_server(request.url) == normalized_server(access.upstream.url);
        fetch::HttpHead head =
            send_authenticated(is_upstream ? access : anonymous, request, skipping(sink, is_followed));
        if (!is_followed(head)) return head;
        request.url = sources::redirect_target(head);
    }
    throw HttpError(502, access.upstream.name + " redirects too often");
}

fetch::HttpAnswer UpstreamClient::ask(const Access& access, const UpstreamRequest& request,
                                      const sources::Stopped& stopped) {
    fetch::HttpAnswer answer;
    answer.head = send(access, request, collecting(answer.body, stopped));
    return answer;
}

sources::SendGet UpstreamClient::downloader(const Access& access, const std::string& url) {
    return [this, access, url](const std::vector<std::string>& headers, const fetch::HttpSink& sink) {
        // The mirror cannot renew a token that the client got elsewhere, but public content needs none. A
        // registry may also have begun to require tokens.
        const bool is_foreign =
            !access.repository.empty() && (access.credentials.kind == Credentials::Kind::kHeader ||
                                           access.credentials.kind == Credentials::Kind::kNone);
        const auto has_expired = [&](const fetch::HttpHead& head) {
            return is_foreign && head.status == 401;
        };
        fetch::HttpHead head = send(access, {"GET", url, headers}, skipping(sink, has_expired));
        if (!has_expired(head)) return head;
        return send({access.upstream, access.repository, {Credentials::Kind::kAnonymous}},
                    {"GET", url, headers}, sink);
    };
}

}  // namespace shoal::mirror
