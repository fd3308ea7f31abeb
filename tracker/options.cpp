#include "tracker/options.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <limits>
#include <set>
#include <string>
#include <string_view>
#include <thread>
#include <utility>

#include "common/base/env_variable.hpp"
#include "common/base/error.hpp"
#include "common/base/log.hpp"
#include "common/posix/secret_file.hpp"
#include "common/posix/user_directories.hpp"
#include "common/text/text.hpp"
#include "tracker/model/address_scope.hpp"
#include "tracker/shared/redis_address.hpp"

namespace shoal::tracker {
namespace {

constexpr std::uint16_t kDefaultPort = 6969;
constexpr std::size_t kMostSites = 250;
constexpr std::uint32_t kMostPeers = 256;  // in one answer

[[noreturn]] void refuse(std::string_view option, std::string_view why, std::string_view advice) {
    throw Error(ExitCode::kUsage, option, why, advice);
}

/// For values that are probably a mistake, but with which version 0.1 started.
void warn_of(std::string_view option, std::string_view why) {
    log::warning("the configuration should be corrected", {{"reason", fmt::format("{}: {}", option, why)}});
}

UnixSeconds to_seconds(std::chrono::milliseconds duration) {
    return static_cast<UnixSeconds>(std::chrono::ceil<std::chrono::seconds>(duration).count());
}

IpNetwork parse_network(std::string_view option, std::string_view text) {
    const auto network = IpNetwork::parse(text);
    if (!network)
        refuse(option, fmt::format("'{}' is not a valid network", text),
               "write it like 10.1.0.0/16 or 10.1.2.3");
    return *network;
}

template <class Value>
void check_range(std::string_view option, Value value, Value least, Value most, std::string_view text) {
    // The other way round it would let "not a number" through.
    if (!(value >= least && value <= most))
        refuse(option, fmt::format("it must be {}", text), "see 'shoal-tracker --help'");
}

template <class Value>
void advise_range(std::string_view option, Value value, Value least, Value most, std::string_view text) {
    if (value < least || value > most) warn_of(option, fmt::format("it should be {}", text));
}

/// NAME=CIDR[,CIDR]
Site parse_site(const std::string& text) {
    const auto equals = text.find('=');
    if (equals == 0 || equals == std::string::npos)
        refuse("--site", fmt::format("'{}' has no name", text),
               "write it like hall1=10.1.0.0/16,10.2.0.0/16");
    Site site{text.substr(0, equals), {}};
    for (const std::string_view network : split_at(std::string_view(text).substr(equals + 1), ','))
        site.networks.push_back(parse_network("--site", network));
    return site;
}

/// Sites of the same name are merged.
std::vector<Site> parse_sites(const std::vector<std::string>& texts) {
    if (texts.size() > kMostSites)
        refuse("--site", fmt::format("there are {} sites", texts.size()),
               fmt::format("the maximum is {}", kMostSites));
    std::vector<Site> sites;
    std::set<IpNetwork> networks;
    for (const std::string& text : texts) {
        Site site = parse_site(text);
        for (const IpNetwork& network : site.networks) {
            if (!networks.insert(network).second)
                warn_of("--site",
                        fmt::format("{} is listed twice: leave it in one site only", network.to_string()));
        }
        const auto same = std::find_if(sites.begin(), sites.end(),
                                       [&](const Site& other) { return other.name == site.name; });
        if (same == sites.end()) {
            sites.push_back(std::move(site));
            continue;
        }
        warn_of("--site",
                fmt::format("'{}' is listed twice: write its networks as NAME=CIDR,CIDR", site.name));
        same->networks.insert(same->networks.end(), site.networks.begin(), site.networks.end());
    }
    return sites;
}

void read_secret_into(std::optional<std::string>& value, const std::optional<std::filesystem::path>& file,
                      std::string_view option, std::string_view credential) {
    if (value && file)
        refuse(fmt::format("{}-file", option), fmt::format("{} is also set", option), "choose one of them");
    if (value) return;
    const std::filesystem::path path = file.value_or(credential_file(credential));
    if (!path.empty()) value = read_secret(path);
}

bool is_dialable(const IpAddress& address) {
    PeerContact contact;
    contact.set(address, kDefaultPort);
    const AddressScope scope = address.is_v6() ? scope_of(contact.ipv6) : scope_of(contact.ipv4);
    return scope == AddressScope::kLink || scope == AddressScope::kAnywhere;
}

bool can_stand_in_a_header(std::string_view text) {
    return std::all_of(text.begin(), text.end(), [](unsigned char c) { return std::isgraph(c) != 0; });
}

}  // namespace

void read_secrets(Config& config) {
    const bool token_from_option = config.admin_token.has_value();
    read_secret_into(config.admin_token, config.admin_token_file, "--admin-token",
                     "shoal-tracker.admin-token");
    if (!token_from_option && config.admin_token && !can_stand_in_a_header(*config.admin_token))
        refuse("--admin-token", "it has spaces or characters that are invalid in an HTTP header",
               "use visible ASCII characters");
    read_secret_into(config.shared, config.shared_file, "--shared", "shoal-tracker.shared");
    for (auto [file, credential] : {std::pair(&config.key_file, "shoal-tracker.keys"),
                                    std::pair(&config.token_file, "shoal-tracker.tokens")}) {
        const std::filesystem::path handed_over = credential_file(credential);
        if (!*file && !handed_over.empty()) *file = handed_over;
    }
}

void check_values(const Config& config) {
    if (config.database.empty())
        refuse("--db", "it is empty", "name a file, or ':memory:' to keep no state across restarts");
    const bool over_tls = config.shared && RedisAddress::parse(*config.shared).tls;
    if (config.shared_ca && !over_tls)
        refuse("--shared-ca", "it requires a --shared URL with TLS",
               "write it like rediss://10.0.0.5:6379/0");
    if (config.shared_optional && !config.shared)
        refuse("--shared-optional", "it requires --shared", "name the Redis server");
    if (!config.admin_token) return;
    if (config.admin_token->empty())
        refuse("--admin-token", "it is empty", "choose a long one, or leave the option out");
    if (!can_stand_in_a_header(*config.admin_token))
        warn_of("--admin-token",
                "it has spaces or characters that HTTP clients may not send: use visible ASCII");
}

std::filesystem::path own_token_file_of(const Config& config) {
    if (config.admin_token || config.token_file) return {};
    if (config.database != ":memory:") return std::filesystem::absolute(config.database + ".token");
    if (const std::filesystem::path service = env_variable({"STATE_DIRECTORY"}); !service.empty())
        return service / "memory.token";
    const std::filesystem::path state = user_directory("XDG_STATE_HOME", ".local/state");
    return state.empty() ? state : state / "shoal-tracker" / "memory.token";
}

SwarmOptions swarm_options_of(const Config& config) {
    using std::chrono::milliseconds;
    constexpr milliseconds kSecond = std::chrono::seconds(1);
    constexpr milliseconds kDay = std::chrono::hours(24);
    check_range("--interval", config.interval, kSecond, kDay, "from 1s to 24h");
    check_range("--max-interval", config.max_interval, milliseconds(0), kDay, "24h at most");
    advise_range("--max-interval", config.max_interval, kSecond, kDay, "from 1s to 24h");
    advise_range("--numwant", config.numwant, 1U, kMostPeers, "from 1 to 256");
    advise_range("--max-peers", config.max_peers, 1U, kMostPeers, "from 1 to 256");
    check_range("--site-share", config.site_share, 0.0, 0.9,
                "from 0 to 0.9: a site needs peers from elsewhere too");
    SwarmOptions options;
    options.interval = to_seconds(config.interval);
    options.max_interval = std::max(options.interval, to_seconds(config.max_interval));
    options.max_peers = std::min(config.max_peers, kMostPeers);
    options.numwant = std::min(config.numwant, options.max_peers);
    options.sites = parse_sites(config.sites);
    options.site_share = config.site_share;
    options.max_swarms = config.max_swarms;
    options.max_total_peers = config.max_total_peers;
    options.max_peers_per_swarm = config.max_peers_per_swarm;
    options.max_peers_per_address = config.max_peers_per_address;
    options.record_changes = config.database != ":memory:";
    return options;
}

AccessOptions access_options_of(const Config& config) {
    AccessOptions options;
    options.allow_list = config.allow_list;
    options.key_file = config.key_file;
    options.token_file = config.token_file;
    for (const std::string& proxy : config.trusted_proxies)
        options.trusted_proxies.push_back(parse_network("--trusted-proxy", proxy));
    options.requests_per_second = config.requests_per_second;
    if (config.external_address && !is_dialable(*config.external_address))
        warn_of("--external-address",
                fmt::format("no other host can connect to {}", config.external_address->to_string()));
    options.external_address = config.external_address;
    return options;
}

std::string tracker_id_of(const Config& config) {
    // It comes back in query strings, which a load balancer is to match as they are.
    constexpr std::string_view kUnreserved =
        "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-._~";
    constexpr std::size_t kLongestTrackerId = 32;
    if (config.tracker_id.find_first_not_of(kUnreserved) != std::string::npos ||
        config.tracker_id.size() > kLongestTrackerId)
        refuse("--tracker-id",
               fmt::format("'{}' is not a short word of letters, digits and -._~", config.tracker_id),
               "write it like t1");
    return config.tracker_id;
}

http::ServerOptions server_options_of(const Config& config) {
    if (config.tls_certificate.has_value() != config.tls_key.has_value())
        refuse("--tls-cert", "it needs --tls-key, and the other way round", "name both files");
    constexpr std::uint64_t kLeastHeader = 1 << 10;
    constexpr std::uint64_t kMostHeader = 1 << 20;
    http::ServerOptions options;
    options.listen = config.listen;
    if (options.listen.empty()) {
        options.listen.push_back({IpAddress::v4({}), kDefaultPort});
        if (http::ipv6_available()) options.listen.push_back({IpAddress::v6({}), kDefaultPort});
    }
    std::set<Endpoint> doubled;
    for (const Endpoint& endpoint : options.listen) {
        if (endpoint.port != 0 && !doubled.insert(endpoint).second)
            refuse("--listen", fmt::format("{} is listed twice", endpoint.to_string()), "name it once");
    }
    advise_range("--max-connections", config.max_connections, std::size_t{1}, std::size_t{10'000'000},
                 "from 1 to 10000000");
    advise_range("--max-header-size", config.max_header_size, kLeastHeader, kMostHeader,
                 "from 1KiB to 1MiB: an announce needs about 500 bytes, a scrape of 100 torrents 7.1 KB");
    advise_range<std::chrono::milliseconds>("--idle-timeout", config.idle_timeout, std::chrono::seconds(1),
                                            std::chrono::hours(24), "from 1s to 24h");
    options.threads = threads_of(config);
    options.header_limit =
        std::min<std::uint64_t>(config.max_header_size, std::numeric_limits<std::uint32_t>::max());
    options.max_connections = config.max_connections;
    options.spare_connections = 256;  // for health checks, operators and announces
    options.idle_timeout = config.idle_timeout;
    if (config.tls_certificate) options.tls = http::TlsFiles{*config.tls_certificate, *config.tls_key};
    return options;
}

unsigned threads_of(const Config& config) {
    return config.threads != 0 ? config.threads : std::max(1u, std::thread::hardware_concurrency());
}

}  // namespace shoal::tracker
