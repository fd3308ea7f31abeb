#include "client/push/tls_choice.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "common/net/host_list.hpp"
#include "common/net/interface_addresses.hpp"

namespace shoal::client::push {

bool is_public(const IpAddress& address) {
    constexpr std::array kNotRouted{"0.0.0.0/8",      "10.0.0.0/8",    "100.64.0.0/10",   "127.0.0.0/8",
                                    "169.254.0.0/16", "172.16.0.0/12", "192.0.0.0/24",    "192.0.2.0/24",
                                    "192.168.0.0/16", "198.18.0.0/15", "198.51.100.0/24", "203.0.113.0/24",
                                    "240.0.0.0/4",    "::/127",        "2001:db8::/32",   "fc00::/7",
                                    "fe80::/9"};
    return std::ranges::none_of(
        kNotRouted, [&](const char* network) { return IpNetwork::parse(network)->contains(address); });
}

bool has_public_address(std::vector<IpAddress> others) {
    for (const InterfaceAddress& own : interface_addresses()) others.push_back(own.address);
    return std::ranges::any_of(others, is_public);
}

TlsChoice::TlsChoice(const NetworkSettings& settings, bool origin_is_public)
    : required_(settings.tls),
      automatic_(settings.automatic_tls),
      obfuscated_(settings.encryption == Encryption::kRequired),
      wanted_by_all_(required_ || (automatic_ && (obfuscated_ || origin_is_public))) {}

std::optional<Failed> TlsChoice::add(std::size_t host, bool supports_tls, bool host_is_public) {
    if (required_ && !supports_tls)
        return Failed{ExitCode::kFailed, "its shoal is too old for --tls: upgrade it, or add --install"};
    const bool needs_tls = supports_tls && (wanted_by_all_ || (automatic_ && host_is_public));
    wanted_by_any_ = wanted_by_any_ || needs_tls;
    if (!supports_tls) too_old_.insert(host);
    if (!tls_) tls_ = needs_tls;
    if (*tls_ ? !supports_tls : needs_tls) waiting_.insert(host);
    return std::nullopt;
}

bool TlsChoice::start_second_round(const std::vector<HostStatus>& hosts) {
    std::erase_if(waiting_, [&](std::size_t host) { return hosts[host].finished(); });
    if (waiting_.empty() ||
        std::ranges::count_if(hosts, &HostStatus::finished) + std::ssize(waiting_) < std::ssize(hosts))
        return false;
    waiting_.clear();
    tls_ = !uses_tls();
    return true;
}

std::optional<std::string> TlsChoice::warning(const std::vector<HostStatus>& hosts) const {
    if (too_old_.empty() || !(wanted_by_all_ || wanted_by_any_)) return std::nullopt;
    std::vector<std::string> names;
    for (const std::size_t host : too_old_) names.push_back(hosts[host].name);
    return fmt::format("{}: shoal is too old for TLS, so the transfer is {}: upgrade it, or add --install",
                       compress_hosts(names), obfuscated_ ? "only obfuscated with RC4" : "not encrypted");
}

}  // namespace shoal::client::push
