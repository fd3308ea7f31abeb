#include "client/remote/preheat/registry_client.hpp"

#include <fmt/format.h>

#include <nlohmann/json.hpp>

#include "common/text/parse_json.hpp"
#include "common/text/percent_encoding.hpp"
#include "common/text/printable.hpp"
#include "common/text/text.hpp"
#include "sources/registry_token.hpp"

namespace shoal::remote {
namespace {

constexpr std::size_t kMaxDocumentBytes = 4 << 20;
constexpr const char* kAcceptManifests =
    "Accept: application/vnd.oci.image.index.v1+json, application/vnd.oci.image.manifest.v1+json, "
    "application/vnd.docker.distribution.manifest.list.v2+json, "
    "application/vnd.docker.distribution.manifest.v2+json, */*";

std::string error_message(std::string_view body) {
    try {
        return parse_json(body).at("errors").at(0).at("message").get<std::string>();
    } catch (const nlohmann::json::exception&) {
        return std::string(trimmed(body));
    }
}

}  // namespace

std::string RegistryClient::manifest(const std::string& version) {
    std::string text;
    get("manifests/" + percent_encoded(version, ":"), [&](std::string_view bytes) {
        text += bytes;
        if (text.size() > kMaxDocumentBytes)
            throw Error(ExitCode::kFailed, label(), "the manifest is larger than 4 MiB");
    });
    return text;
}

void RegistryClient::read_blob(const std::string& digest) {
    get("blobs/" + percent_encoded(digest, ":"), [](std::string_view) {});
}

fetch::HttpRequest RegistryClient::request_for(const std::string& url) const {
    fetch::HttpRequest request;
    request.url = url;
    request.route = fetch::Route::kDirect;
    request.redirects = false;
    request.idle_timeout = std::chrono::minutes(5);  // as containerd; the mirror may be waiting for peers
    request.advice = "see the daemon's log";
    return request;
}

void RegistryClient::get(const std::string& path, const std::function<void(std::string_view)>& take) {
    auto request = request_for(fmt::format("{}/v2/{}/{}", options_.mirror, options_.repository, path));
    bool found = false;
    std::string refusal;
    fetch::HttpSink sink;
    sink.stopped = options_.stopped;
    sink.head = [&](const fetch::HttpHead& head) {
        found = head.status == 200;
        return true;
    };
    sink.body = [&](std::string_view bytes) {
        if (found)
            take(bytes);
        else
            refusal += bytes;
        return refusal.size() < kMaxDocumentBytes;
    };
    const auto send = [&] {
        refusal.clear();
        request.headers = {kAcceptManifests};
        if (!authorization_.empty()) request.headers.push_back("Authorization: " + authorization_);
        return fetch::send(request, sink);
    };
    fetch::HttpHead head = send();
    if (head.status == 401) {  // also when a token has expired
        authorization_ = answer_challenge(head.field("www-authenticate"));
        head = send();
    }
    require_success(head, refusal);
}

std::string RegistryClient::answer_challenge(std::string_view challenge) const {
    const std::string realm = sources::parse_bearer_challenge(challenge)["realm"];
    if (!realm.starts_with(options_.mirror + "/"))
        throw Error(ExitCode::kFailed, label(), "the mirror does not name its own token service");
    auto request = request_for(
        fmt::format("{}?scope={}", realm, percent_encoded("repository:" + options_.repository + ":pull")));
    request.credentials = options_.login;
    const fetch::HttpAnswer answer = fetch::send_for_answer(request, kMaxDocumentBytes);
    require_success(answer.head, answer.body);
    const auto grant = sources::parse_grant(answer.body);
    if (!grant) throw Error(ExitCode::kFailed, label(), "the registry's token service returned no token");
    return grant->authorization;
}

void RegistryClient::require_success(const fetch::HttpHead& head, std::string_view body) const {
    constexpr std::size_t kShown = 200;
    if (head.status == 200) return;
    const std::string message = printable(error_message(body), kShown);
    const char* const advice =
        options_.login.empty() ? "check the name, run 'podman login' or 'docker login', or pass --auth-file"
                               : "check the name and the stored credentials";
    throw Error(ExitCode::kFailed, label(),
                message.empty() ? head.reason : fmt::format("{} ({})", head.reason, message),
                head.status == 401 || head.status == 403 ? advice : "");
}

}  // namespace shoal::remote
