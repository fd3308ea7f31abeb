#include "client/mirror/web/registry_tokens.hpp"

#include <fmt/format.h>

#include <nlohmann/json.hpp>

#include "common/text/dump_json.hpp"
#include "common/text/parse_json.hpp"
#include "common/text/percent_encoding.hpp"
#include "common/text/text.hpp"

namespace shoal::mirror {
namespace {

/// For a registry without tokens, the mirror's token is this text followed by the client's Basic credentials,
/// if any.
constexpr std::string_view kOwnToken = "shoal-basic.";

}  // namespace

std::map<std::string, std::string> parse_bearer_challenge(std::string_view header) {
    std::map<std::string, std::string> parameters;
    if (!equal_ignoring_case(take_until(header, ' '), "Bearer")) return parameters;
    while (!header.empty()) {
        std::string& value = parameters[lower_case(trimmed(take_until(header, '=')))];
        if (header.starts_with('"')) {
            header.remove_prefix(1);
            value = take_until(header, '"');
        }
        value += trimmed(take_until(header, ','));
    }
    return parameters;
}

void RegistryTokens::challenge(std::string_view repository) {
    const std::string scope =
        repository.empty() ? "" : fmt::format(",scope=\"repository:{}:pull\"", repository);
    client_.response_headers["www-authenticate"] =
        fmt::format(R"(Bearer realm="{}{}",service="shoal"{})", client_.origin(), kPath, scope);
}

std::optional<fetch::HttpAnswer> RegistryTokens::request_token(const Upstream& upstream,
                                                               const fetch::HttpHead& refusal,
                                                               std::string_view repository,
                                                               const std::string& authorization) {
    auto parameters = parse_bearer_challenge(refusal.field("www-authenticate"));
    std::string url = parameters["realm"];
    if (url.empty()) return std::nullopt;
    if (upstream.url.starts_with("https:") && !url.starts_with("https:"))
        throw HttpError(502, upstream.name + " names a token service without TLS");
    url += url.find('?') == std::string::npos ? '?' : '&';
    url += "service=" + percent_encoded(parameters["service"]);
    if (!repository.empty())
        url += "&scope=" + percent_encoded(fmt::format("repository:{}:pull", repository));
    return http_.ask(client_, {"GET", url, authorization});
}

void RegistryTokens::issue(const std::vector<Upstream>& upstreams) {
    const std::string scope = client_.parameter("scope");
    std::string_view repository = std::string_view(scope).substr(0, scope.rfind(':'));
    take_until(repository, ':');
    const std::string authorization = client_.header("authorization");
    // A login has no scope, so it cannot be checked if there are several upstreams.
    if (const Upstream* const upstream = take_upstream(upstreams, repository)) {
        const std::string root = upstream->url + "/v2/";
        const fetch::HttpAnswer anonymous = http_.ask(client_, {"GET", root, "", true});
        if (const auto token = request_token(*upstream, anonymous.head, repository, authorization))
            return relay(client_, *token);
        if (scope.empty() && anonymous.head.status == 401)
            if (const auto login = http_.ask(client_, {"GET", root, authorization}); login.head.status != 200)
                return relay(client_, login);
    }
    std::string_view credentials = authorization;
    if (!equal_ignoring_case(take_until(credentials, ' '), "Basic")) credentials = {};
    client_.response_headers["content-type"] = "application/json";
    client_.respond(200,
                    dump_json_exactly(nlohmann::json{{"token", std::string(kOwnToken).append(credentials)}}));
}

std::string RegistryTokens::upstream_authorization() const {
    std::string header = client_.header("authorization");
    const std::string own = std::string("Bearer ").append(kOwnToken);
    if (!header.starts_with(own)) return header;
    return header == own ? "" : "Basic " + header.substr(own.size());
}

bool RegistryTokens::is_public(const Upstream& upstream, std::string_view repository,
                               const std::string& url) {
    const fetch::HttpHead anonymous = http_.ask(client_, {"HEAD", url}).head;
    if (anonymous.status != 401) return anonymous.status == 200;
    const auto answer = request_token(upstream, anonymous, repository, "");
    const auto body = try_parse_json(answer ? answer->body : "");
    for (const char* key : {"token", "access_token"})
        if (body.contains(key) && body[key].is_string())
            return http_
                       .ask(client_,
                            {"HEAD", url, "Bearer " + percent_encoded(body[key].get<std::string>(), "+/=:")})
                       .head.status == 200;
    return false;
}

}  // namespace shoal::mirror
