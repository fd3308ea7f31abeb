#include "client/remote/rpc_client.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <nlohmann/json.hpp>
#include <optional>
#include <string_view>
#include <utility>

#include "client/remote/daemon_trust.hpp"
#include "common/base/error.hpp"
#include "common/base/version.hpp"
#include "common/fetch/http_request.hpp"
#include "common/net/daemon_sockets.hpp"
#include "common/net/ip_address.hpp"
#include "common/net/socket_user.hpp"
#include "common/net/url.hpp"
#include "common/text/dump_json.hpp"
#include "common/text/parse_json.hpp"
#include "common/text/text.hpp"
#include "common/text/units.hpp"

namespace shoal::remote {
namespace {

using nlohmann::json;

constexpr const char* kPath = "/transmission/rpc";
constexpr std::chrono::milliseconds kAnswerTimeout = std::chrono::seconds(60);

/// "HOST:PORT" of what people write; nothing for what is no address.
std::optional<std::string> host_and_port(const std::string& text) {
    constexpr std::string_view kPort = ":9091";  // Transmission's
    constexpr std::string_view kInNoHost = "/@?# \t";
    if (text.empty() || text.find_first_of(kInNoHost) != std::string::npos) return std::nullopt;
    if (IpAddress::parse(text)) {
        const bool v6 = text.contains(':');
        return (v6 ? "[" + text + "]" : text) + std::string(kPort);
    }
    const auto colon = text.find(':', text.front() == '[' ? text.find(']') : 0);
    if (colon == std::string::npos)
        return text.front() == '[' && text.back() != ']' ? std::nullopt
                                                         : std::optional(text + std::string(kPort));
    if (!parse_port(std::string_view(text).substr(colon + 1))) return std::nullopt;
    return (colon == 0 ? "127.0.0.1" : "") + text;
}

bool is_default_address(const RpcAddress& address) {
    return address.name == RpcAddress().name;
}

std::string advice_to_name(uid_t user) {
    return fmt::format("to use the daemon of the user {0}, pass --rpc unix:@{0}, or set SHOAL_RPC to that",
                       account_name(user));
}

}  // namespace

RpcAddress parse_rpc_address(const std::string& text) {
    RpcAddress address;
    if (text == address.name) return address;
    address.name = text;
    address.advice += " Check the address in --rpc";
    std::error_code ignored;
    if (text.starts_with("unix:") || std::filesystem::is_socket(text, ignored)) {
        address.unix_socket = text.starts_with("unix:") ? text.substr(5) : text;
        address.url = std::string("http://localhost") + kPath;
    } else if (fetch::is_http(text)) {
        address.url = text;
        if (split_url(text).value().target.empty()) address.url += kPath;
    } else if (const auto host = host_and_port(text)) {
        address.url = "http://" + *host + kPath;
    } else {
        throw Error(ExitCode::kUsage, "--rpc " + text, "not a valid address",
                    "use a form such as node1, 127.0.0.1:9091, @FILE with one address per line, "
                    "unix:@USER, unix:/run/shoal/control.sock or https://host/transmission/rpc");
    }
    return address;
}

std::string RpcClient::name() const {
    if (is_default_address(address_)) return "the local daemon";
    if (address_.unix_socket.native().starts_with('@')) return address_.name;
    return address_.unix_socket.empty() ? address_.url : address_.unix_socket.string();
}

std::string RpcClient::find_socket() {
    const std::string& named = address_.unix_socket.native();
    const bool by_default = is_default_address(address_);
    if (!by_default && (!named.starts_with('@') || named.contains('/'))) return named;
    if (!by_default && !user_) user_ = find_user(named.substr(1));
    if (!by_default && !user_)
        throw Error(ExitCode::kUsage, "--rpc " + address_.name, "there is no such user");
    std::vector<DaemonSocket> sockets = find_daemon_sockets();
    if (by_default) std::erase_if(sockets, [](const DaemonSocket& one) { return !one.is_default; });
    // A command that has begun with one user's daemon never continues with another's.
    auto found = std::ranges::find(sockets, user_.value_or(::geteuid()), &DaemonSocket::user);
    if (found == sockets.end() && !user_)
        found = std::ranges::find_if(sockets, is_trusted_user, &DaemonSocket::user);
    if (found != sockets.end()) {
        user_ = found->user;
        return found->name;
    }
    if (user_) throw Error(ExitCode::kNoPeer, name(), "is not running", "start 'shoal daemon'");
    if (!sockets.empty()) address_.advice = "start 'shoal daemon'; " + advice_to_name(sockets.front().user);
    return {};
}

void RpcClient::check_server(int socket) const {
    const std::optional<uid_t> user = server_user(socket);
    const bool is_path = !address_.unix_socket.empty() && !user_;
    if (user && (user_ ? user == user_
                       : is_trusted_user(*user) || (is_path && is_users_place(address_.unix_socket, *user))))
        return;
    if (!user)
        throw Error(ExitCode::kNoPeer, name(), "cannot find out which user listens there", address_.advice);
    if (is_default_address(address_))
        throw Error(ExitCode::kNoPeer, name(), "this user has none, and port 9091 is another user's",
                    "start 'shoal daemon'; " + advice_to_name(*user));
    throw Error(ExitCode::kUsage, name(), "belongs to another user, so nothing was sent",
                advice_to_name(*user));
}

void RpcClient::check_version(const fetch::HttpHead& answer) {
    if (std::exchange(has_checked_version_, true) || !is_too_old(answer.field("shoal-version"))) return;
    // Transmission has no such field either.
    const std::string theirs = call("session-get", {{"fields", {"version"}}}).value("version", "");
    if (theirs.contains("shoal"))
        throw Error(ExitCode::kUsage, name(), "runs a shoal that is too old",
                    "upgrade it with 'shoal fleet join' or its package, or restart it with this version");
}

fetch::HttpAnswer RpcClient::post(fetch::HttpRequest& request) {
    const bool limited = address_.patience.count() > 0;
    const auto out_of_time = [&] {
        return Error(ExitCode::kNoPeer, name(),
                     fmt::format("timed out after {}", format_duration(address_.patience)));
    };
    const auto left = address_.patience - std::chrono::duration_cast<std::chrono::milliseconds>(
                                              std::chrono::steady_clock::now() - began_);
    if (limited && left.count() <= 0) throw out_of_time();
    request.timeout = limited ? std::min(kAnswerTimeout, left) : kAnswerTimeout;
    request.headers = {"Content-Type: application/json"};
    if (!session_id_.empty()) request.headers.push_back("X-Transmission-Session-Id: " + session_id_);
    if (!address_.token.empty()) request.headers.push_back("Authorization: Bearer " + address_.token);
    fetch::HttpAnswer answer;
    fetch::HttpSink sink;
    sink.body = [&](std::string_view bytes) {
        answer.body += bytes;
        return true;
    };
    sink.check_local_server = [this](int socket) { check_server(socket); };
    try {
        answer.head = connection_.send(request, sink);
    } catch (const fetch::TransferError& failure) {
        if (limited && failure.kind == fetch::TransferError::Kind::kTimeout) throw out_of_time();
        const bool untrusted = failure.kind == fetch::TransferError::Kind::kCertificate;
        throw Error(ExitCode::kNoPeer, name(), failure.summary,
                    untrusted ? Authorities::of_environment().advice() : address_.advice);
    }
    if (const std::string id = answer.head.field("x-transmission-session-id"); !id.empty()) session_id_ = id;
    return answer;
}

json RpcClient::call(const std::string& method, const json& arguments) {
    fetch::HttpRequest request;
    request.method = "POST";
    request.url = address_.url;
    request.unix_socket = find_socket();
    request.credentials = address_.credentials;
    request.body = dump_json_exactly(json{{"method", method}, {"arguments", arguments}});
    request.route = fetch::Route::kDirect;
    request.redirects = false;
    request.may_be_silent = true;
    request.expect_continue = true;
    fetch::HttpAnswer reply = post(request);
    if (reply.head.status == 409) {
        check_version(reply.head);
        reply = post(request);  // now with the session id
    }
    // On its socket, a daemon refuses only other users than its own.
    const int cause = user_ ? EPERM : 0;
    if (reply.head.status == 401) {
        throw Error(ExitCode::kUsage, name(), "the credentials are missing or wrong",
                    "pass --rpc-auth-file, or set SHOAL_RPC_AUTH=USER:PASSWORD", cause);
    }
    if (reply.head.status == 403) throw Error(ExitCode::kUsage, name(), trimmed(reply.body), {}, cause);
    if (const long status = reply.head.status; status != 200) {
        const std::string why = fmt::format("HTTP status {}: {}", status, trimmed(reply.body));
        if (status >= 502 && status <= 504) throw Unavailable(ExitCode::kFailed, name(), why);
        throw Error(ExitCode::kFailed, name(), why);
    }
    json answer;
    try {
        answer = parse_json(reply.body);
    } catch (const json::exception&) {
        answer = nullptr;
    }
    if (!answer.is_object() || !answer.contains("result"))
        throw Error(ExitCode::kFailed, name(), "is not a Transmission RPC server");
    if (answer["result"] != "success")
        throw Refusal(method, answer["result"].is_string() ? answer["result"].get<std::string>() : "refused");
    return answer.contains("arguments") ? std::move(answer["arguments"]) : json::object();
}

}  // namespace shoal::remote
