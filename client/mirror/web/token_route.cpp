#include "client/mirror/web/token_route.hpp"

#include <fmt/format.h>

#include <nlohmann/json.hpp>

#include "client/mirror/web/credentials.hpp"
#include "common/text/base64.hpp"
#include "common/text/dump_json.hpp"
#include "common/text/percent_encoding.hpp"
#include "common/text/text.hpp"

namespace shoal::mirror {
namespace {

Credentials offered_credentials(const Exchange& client) {
    using Kind = Credentials::Kind;
    if (std::string token = client.form_field("refresh_token"); !token.empty())
        return {Kind::kIdentityToken, std::move(token)};
    if (const std::string password = client.form_field("password"); !password.empty())
        return {Kind::kBasic, encode_base64(client.form_field("username") + ':' + password)};
    const std::string header = client.header("authorization");
    std::string_view login = header;
    if (equal_ignoring_case(take_until(login, ' '), "Basic")) return {Kind::kBasic, std::string(login)};
    return {Kind::kAnonymous};
}

}  // namespace

void challenge(Exchange& client, std::string_view repository) {
    const std::string space = client.parameter("ns");
    std::string header = fmt::format(R"(Bearer realm="{}{}{}",service="shoal")", client.origin(), kTokenPath,
                                     space.empty() ? "" : "?ns=" + percent_encoded(space));
    if (!repository.empty()) header += fmt::format(R"(,scope="repository:{}:pull")", repository);
    // Without an error, containerd repeats a refused password several times.
    if (!client.header("authorization").empty()) header += R"(,error="invalid_token")";
    client.response_headers["www-authenticate"] = header;
}

void issue_token(Exchange& client, const UpstreamChoice& choice) {
    const std::string scopes =
        client.method == "POST" ? client.form_field("scope") : client.parameter("scope");
    std::string_view repository = split_at(scopes, ' ').front();
    repository = repository.substr(0, repository.rfind(':'));
    take_until(repository, ':');
    // A login has no scope, so nothing says which registry its password is for.
    const std::string token =
        repository.empty() && client.parameter("ns").empty()
            ? mirror_token({}, {})
            : mirror_token(offered_credentials(client), take_registry(client, choice, repository).name);
    client.response_headers["content-type"] = "application/json";
    client.respond(
        200, dump_json(nlohmann::json{{"token", token}, {"access_token", token}, {"expires_in", 3600}}));
}

ChosenUpstream take_registry(const Exchange& client, const UpstreamChoice& choice,
                             std::string_view& repository) {
    if (const std::string space = client.parameter("ns"); !space.empty()) return choice.registry(space);
    // Neither Docker Engine nor ollama can put the upstream's name into a request.
    return choice.take_registry(repository, client.is_ollama() ? "registry.ollama.ai" : "docker.io");
}

}  // namespace shoal::mirror
