#include "tracker/access/access_control.hpp"

#include <algorithm>
#include <utility>

#include "common/net/ip_networks.hpp"
#include "common/text/text.hpp"
#include "tracker/model/address_scope.hpp"

namespace shoal::tracker {
namespace {

constexpr unsigned kRetryMinutes = 5;

/// The last part of a list with commas, which is taken off.
std::string_view take_last_entry(std::string_view& list) {
    const auto comma = list.rfind(',');
    const std::string_view last = comma == std::string_view::npos ? list : list.substr(comma + 1);
    list = comma == std::string_view::npos ? std::string_view{} : list.substr(0, comma);
    return trimmed(last);
}

/// Proxies write "10.0.0.1", "10.0.0.1:4711", "2001:db8::1", "[2001:db8::1]:4711" or "fe80::1%eth0".
std::optional<IpAddress> parse_address(std::string_view text) {
    if (const auto endpoint = Endpoint::parse(text)) return endpoint->address;
    if (text.starts_with('[') && text.ends_with(']')) text = text.substr(1, text.size() - 2);
    return IpAddress::parse(text.substr(0, text.find('%')));
}

/// Nothing for "unknown", and for 0.0.0.0 and ::, which name nobody either.
std::optional<IpAddress> parse_forwarded(std::string_view text) {
    const auto address = parse_address(text);
    return address && !address->is_unspecified() ? address : std::nullopt;
}

/// The port to hand out with that address; 0: none, it cannot be dialled.
std::uint16_t dialable_port(const IpAddress& address, std::uint16_t port) {
    // libtorrent says 1 where it does not listen, as some trackers refuse 0.
    constexpr std::uint16_t kNotListening = 1;
    PeerContact contact;
    contact.set(address, port);
    const AddressScope scope = address.is_v6() ? scope_of(contact.ipv6) : scope_of(contact.ipv4);
    return port == kNotListening || scope == AddressScope::kNowhere ? std::uint16_t{0} : port;
}

Role role_of_bearer(fleet::Bearer bearer) {
    switch (bearer) {
        case fleet::Bearer::kReader:
            return Role::kRead;
        case fleet::Bearer::kHost:
            return Role::kReport;
        case fleet::Bearer::kPublisher:
            return Role::kPublish;
        case fleet::Bearer::kOperator:
            return Role::kOperate;
        case fleet::Bearer::kUnknown:
            break;
    }
    return Role::kNone;
}

}  // namespace

AccessControl::AccessControl(AccessOptions options)
    : options_(std::move(options)), limiter_(options_.requests_per_second) {
    reload();
}

void AccessControl::reload() {
    auto allowed =
        options_.allow_list ? read_allow_list(*options_.allow_list) : std::unordered_set<InfoHash>{};
    auto keys =
        options_.key_file ? read_keys(*options_.key_file) : std::unordered_map<std::string, std::string>{};
    auto tokens = options_.token_file ? read_tokens(*options_.token_file) : std::vector<Token>{};
    const Lock lock(mutex_);
    tokens_ = std::move(tokens);
    allowed_ = std::move(allowed);
    keys_ = std::move(keys);
}

void AccessControl::set_fleet(std::shared_ptr<const fleet::Fleet> fleet) {
    const Lock lock(mutex_);
    fleet_ = std::move(fleet);
    closed_ = fleet_ != nullptr;
}

void AccessControl::set_own_token(std::string token) {
    const Lock lock(mutex_);
    own_token_ = std::move(token);
}

ListCounts AccessControl::counts() const {
    const Lock lock(mutex_);
    ListCounts counts;
    if (options_.allow_list) counts.allowed = allowed_.size();
    if (options_.key_file) counts.keys = keys_.size();
    if (options_.token_file) counts.tokens = tokens_.size();
    return counts;
}

void AccessControl::allow(const InfoHash& info_hash) {
    const Lock lock(mutex_);
    registered_.insert(info_hash);
}

void AccessControl::disallow(const InfoHash& info_hash) {
    const Lock lock(mutex_);
    registered_.erase(info_hash);
}

Role AccessControl::role_of(std::string_view token) const {
    const Lock lock(mutex_);
    Role role = Role::kNone;
    for (const Token& one : tokens_)
        if (fleet::same_secret(one.secret, token)) role = one.role;
    if (fleet_) return std::max(role, role_of_bearer(fleet_->bearer_of(token)));
    return !token.empty() && fleet::same_secret(own_token_, token) ? Role::kOperate : role;
}

bool AccessControl::lacks_newest_secret(std::string_view token) const {
    const Lock lock(mutex_);
    if (!fleet_ || fleet_->file().secrets.size() < 2 || fleet_->bearer_of(token) != fleet::Bearer::kHost)
        return false;
    fleet::FleetFile retired;
    retired.secrets = {fleet_->file().secrets.back()};
    return fleet::Fleet(std::move(retired), 0).bearer_of(token) != fleet::Bearer::kHost;
}

bool AccessControl::asks_for_tokens() const {
    return options_.token_file.has_value() || is_closed();
}

std::variant<Source, Failure> AccessControl::admit(const Caller& caller, const InfoHash* swarm,
                                                   std::uint64_t now) {
    const Source source = source_of(caller);
    if (options_.requests_per_second != 0 && !limiter_.admit(source.address, now))
        return Failure{"too many requests from this address", 1};
    if (const auto failure = check_lists(caller.key, source.address, swarm)) return *failure;
    return source;
}

std::optional<Failure> AccessControl::check_lists(std::string_view key, const IpAddress& source,
                                                  const InfoHash* swarm) const {
    const bool closed = is_closed();
    const bool check_key = !closed && options_.key_file.has_value();
    const bool check_swarm = swarm != nullptr && options_.allow_list.has_value();
    if (!closed && !check_key && !check_swarm) return std::nullopt;
    if (check_key && key.empty()) return Failure{"this tracker asks for a key: announce to /KEY/announce"};
    const Lock lock(mutex_);
    // The client may be a host that is about to get the current fleet file, so it should try again.
    if (closed && !fleet_->accepts_announce(key, source) && !keys_.contains(std::string(key)))
        return Failure{"this tracker belongs to a closed fleet, and requires its current fleet file", 1};
    if (check_key && !keys_.contains(std::string(key))) return Failure{"this key is not valid here"};
    if (check_swarm && !allowed_.contains(*swarm) && !registered_.contains(*swarm))
        return Failure{"this torrent is not registered with this tracker", kRetryMinutes};
    return std::nullopt;
}

bool AccessControl::trusts(const IpAddress& proxy) const {
    return any_contains(options_.trusted_proxies, proxy);
}

Source AccessControl::source_of(const Caller& caller) const {
    Source source{caller.connection};
    source.believed = trusts(source.address);
    // Proxies add to the end: what stands before the first address that is no proxy of ours, anyone may have
    // written. A proxy may add to the last line, or add a line of its own.
    for (auto line = caller.forwarded_for.rbegin(); line != caller.forwarded_for.rend(); ++line) {
        for (std::string_view rest = *line; source.believed && !rest.empty();) {
            const std::string_view entry = take_last_entry(rest);
            if (entry.empty()) continue;
            const auto address = parse_forwarded(entry);
            if (!address) return {source.address, false, false};
            source.address = *address;
            source.believed = trusts(source.address);
        }
    }
    return source;
}

PeerContact AccessControl::contact_of(const AnnounceRequest& request, const Source& source) const {
    PeerContact contact;
    contact.peer_id = request.peer_id;
    bool can_be_dialled = source.known;
    if (source.believed) {
        for (const auto* claim : {&request.ip, &request.ipv4, &request.ipv6}) {
            if (!*claim) continue;
            const auto& [address, port] = **claim;
            contact.set(address, dialable_port(address, port != 0 ? port : request.port));
            can_be_dialled = false;  // at the proxy's own address
        }
        if (contact.has_ipv4() || contact.has_ipv6()) return contact;
    }
    const auto& external = options_.external_address;
    const IpAddress address = source.address.is_loopback() && external ? *external : source.address;
    // The address of a proxy that hides its clients still tells them from those elsewhere.
    contact.set(address, can_be_dialled ? dialable_port(address, request.port) : std::uint16_t{0});
    return contact;
}

}  // namespace shoal::tracker
