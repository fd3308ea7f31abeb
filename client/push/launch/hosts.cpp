#include "client/push/launch/hosts.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <algorithm>
#include <cstdint>
#include <cstdlib>
#include <filesystem>
#include <set>
#include "client/push/launch/inventory.hpp"
#include "client/swarm/session_profile.hpp"
#include "common/base/error.hpp"
#include "common/net/host_list.hpp"
#include "common/posix/text_file.hpp"
#include "common/text/printable.hpp"
#include "common/text/text.hpp"

namespace shoal::client::push {
namespace {

using WarnAboutHosts = std::function<void(const std::string&)>;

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

std::vector<Host> inventory_hosts(std::string_view text, const std::string& group,
                                  const WarnAboutHosts& warn) {
    std::vector<Host> hosts;
    std::set<std::string> ignored;
    for (const InventoryHost& listed : parse_inventory(text, group)) {
        Host& host = hosts.emplace_back(split_host(listed.name));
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
            } else if (key.starts_with("ansible_") && !key.ends_with("_interpreter")) {
                ignored.insert(key);
            }
        }
    }
    if (!ignored.empty())
        warn(printable(fmt::format(
            "these variables of the host file are ignored: {}: use --ssh-option or --sudo instead",
            fmt::join(ignored, ", "))));
    return hosts;
}

/// A file such as "gpu[1-3] hall-1", "gpu[4-5] hall-2" may also list seven hosts, and is read in that way.
void warn_of_unshared_zones(std::string_view text, const WarnAboutHosts& warn) {
    const std::vector<ListedHost> hosts = parse_hosts(text, SecondColumn::kSite);
    std::set<std::string> words;
    for (const ListedHost& host : hosts) {
        if (host.site.empty() || host.site.find_first_of(" \t,[") != std::string::npos) return;
        words.insert(host.site);
    }
    if (words.size() > 1 && words.size() < hosts.size())
        warn(
            printable(fmt::format("'{}' in the host file's second column is taken for a host: to name "
                                  "zones, write zone=NAME",
                                  hosts.front().site)));
}

std::vector<Host> plain_hosts(std::string_view text, const WarnAboutHosts& warn) {
    constexpr int kSshPort = 22;
    constexpr int kMostProcesses = 1024;
    std::vector<Host> hosts;
    std::set<std::string> zones;
    for (const ListedHost& listed : parse_hosts(text, SecondColumn::kSiteIfShared)) {
        Host& host = hosts.emplace_back(split_host(listed.name));
        const int port = parse_number<int>(host.port).value_or(kSshPort);
        host.port_may_be_count = host.user.empty() && port != kSshPort && port <= kMostProcesses;
        host.zone = listed.site;
        if (host.zone.size() > kMaxZoneLength)
            throw Error(ExitCode::kUsage, fmt::format("the zone '{}'", printable(host.zone)),
                        fmt::format("is longer than {} bytes", kMaxZoneLength),
                        "use a shorter name, and separate hosts with commas");
        if (!host.zone.empty()) zones.insert(host.zone);
    }
    if (zones.empty()) warn_of_unshared_zones(text, warn);
    // A second column of user names, as pssh once had, would also look like this.
    if (zones.size() == 1 && std::ranges::count(hosts, "", &Host::zone) == 0)
        warn(
            printable(fmt::format("the host file's second column puts all hosts in the zone '{}': "
                                  "separate hosts with commas, and write a user as USER@HOST",
                                  *zones.begin())));
    return hosts;
}

/// FILE or FILE:GROUP. A shell does not expand the '~' in "@~/hosts".
std::vector<Host> hosts_in_file(std::string path, const WarnAboutHosts& warn) {
    if (const char* const home = std::getenv("HOME"); home != nullptr && path.starts_with("~/"))
        path.replace(0, 1, home);
    std::string group;
    std::error_code unknown;
    if (const auto colon = path.rfind(':');
        colon != std::string::npos && !std::filesystem::exists(path, unknown) && colon + 1 < path.size()) {
        group = path.substr(colon + 1);
        path.resize(colon);
    }
    const std::string text = read_text_file(path, kMaxHostFileBytes);
    if (group.empty() && !is_inventory(text)) return plain_hosts(text, warn);
    return inventory_hosts(text, group.empty() ? "all" : group, warn);
}

}  // namespace

std::vector<Host> expand_hosts(const std::vector<std::string>& lists, const WarnAboutHosts& warn) {
    std::vector<Host> hosts;
    std::set<std::string> seen;
    const auto add = [&](const Host& host) {
        if (seen.insert(host.name).second) hosts.push_back(host);
        if (hosts.size() > kMaxHosts)
            throw Error(ExitCode::kUsage, "the host list",
                        fmt::format("names more than {} hosts", kMaxHosts));
    };
    for (const std::string& list : lists) {
        if (list.starts_with('@') && list != "@")
            std::ranges::for_each(hosts_in_file(list.substr(1), warn), add);
        else
            for (const ListedHost& listed : read_hosts({list}, SecondColumn::kSite))
                add(split_host(listed.name));
    }
    return hosts;
}

}  // namespace shoal::client::push
