#include "client/node/node_api.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>
#include <memory>
#include <nlohmann/json.hpp>

#include "common/base/log.hpp"
#include "common/fetch/http_request.hpp"
#include "common/posix/file_io.hpp"
#include "common/text/dump_json.hpp"
#include "common/text/parse_json.hpp"
#include "common/text/percent_encoding.hpp"
#include "common/text/text.hpp"

namespace shoal::node {
namespace {

using nlohmann::json;

constexpr std::string_view kLabelPrefix = "channel.shoal/";
constexpr std::chrono::seconds kLookupTimeout{3};

json label_changes(const json& present, const Releases& releases) {
    json changes = json::object();
    for (const auto& label : present.items())
        if (label.key().starts_with(kLabelPrefix)) changes[label.key()] = nullptr;
    for (const auto& [channel, release] : releases) {
        if (release == 0) continue;
        std::string name = channel;
        std::ranges::replace(name, '/', '-');
        name.insert(0, kLabelPrefix);
        if (present.value(name, "") == std::to_string(release))
            changes.erase(name);
        else
            changes[name] = std::to_string(release);
    }
    return changes;
}

fetch::HttpRequest api_request(const std::string& target, const std::filesystem::path& account) {
    constexpr std::size_t kMaxTokenBytes = 64 << 10;
    const char* const host = std::getenv("KUBERNETES_SERVICE_HOST");
    const char* const port = std::getenv("KUBERNETES_SERVICE_PORT");
    if (host == nullptr || port == nullptr)
        throw Error(ExitCode::kUsage, "KUBERNETES_SERVICE_HOST and KUBERNETES_SERVICE_PORT", "must be set",
                    "run this command in a pod");
    const bool ipv6 = std::string_view(host).find(':') != std::string_view::npos;
    fetch::HttpRequest request;
    request.url = fmt::format("https://{}:{}{}", ipv6 ? fmt::format("[{}]", host) : host, port, target);
    request.route = fetch::Route::kDirect;
    request.redirects = false;
    request.timeout = std::chrono::seconds(10);
    // The kubelet replaces the token before it expires, so it is read for each request.
    request.headers = {
        fmt::format("Authorization: Bearer {}", trimmed(read_file(account / "token", kMaxTokenBytes)))};
    auto authorities = std::make_shared<Authorities>("", "");
    authorities->add_file("the service account", account / "ca.crt");
    request.authorities = std::move(authorities);
    return request;
}

fetch::HttpRequest node_request(const std::string& name, const std::filesystem::path& account) {
    return api_request("/api/v1/nodes/" + percent_encoded(name), account);
}

json ask_api(const fetch::HttpRequest& request) {
    constexpr std::size_t kMaxNodeBytes = 8 << 20;
    const fetch::HttpAnswer answer = fetch::send_for_answer(request, kMaxNodeBytes);
    json body = try_parse_json(answer.body);
    if (answer.head.status == 200 && body.is_object()) return body;
    throw Error(ExitCode::kFailed, request.url, answer.head.reason,
                body.is_object() ? body.value("message", "") : "");
}

std::map<std::string, std::string> labels_of_node(const std::string& name,
                                                  const std::filesystem::path& account) {
    fetch::HttpRequest request = node_request(name, account);
    request.timeout = kLookupTimeout;
    return ask_api(request).at("metadata").value("labels", std::map<std::string, std::string>());
}

}  // namespace

json node_patch(const json& node, const NodeChange& change) {
    json patch;
    const json& metadata = node.at("metadata");
    if (change.labels) {
        json labels = label_changes(metadata.value("labels", json::object()), *change.labels);
        if (!labels.empty()) patch["metadata"]["labels"] = std::move(labels);
    }
    const json taints = node.at("spec").value("taints", json::array());
    json others = json::array();
    for (const json& taint : taints)
        if (taint.at("key") != change.taint) others.push_back(taint);
    if (others != taints) {
        // A merge patch replaces the whole list. The version makes it fail if the list has changed meanwhile.
        patch["spec"]["taints"] = std::move(others);
        patch["metadata"]["resourceVersion"] = metadata.at("resourceVersion");
    }
    return patch;
}

void change_node(const std::string& name, const NodeChange& change, const std::filesystem::path& account) {
    fetch::HttpRequest request = node_request(name, account);
    const json patch = node_patch(ask_api(request), change);
    if (patch.is_null()) return;
    request.method = "PATCH";
    request.body = dump_json(patch);
    request.headers.emplace_back("Content-Type: application/merge-patch+json");
    ask_api(request);
    log::info("changed the node", {{"node", name}, {"patch", request.body}});
}

std::string zone_of_node(const std::string& name, const std::filesystem::path& account) {
    return labels_of_node(name, account)["topology.kubernetes.io/zone"];
}

std::vector<std::string> host_labels_of_node(const std::string& name, const std::filesystem::path& account) {
    constexpr std::string_view kPrefix = "label.shoal/";
    std::vector<std::string> labels;
    for (const auto& [key, value] : labels_of_node(name, account))
        if (key.starts_with(kPrefix) && value != "false") labels.push_back(key.substr(kPrefix.size()));
    return labels;
}

std::string address_of_service(const ServiceName& service, const std::filesystem::path& account) {
    // With resourceVersion=0, the API server answers from its cache.
    fetch::HttpRequest request = api_request(
        fmt::format(
            "/apis/discovery.k8s.io/v1/namespaces/{}/endpointslices?resourceVersion=0&labelSelector={}",
            percent_encoded(service.name_space),
            percent_encoded("kubernetes.io/service-name=" + service.name)),
        account);
    request.timeout = kLookupTimeout;
    const json slices = ask_api(request);
    for (const json& slice : slices.at("items"))
        for (const json& endpoint : slice.value("endpoints", json::array()))
            if (!endpoint.value("conditions", json::object()).value("terminating", false))
                return endpoint.at("addresses").at(0);
    return {};
}

}  // namespace shoal::node
