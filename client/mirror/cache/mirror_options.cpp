#include "client/mirror/cache/mirror_options.hpp"

#include "common/net/url.hpp"
#include "common/text/text.hpp"
#include "common/text/url_secrets.hpp"

namespace shoal::mirror {
namespace {

Upstream parse_upstream(const std::string& value) {
    const auto refusal = [&](std::string_view why, std::string_view advice) {
        return Error(ExitCode::kUsage, "--mirror-upstream " + without_url_secrets(value), why, advice);
    };
    if (value == kAnyUpstream) return {value, "https://" + value};
    std::string_view text = value;
    const bool named = !fetch::is_http(text);
    Upstream upstream;
    if (named) upstream.name = take_until(text, '=');
    while (text.ends_with('/')) text.remove_suffix(1);
    // After an earlier /v2/, the last one shows that the path is no prefix.
    if (text.ends_with("/v2") && !text.contains("/v2/")) text.remove_suffix(3);
    const auto url = parse_url(text);
    if (!url || !fetch::is_http(text) || text.find_first_of("?#") != std::string_view::npos)
        throw refusal("this is not the URL of a server",
                      "use the form https://HOST, NAME=https://HOST or s3://BUCKET/PREFIX");
    if (url->has_credentials)
        throw refusal("the URL contains credentials",
                      "remove them; the mirror passes on those of each client");
    const RegistryRoot root = registry_root(std::string(text));
    if (!named && !root.prefix.empty())
        throw refusal("a cache with a path needs the name of the registry that it replaces",
                      "use the form REGISTRY=https://HOST/v2/PATH");
    // Docker Hub's images are named after another host than the one that serves them.
    upstream.url = url->host == "docker.io" && root.prefix.empty() ? "https://registry-1.docker.io" : text;
    if (!named) upstream.name = url->host == "registry-1.docker.io" ? "docker.io" : url->host;
    if (!is_upstream_name(upstream.name))
        throw refusal("this name cannot be used", "use lower-case letters, digits, dots and hyphens");
    return upstream;
}

}  // namespace

RegistryRoot registry_root(const std::string& url) {
    constexpr std::string_view kApi = "/v2/";
    const std::string directory = url + '/';
    const std::size_t api = directory.rfind(kApi);
    if (api == std::string::npos || api < split_url(url).value().server.size())
        return {url + std::string(kApi), {}};
    return {directory.substr(0, api + kApi.size()), directory.substr(api + kApi.size())};
}

std::vector<Upstream> parse_upstreams(const std::vector<std::string>& values) {
    std::vector<Upstream> upstreams;
    for (const std::string& value : values) {
        if (value.starts_with("s3://")) continue;
        Upstream upstream = parse_upstream(value);
        if (find_upstream(upstreams, upstream.name) != nullptr)
            throw Error(ExitCode::kUsage, "--mirror-upstream", "two upstreams are called " + upstream.name,
                        "name them with NAME=URL");
        upstreams.push_back(std::move(upstream));
    }
    return upstreams;
}

std::vector<sources::S3Object> parse_prefixes(const std::vector<std::string>& values) {
    std::vector<sources::S3Object> prefixes;
    for (const std::string& value : values) {
        if (!value.starts_with("s3://")) continue;
        std::string& key = prefixes.emplace_back(sources::parse_s3_prefix(value + '/')).key;
        while (key.ends_with('/')) key.pop_back();
    }
    return prefixes;
}

const Upstream* find_upstream(const std::vector<Upstream>& upstreams, std::string_view name) {
    for (const Upstream& upstream : upstreams)
        if (upstream.name == name ||
            (split_url(upstream.url).value().authority == name && registry_root(upstream.url).prefix.empty()))
            return &upstream;
    return nullptr;
}

bool is_upstream_name(std::string_view text) {
    return !text.empty() && text != "v2" &&
           text.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789._-:") == std::string_view::npos;
}

}  // namespace shoal::mirror
