#include "client/mirror/web/upstream_choice.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "client/mirror/web/failure.hpp"
#include "common/net/url.hpp"
#include "common/text/text.hpp"

namespace shoal::mirror {

bool is_permitted_address(const IpAddress& address) {
    const auto byte = [&](std::size_t index) { return static_cast<unsigned char>(address.bytes()[index]); };
    const bool link_local =
        address.is_v6() ? byte(0) == 0xfe && (byte(1) & 0xc0) == 0x80 : byte(0) == 169 && byte(1) == 254;
    return !link_local && !address.is_loopback() && !address.is_unspecified();
}

bool is_permitted_url(std::string_view url) {
    const auto parsed = parse_url(url);
    if (!parsed || parsed->scheme != "https") return false;
    std::string host = parsed->host;
    if (host.ends_with('.')) host.pop_back();
    const auto address = IpAddress::parse(host);
    return address ? is_permitted_address(*address) : !('.' + host).ends_with(".localhost");
}

UpstreamChoice::UpstreamChoice(const std::vector<Upstream>& upstreams, const IpAddress& client)
    : upstreams_(upstreams), local_client_(client.is_loopback()) {
    for (const Upstream& upstream : upstreams)
        if (upstream.name != kAnyUpstream) names_.emplace_back(upstream.name);
}

ChosenUpstream UpstreamChoice::configured(std::string_view name) const {
    const Upstream* const upstream = name == kAnyUpstream ? nullptr : find_upstream(upstreams_, name);
    if (upstream != nullptr) return {upstream->name, upstream->url};
    throw HttpError(
        404, fmt::format("the request names none of the upstreams, which are: {}", fmt::join(names_, ", ")),
        Cause::kUnknownUpstream);
}

ChosenUpstream UpstreamChoice::registry(std::string_view name) const {
    if (names_.size() == upstreams_.size() || find_upstream(upstreams_, name) != nullptr)
        return configured(name);
    if (!local_client_)
        throw HttpError(403, "only clients on the loopback address may name other upstreams",
                        Cause::kUnknownUpstream);
    ChosenUpstream chosen{lower_case(name), {}, false};
    chosen.url = "https://" + (chosen.name == "docker.io" ? "registry-1.docker.io" : chosen.name);
    if (!is_upstream_name(chosen.name) || !is_permitted_url(chosen.url))
        throw HttpError(403, "an invalid, loopback or link-local address cannot be named as the upstream",
                        Cause::kUnknownUpstream);
    return chosen;
}

std::string_view UpstreamChoice::take_name(std::string_view& path) const {
    std::string_view rest = path;
    const std::string_view first = take_until(rest, '/');
    // Container clients tell a host from a repository's first component by the same rule.
    const bool is_host =
        !rest.empty() && (first.find_first_of(".:%") != std::string_view::npos || first == "localhost");
    if (!is_host && find_upstream(upstreams_, first) == nullptr) return {};
    path = rest;
    return first;
}

ChosenUpstream UpstreamChoice::take_registry(std::string_view& repository, std::string_view usual) const {
    if (const std::string_view name = take_name(repository); !name.empty()) return registry(name);
    return registry(upstreams_.size() == 1 && !names_.empty() ? names_.front() : usual);
}

ChosenUpstream UpstreamChoice::take_hub(std::string_view& path) const {
    const std::string_view name = take_name(path);
    return configured(name.empty() && names_.size() == 1 ? names_.front() : name);
}

}  // namespace shoal::mirror
