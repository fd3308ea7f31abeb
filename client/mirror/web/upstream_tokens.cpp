#include "client/mirror/web/upstream_tokens.hpp"

#include <fmt/format.h>

#include "client/mirror/web/failure.hpp"
#include "common/base/digest.hpp"
#include "common/text/percent_encoding.hpp"

namespace shoal::mirror {

std::optional<fetch::HttpRequest> token_request(const fetch::HttpHead& refusal, std::string_view repository,
                                                const Credentials& credentials) {
    auto parameters = sources::parse_bearer_challenge(refusal.field("www-authenticate"));
    fetch::HttpRequest request;
    request.url = parameters["realm"];
    if (request.url.empty()) return std::nullopt;
    if (refusal.url.starts_with("https:") && !request.url.starts_with("https:"))
        throw HttpError(502, "the upstream names a token service without TLS");
    // The challenge of /v2/ has no scope, or a placeholder.
    const std::string scope = refusal.url.ends_with("/v2/") || parameters["scope"].empty()
                                  ? fmt::format("repository:{}:pull", repository)
                                  : parameters["scope"];
    const std::string query =
        fmt::format("service={}&scope={}", percent_encoded(parameters["service"]), percent_encoded(scope));
    if (credentials.kind == Credentials::Kind::kIdentityToken) {
        request.method = "POST";
        request.headers = {"Content-Type: application/x-www-form-urlencoded"};
        request.body = fmt::format("grant_type=refresh_token&client_id=shoal&{}&refresh_token={}", query,
                                   percent_encoded(credentials.value));
        return request;
    }
    request.url += (request.url.contains('?') ? '&' : '?') + query;
    if (credentials.kind == Credentials::Kind::kBasic)
        request.headers = {"Authorization: Basic " + credentials.value};
    return request;
}

std::string Grants::key(std::string_view server, std::string_view repository,
                        const Credentials& credentials) {
    return sha256_hex(fmt::format("{}\n{}\n{}\n{}", server, repository, static_cast<int>(credentials.kind),
                                  credentials.value));
}

}  // namespace shoal::mirror
