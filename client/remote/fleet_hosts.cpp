#include "client/remote/fleet_hosts.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <nlohmann/json.hpp>
#include <set>

#include "common/fetch/tracker_api.hpp"
#include "common/net/ip_address.hpp"
#include "common/net/url.hpp"
#include "common/posix/secret_file.hpp"
#include "common/text/nearest.hpp"
#include "common/text/parse_json.hpp"

namespace shoal::remote {
namespace {

using nlohmann::json;

using Hosts = std::vector<RpcAddress>;

fetch::TrackerApi api_of(const FleetHosts& options) {
    const std::string& tracker = options.tracker;
    const std::string url = split_url(tracker) ? tracker : "http://" + tracker;
    if (!fetch::is_http(url))
        throw Error(ExitCode::kUsage, "--tracker " + tracker,
                    "not an HTTP(S) URL, which the tracker's API needs",
                    "use a URL such as http://tracker:6969/announce");
    return {.tracker = url,
            .authorize = options.fleet.authorizer(),
            .token = options.token_file.empty() ? "" : read_secret(options.token_file),
            .timeout = options.patience,
            .redirects = options.token_file.empty()};
}

/// Every entry of `list` of the pages of one path.
template <typename Take>
void read_pages(const std::string& path, const char* list, const fetch::TrackerApi& api, const Take& take) {
    constexpr std::size_t kMost = 256u << 20;
    constexpr long kFound = 200;
    constexpr long kNeedsToken = 401;
    json next = 0;
    while (!next.is_null()) {
        const auto request =
            api.request("GET", fmt::format("{}?limit=10000&offset={}", path, next.get<std::uint64_t>()));
        const fetch::HttpAnswer answer = fetch::send_for_answer(request, kMost);
        if (answer.head.status != kFound)
            throw Error(ExitCode::kFailed, request.url, "answers " + answer.head.reason,
                        answer.head.status == kNeedsToken
                            ? "pass the tracker's token in --token-file, or use its fleet file"
                            : "check the URL");
        const json page = parse_json(answer.body);
        for (const json& one : page.at(list)) take(one);
        next = page.at("next");
    }
}

Hosts tracked_hosts(const FleetHosts& options) {
    const RpcAddress local = daemons_of(options.rpc).front();  // for its credentials
    const fetch::TrackerApi api = api_of(options);
    std::map<std::string, std::string> sites;
    try {
        std::vector<std::string> hashes;
        read_pages("torrents", "torrents", api,
                   [&](const json& one) { hashes.push_back(one.at("info_hash").get<std::string>()); });
        for (const std::string& hash : hashes) {
            read_pages("torrents/" + hash, "peers", api, [&](const json& peer) {
                const json& site = peer.at("site");
                sites[peer.at("host").get<std::string>()] = site.is_null() ? "" : site.get<std::string>();
            });
        }
    } catch (const json::exception&) {
        throw Error(ExitCode::kFailed, api.url("torrents"), "the response is not from shoal-tracker",
                    "with other trackers, list the hosts with --rpc @FILE");
    }
    std::vector<RpcAddress> hosts;
    for (const auto& [host, site] : sites) {
        const auto address = IpAddress::parse(host);
        hosts.push_back(parse_rpc_address(address ? Endpoint{*address, options.rpc_port}.to_string()
                                                  : fmt::format("{}:{}", host, options.rpc_port)));
        hosts.back().site = site;
        hosts.back().credentials = local.credentials;
        hosts.back().token = local.token;
    }
    return hosts;
}

/// Is it the host that `text` means: by the whole address, or without the port?
bool is_host(const RpcAddress& host, const std::string& text) {
    if (host.name == text || host.url == parse_rpc_address(text).url) return true;
    const auto colon = host.name.rfind(':');
    const std::string bare = host.name.substr(0, colon);
    return colon != std::string::npos && (bare == text || bare == "[" + text + "]");
}

void keep_sites(Hosts& hosts, const std::vector<std::string>& sites) {
    std::set<std::string> known;
    for (const RpcAddress& host : hosts)
        if (!host.site.empty()) known.insert(host.site);
    for (const std::string& site : sites) {
        if (known.count(site) > 0) continue;
        const std::vector<std::string> names(known.begin(), known.end());
        const auto meant = nearest(site, names);
        throw Error(ExitCode::kNoPeer, "--site " + site, "no host belongs to this site",
                    meant ? fmt::format("did you mean '{}'?", *meant)
                    : names.empty()
                        ? "define sites with 'shoal-tracker --site', or with zone=NAME in the host file"
                        : fmt::format("the sites are {}", fmt::join(names, ", ")));
    }
    std::erase_if(hosts, [&](const RpcAddress& host) { return !std::ranges::contains(sites, host.site); });
}

}  // namespace

std::vector<RpcAddress> chosen_hosts(const FleetHosts& options) {
    if (options.rpc.addresses.empty() == options.tracker.empty()) {
        const bool both = !options.tracker.empty();
        throw Error(ExitCode::kUsage, "fleet",
                    both ? "--rpc and --tracker cannot be combined" : "no hosts were specified",
                    both ? "pass only one; the variable SHOAL_RPC counts as --rpc"
                         : "list them with --rpc @FILE, or get them from a tracker with --tracker URL");
    }
    if (options.patience.count() <= 0)
        throw Error(ExitCode::kUsage, "--host-timeout", "must be greater than zero",
                    "use a duration such as 30s");
    Hosts hosts = options.tracker.empty() ? daemons_of(options.rpc) : tracked_hosts(options);
    if (!options.sites.empty()) keep_sites(hosts, options.sites);
    const auto left_out = [&](const RpcAddress& host) {
        return std::any_of(options.except.begin(), options.except.end(),
                           [&](const std::string& text) { return is_host(host, text); });
    };
    std::erase_if(hosts, left_out);
    if (hosts.empty())
        throw Error(ExitCode::kNoPeer, "fleet", "no hosts are selected",
                    options.tracker.empty() ? "--except excludes all of them"
                                            : "the tracker lists none, or --except excludes all of them");
    for (RpcAddress& host : hosts) host.patience = options.patience;
    return hosts;
}

}  // namespace shoal::remote
