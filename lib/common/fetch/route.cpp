#include "common/fetch/route.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <initializer_list>
#include <sstream>

#include "common/base/env_variable.hpp"
#include "common/net/ip_network.hpp"
#include "common/net/url.hpp"
#include "common/text/text.hpp"

namespace shoal::fetch {
namespace {

std::string own_proxy() {
    return env_variable({"SHOAL_PROXY"});
}

/// The same variables in the same order as libcurl, which ignores HTTP_PROXY.
std::string standard_proxy(const std::string& url) {
    return parse_url(url).value_or(Url()).scheme == "https"
               ? env_variable({"https_proxy", "HTTPS_PROXY", "all_proxy", "ALL_PROXY"})
               : env_variable({"http_proxy", "all_proxy", "ALL_PROXY"});
}

/// Whether no_proxy lists the host. Only messages depend on this: libcurl before 8.7 does not report whether
/// it used a proxy.
bool is_exempt(const std::string& url) {
    std::string list = lower_case(env_variable({"no_proxy", "NO_PROXY"}));
    if (list == "*") return true;
    std::string host = parse_url(url).value_or(Url()).host;
    if (host.ends_with('.')) host.pop_back();
    const auto address = IpAddress::parse(host);
    std::replace(list.begin(), list.end(), ',', ' ');
    std::istringstream entries(list);
    for (std::string entry; entries >> entry;) {
        if (address) {
            const auto network = IpNetwork::parse(entry);
            if (network && network->contains(*address)) return true;
            continue;
        }
        if (entry.ends_with('.')) entry.pop_back();
        if (entry.starts_with('.')) entry.erase(0, 1);
        if (host == entry || host.ends_with("." + entry)) return true;
    }
    return false;
}

std::string without_credentials(std::string proxy) {
    const std::size_t at = proxy.rfind('@');
    if (at == std::string::npos) return proxy;
    const auto url = split_url(std::string_view(proxy).substr(0, at));
    const std::size_t begin = url ? at - url->rest.size() : 0;
    return proxy.erase(begin, at + 1 - begin);
}

std::string chosen_proxy(Route route, const std::string& url) {
    return is_exempt(url) ? std::string() : proxy_setting(route, url).value_or(standard_proxy(url));
}

}  // namespace

std::optional<std::string> proxy_setting(Route route, const std::string& url) {
    if (route == Route::kDirect) return "";
    std::string own = own_proxy();
    if (route == Route::kTrackerApi || !own.empty()) return own;
    const auto parsed = parse_url(url);
    if (parsed ? parsed->has_credentials && parsed->scheme != "https" : url.contains('@')) return "";
    return std::nullopt;
}

std::string proxy_in_use(Route route, const std::string& url) {
    return without_credentials(chosen_proxy(route, url));
}

std::string with_proxy_note(std::string why, Route route, const std::string& url) {
    if (const std::string used = chosen_proxy(route, url); !used.empty()) {
        const std::string shown = without_credentials(used);
        // libcurl quotes a proxy that it cannot parse, password included.
        if (const std::size_t at = why.find(used); at != std::string::npos)
            why.replace(at, used.size(), shown);
        return fmt::format("{} (through the proxy {})", why, shown);
    }
    const std::string own = own_proxy();
    const std::string unused = without_credentials(own.empty() ? standard_proxy(url) : own);
    if (unused.empty() || is_exempt(url)) return why;
    return fmt::format(
        "{} (the proxy {} {})", why, unused,
        route == Route::kDirect ? "is never used for this" : "is used for this only if SHOAL_PROXY names it");
}

}  // namespace shoal::fetch
