#include "client/push/launch/hosts.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <cstdint>
#include <set>
#include "client/swarm/session_profile.hpp"
#include "common/base/error.hpp"
#include "common/net/host_list.hpp"
#include "common/text/printable.hpp"
#include "common/text/text.hpp"

namespace shoal::client::push {
namespace {

Error invalid_host(const Host& host, std::string_view why) {
    return {ExitCode::kUsage, fmt::format("the host '{}'", host.name), why,
            "write hosts like 'gpu[01-64],user@other:2222', or name a file like @hosts.txt"};
}

void require_plain_name(const Host& host, std::string_view name) {
    constexpr std::string_view kAllowed = "abcdefghijklmnopqrstuvwxyz0123456789._-:";
    for (const std::string_view part : split_at(name, '@')) {
        if (part.empty()) throw invalid_host(host, "has an empty user or host name");
        if (part.starts_with('-')) throw invalid_host(host, "a name must not begin with '-'");
        if (lower_case(part).find_first_not_of(kAllowed) != std::string::npos)
            throw invalid_host(host, "a name may contain only letters, digits and . _ - :");
    }
}

/// [USER@]HOST[:PORT]. As for ssh, the user ends at the last '@'.
Host split_host(const std::string& name) {
    Host host{name};
    std::string_view rest = name;
    if (const auto at = rest.rfind('@'); at != std::string_view::npos) {
        host.user = rest.substr(0, at);
        require_plain_name(host, host.user);
        rest.remove_prefix(at + 1);
    }
    if (const auto colon = rest.rfind(':'); colon != std::string_view::npos && colon > 0 &&
                                            (rest.find(':') == colon || rest[colon - 1] == ']') &&
                                            parse_number<std::uint16_t>(rest.substr(colon + 1))) {
        host.port = rest.substr(colon + 1);
        rest = rest.substr(0, colon);
    }
    if (rest.starts_with('[') && rest.ends_with(']')) rest = rest.substr(1, rest.size() - 2);
    require_plain_name(host, rest);
    host.address = rest;
    return host;
}

}  // namespace

std::vector<Host> expand_hosts(const std::vector<std::string>& lists,
                               const std::function<void(const std::string&)>& warn) {
    constexpr int kSshPort = 22;
    constexpr int kMostProcesses = 1024;
    std::vector<Host> hosts;
    std::set<std::string> ignored;
    for (const ListedHost& listed : read_hosts(lists)) {
        Host& host = hosts.emplace_back(split_host(listed.name));
        const int port = parse_number<int>(host.port).value_or(kSshPort);
        host.port_may_be_count =
            listed.is_bare_line && host.user.empty() && port != kSshPort && port <= kMostProcesses;
        for (const auto& [key, value] : listed.variables) {
            if (key == "ansible_host" || key == "ansible_ssh_host") {
                require_plain_name(host, value);
                host.address = value;
            } else if (key == "ansible_user" || key == "ansible_ssh_user") {
                require_plain_name(host, value);
                if (host.user.empty()) host.user = value;
            } else if (key == "ansible_port" || key == "ansible_ssh_port") {
                if (!parse_number<std::uint16_t>(value)) throw invalid_host(host, key + " is not a port");
                if (host.port.empty()) host.port = value;
            } else if (key == "ansible_private_key_file" || key == "ansible_ssh_private_key_file") {
                host.identity_file = value;
            } else if (key == "zone") {
                if (value.size() > kMaxZoneLength)
                    throw invalid_host(host, "the name of its zone is too long");
                host.zone = value;
            } else if (key == "labels") {
                host.labels = value;
            } else if (key.starts_with("ansible_") && !key.ends_with("_interpreter")) {
                ignored.insert(key);
            }
        }
    }
    if (hosts.size() > kMaxHosts)
        throw Error(ExitCode::kUsage, "the host list", fmt::format("names more than {} hosts", kMaxHosts));
    if (!ignored.empty())
        warn(printable(fmt::format(
            "these variables of the host file are ignored: {}: use --ssh-option or --sudo instead",
            fmt::join(ignored, ", "))));
    return hosts;
}

}  // namespace shoal::client::push
