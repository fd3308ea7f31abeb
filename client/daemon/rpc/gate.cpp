#include "client/daemon/rpc/gate.hpp"

#include <algorithm>

#include "common/net/ip_address.hpp"
#include "common/text/base64.hpp"
#include "common/text/text.hpp"

namespace shoal::daemon {
namespace {

/// Takes the same time wherever the difference is, so that a secret cannot be guessed byte by byte.
bool same_secret(std::string_view given, std::string_view secret) {
    unsigned difference = given.size() == secret.size() ? 0 : 1;
    for (std::size_t i = 0; i < given.size(); ++i) {
        const char expected = secret.empty() ? '\0' : secret[i % secret.size()];
        difference |= static_cast<unsigned>(static_cast<unsigned char>(given[i] ^ expected));
    }
    return difference == 0;
}

/// "name:9091", "10.0.0.1", "[::1]:9091" -> the name or address alone.
std::string_view without_port(std::string_view host) {
    if (!host.empty() && host.front() == '[') {
        const auto end = host.find(']');
        return end == std::string_view::npos ? std::string_view() : host.substr(1, end - 1);
    }
    return host.substr(0, host.find(':'));
}

/// An address is safe: a page that was rebound to us was loaded under a name.
bool known_host(const GateRules& rules, std::string_view host) {
    const std::string_view name = without_port(host);
    if (name.empty()) return false;
    if (IpAddress::parse(name)) return true;
    if (equal_ignoring_case(name, "localhost") || equal_ignoring_case(name, "localhost.")) return true;
    return std::any_of(rules.host_names.begin(), rules.host_names.end(),
                       [name](const std::string& ours) { return equal_ignoring_case(name, ours); });
}

/// The control port serves no page, so whatever a browser sends on behalf of one is foreign.
bool from_a_web_page(const GateRequest& request) {
    if (!request.origin.empty()) return true;
    return !request.fetch_site.empty() && request.fetch_site != "none";
}

std::string_view after_scheme(std::string_view authorization, std::string_view scheme) {
    if (authorization.size() <= scheme.size() || authorization[scheme.size()] != ' ') return {};
    if (!equal_ignoring_case(authorization.substr(0, scheme.size()), scheme)) return {};
    return authorization.substr(scheme.size() + 1);
}

bool has_credentials(const GateRules& rules, std::string_view authorization) {
    if (!rules.token.empty()) {
        if (same_secret(after_scheme(authorization, "Bearer"), rules.token)) return true;
    }
    if (rules.credentials.empty()) return false;
    const auto given = decode_base64(after_scheme(authorization, "Basic"));
    return given && same_secret(*given, rules.credentials);
}

GateVerdict judge_sender(const GateRules& rules, const GateRequest& request) {
    const bool has_secret = rules.has_secret();
    if (!rules.local_socket) {
        // A page that was rebound to us has no credentials: where those are needed, any name will do.
        if (!has_secret && !known_host(rules, request.host)) {
            return {421,
                    "421: unknown host name; use the IP address, or allow the name with --rpc-host-name"};
        }
        if (from_a_web_page(request)) return {403, "403: web pages may not use the control port"};
    }
    if (has_credentials(rules, request.authorization)) return {};
    // A proxy or a tunnel that the owner or root runs would make all of its clients look like them.
    const bool knows_user = request.user && (rules.local_socket || !has_secret);
    if (knows_user && is_obeyed(rules, *request.user)) return {};
    if (has_secret) return {401, "401: a valid user name and password, or a token, is required", knows_user};
    return {403,
            "403: the daemon obeys only its own user, root and the group in its option rpc-group (for the "
            "package, shoal-control); ask to be added to that group, or run your own daemon",
            knows_user};
}

}  // namespace

bool is_obeyed(const GateRules& rules, const LocalUser& user) {
    return user.id == rules.owner || user.id == 0 || (rules.group && user.is_member(*rules.group));
}

GateVerdict judge_rpc(const GateRules& rules, const GateRequest& request) {
    GateVerdict verdict = judge_sender(rules, request);
    if (verdict.status != 200 && !verdict.may_wait) return verdict;
    // Before the method: clients of Transmission ask for the session id with a GET.
    if (!same_secret(request.session_id, rules.session_id)) {
        return {409, "409: repeat the request with the header X-Transmission-Session-Id: " + rules.session_id,
                verdict.may_wait};
    }
    if (request.method != "POST") return {405, "405: send a POST with a JSON body"};
    return verdict;
}

GateVerdict judge_page(const GateRules& rules, const GateRequest& request) {
    GateVerdict verdict = judge_sender(rules, request);
    if (verdict.status != 200) return verdict;
    if (request.method != "GET") return {405, "405: only GET is allowed"};
    return {};
}

}  // namespace shoal::daemon
