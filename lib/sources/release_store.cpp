#include "sources/release_store.hpp"

#include <fmt/format.h>

#include "common/base/env_variable.hpp"
#include "sources/hub_location.hpp"
#include "sources/s3_object.hpp"

namespace shoal::sources {
namespace {

constexpr std::string_view kCustomEndpoint = "custom+";

bool has_custom_endpoint(const std::string& url) {
    if (url.starts_with("s3://")) return !s3_store_of_environment().endpoint.empty();
    return !env_variable({"HF_ENDPOINT"}).empty();
}

std::string at_commit(const std::string& url, const std::string& commit) {
    if (!url.starts_with("hf://")) return url;
    const HubLocation hub = parse_hub_url(url);
    return fmt::format("hf://{}/{}/{}@{}/{}", hub.type, hub.owner, hub.repository, commit, hub.path);
}

}  // namespace

std::string describe_store(const std::string& location, const S3Options& options, const std::string& commit) {
    const std::string url = store_url(canonical_location(location));
    if (url.empty()) return {};
    const bool is_custom =
        has_custom_endpoint(url) || (url.starts_with("s3://") && !options.endpoint.empty());
    return std::string(is_custom ? kCustomEndpoint : "") + at_commit(url, commit);
}

std::string store_url(const std::string& text) {
    const std::string url = text.substr(text.starts_with(kCustomEndpoint) ? kCustomEndpoint.size() : 0);
    return url.starts_with("s3://") || url.starts_with("hf://") ? url : "";
}

bool is_same_store(const std::string& one, const std::string& other) {
    return one.starts_with(kCustomEndpoint) == other.starts_with(kCustomEndpoint) &&
           at_commit(store_url(one), "") == at_commit(store_url(other), "");
}

std::unique_ptr<ContentSource> open_store(const std::string& text) {
    const std::string url = store_url(text);
    // The default endpoint would get credentials that are meant for another one.
    if (text.starts_with(kCustomEndpoint) && !has_custom_endpoint(url))
        throw Error(ExitCode::kUsage, url, "was published from an endpoint that this host does not know",
                    url.starts_with("s3://") ? "set AWS_ENDPOINT_URL" : "set HF_ENDPOINT");
    return open_source(url, {}, true);
}

}  // namespace shoal::sources
