#include "client/remote/daemons.hpp"

#include <filesystem>
#include <set>
#include <utility>

#include "common/net/host_list.hpp"
#include "common/net/url.hpp"
#include "common/posix/secret_file.hpp"

namespace shoal::remote {

std::vector<RpcAddress> parse_daemons(const std::vector<std::string>& texts) {
    std::vector<RpcAddress> daemons;
    std::set<std::pair<std::string, std::string>> seen;
    for (const std::string& text : texts) {
        std::error_code ignored;
        const bool path = text.contains('/') && !text.contains(':');
        const std::string list = path && std::filesystem::is_regular_file(text, ignored) ? "@" + text : text;
        const std::vector<ListedHost> hosts = read_hosts({list});
        if (hosts.empty() && list.starts_with('@'))
            throw Error(ExitCode::kUsage, list.substr(1), "contains no daemon address",
                        "write one address per line");
        if (hosts.empty()) throw Error(ExitCode::kUsage, "--rpc", "is empty", "pass a daemon's address");
        for (const ListedHost& host : hosts) {
            RpcAddress address = parse_rpc_address(
                host.variables.contains("ansible_host") ? host.variable("ansible_host") : host.name);
            address.site = host.variable("zone");
            if (seen.emplace(address.url, address.unix_socket).second) daemons.push_back(std::move(address));
        }
    }
    return daemons;
}

bool is_on_this_host(const RpcAddress& daemon) {
    const std::string host = parse_url(daemon.url).value_or(Url()).host;  // "localhost" for a socket
    const auto address = IpAddress::parse(host);
    return address ? address->is_loopback() : host == "localhost";
}

std::string rpc_credentials(const std::string& option, const std::filesystem::path& file) {
    const std::string credentials = !option.empty() ? option : file.empty() ? "" : read_secret(file);
    if (!credentials.empty() && !credentials.contains(':'))
        throw Error(ExitCode::kUsage, "credentials", "invalid format", "use USER:PASSWORD");
    return credentials;
}

std::vector<RpcAddress> daemons_of(const RpcTargets& targets) {
    auto daemons =
        parse_daemons(targets.addresses.empty() ? std::vector{RpcAddress().name} : targets.addresses);
    const std::string credentials = rpc_credentials(targets.auth, targets.auth_file);
    const std::string token = targets.token_file.empty() ? std::string() : read_secret(targets.token_file);
    for (RpcAddress& daemon : daemons) {
        daemon.credentials = credentials;
        daemon.token = token;
    }
    return daemons;
}

}  // namespace shoal::remote
