#include "client/push/origin/tls_choice.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "common/net/host_list.hpp"

namespace shoal::client::push {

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
