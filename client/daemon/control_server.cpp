#include "client/daemon/control_server.hpp"

#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <utility>

#include "client/daemon/loop_queue.hpp"
#include "common/base/error.hpp"
#include "common/base/log.hpp"
#include "common/base/version.hpp"
#include "common/http/server.hpp"
#include "common/net/daemon_sockets.hpp"
#include "common/net/socket_address.hpp"
#include "common/net/socket_user.hpp"
#include "common/posix/file_io.hpp"
#include "manifest/ceiling.hpp"

namespace shoal::daemon {
namespace {

constexpr std::chrono::seconds kSilence{30};  // of the loop, before /healthz gives it up
/// Holds the largest manifest in base64, and the numbers of its unwanted files.
constexpr std::size_t kMaxBody = manifest::kMaxManifestBytes / 2 * 3;
constexpr std::size_t kMaxBodyOfStrangers = 64u << 10;
constexpr std::size_t kMaxConnections = 1024;
constexpr int kTooLarge = 413;
constexpr unsigned kThreads = 4;  // one may be fetching a torrent from a URL

http::ServerOptions server_options() {
    http::ServerOptions options;
    options.threads = kThreads;
    options.body_limit = kMaxBodyOfStrangers;
    options.max_connections = kMaxConnections;
    return options;
}

GateRequest gate_request(const http::Request& request) {
    GateRequest asked;
    asked.method = request.method;
    asked.host = request.header("Host");
    asked.origin = request.header("Origin");
    asked.fetch_site = request.header("Sec-Fetch-Site");
    asked.authorization = request.header("Authorization");
    asked.session_id = request.header("X-Transmission-Session-Id");
    return asked;
}

GateRequest gate_request_with_user(const http::Request& request, const GateRules& rules) {
    GateRequest asked = gate_request(request);
    if (rules.local_socket || !rules.has_secret()) asked.user = client_user(request.socket);
    return asked;
}

bool has_default_daemon(uid_t user) {
    return std::ranges::any_of(find_daemon_sockets(), [user](const DaemonSocket& one) {
        return one.user == user && one.is_default;
    });
}

void refuse(const GateVerdict& verdict, const GateRules& rules, bool is_rpc, http::Response& response) {
    response.status = verdict.status;
    response.body = verdict.text + "\n";
    if (verdict.status == 401) response.headers.emplace_back("WWW-Authenticate", "Basic realm=\"shoal\"");
    if (verdict.status == 409) {
        response.headers.emplace_back("X-Transmission-Session-Id", rules.session_id);
        response.headers.emplace_back("X-Transmission-Rpc-Version", kRpcSemver);
    }
    if (verdict.status == 405) response.headers.emplace_back("Allow", is_rpc ? "POST" : "GET");
}

bool is_rpc_path(std::string_view path) {
    return path == "/transmission/rpc" || path == "/transmission/rpc/";
}

}  // namespace

ControlServer::ControlServer(const ControlOptions& options, LoopQueue& loop, Engine& engine,
                             Channels& channels, MirrorControl* mirror, AuditControl& audits,
                             SourceReader read_source, std::function<std::string()> metrics)
    : loop_(loop),
      engine_(engine),
      channels_(channels),
      mirror_(mirror),
      audits_(audits),
      read_source_(std::move(read_source)),
      metrics_(std::move(metrics)),
      unix_socket_(options.unix_socket),
      rules_(options.rules) {
    open_rpc_server(options);
    if (!options.metrics.empty()) {
        http::ServerOptions pages = server_options();
        pages.threads = 1;
        pages.listen = options.metrics;
        servers_.push_back(std::make_unique<http::Server>(
            pages, [this, may_read = options.may_read_metrics](const http::Request& q, http::Response& a) {
                if (answer_probe(q, a)) return;
                if (!may_read(q.header("Authorization"))) {
                    a.status = 401;
                    a.headers.emplace_back("WWW-Authenticate", "Bearer");
                    a.body = "401: send the fleet's read token\n";
                    return;
                }
                if (q.path == "/metrics") return answer_metrics(q, a);
                a.status = 404;
                a.body = "404: not found; the available paths are /metrics and /healthz\n";
            }));
    }
}

void ControlServer::open_rpc_server(const ControlOptions& options) {
    const bool is_default = options.is_default && !has_default_daemon(options.rules.owner);
    const std::string socket = new_daemon_socket_name(is_default);
    if (unix_socket_.has_parent_path()) make_directories(unix_socket_.parent_path());
    http::ServerOptions rpc = server_options();
    rpc.listen = options.listen;
    rpc.listen_paths = {socket};
    if (!unix_socket_.empty()) rpc.listen_paths.emplace_back(unix_socket_);
    rpc.body_limit_of = [this](const http::Request& q) { return body_limit(q); };
    // Who is not let in hears that, and not how large a body may be.
    rpc.on_refusal = [this](const http::Request& q, http::Response& a) {
        if (a.status == kTooLarge && body_limit(q) != kMaxBody) answer(q, a);
    };
    const http::Handler handler = [this](const http::Request& q, http::Response& a) { answer(q, a); };
    try {
        servers_.push_back(std::make_unique<http::Server>(rpc, handler));
    } catch (const Error& failure) {
        // Commands would not find a second daemon of this user.
        if (!options.is_port_optional || !is_default || failure.error_number() != EADDRINUSE) throw;
        log::warning("the default port is taken; to use Transmission clients, set --rpc-listen",
                     {{"port", rpc.listen.front().to_string()}});
        rpc.listen.clear();
        servers_.push_back(std::make_unique<http::Server>(rpc, handler));
    }
    if (rpc.listen.empty() && unix_socket_.empty()) log::info("control socket", {{"path", socket}});
    // The daemon need not be a member of the group, so it cannot give it the file. Each caller is checked.
    if (!unix_socket_.empty() && options.rules.group) change_mode(unix_socket_, 0666);
}

ControlServer::~ControlServer() {
    stop();
    if (!unix_socket_.empty()) ::unlink(unix_socket_.c_str());
}

void ControlServer::start() {
    for (const auto& server : servers_) server->start();
}

void ControlServer::stop() {
    for (const auto& server : servers_) server->stop();
}

std::vector<Endpoint> ControlServer::addresses() const {
    std::vector<Endpoint> all;
    for (const auto& server : servers_)
        all.insert(all.end(), server->addresses().begin(), server->addresses().end());
    return all;
}

void ControlServer::heartbeat(const std::string& trouble) {
    beat_ = std::chrono::steady_clock::now().time_since_epoch().count();
    const Lock lock(mutex_);
    trouble_ = trouble;
}

void ControlServer::set_rules(const GateRules& rules) {
    const Lock lock(mutex_);
    rules_ = rules;
}

bool ControlServer::obeys_user_of(int socket) {
    const auto user = client_user(socket);
    const Lock lock(mutex_);
    return user && is_obeyed(rules_, *user);
}

bool ControlServer::is_direct(const http::Request& request) {
    GateRules names;
    names.host_names = rules_for(request).host_names;
    GateRequest asked = gate_request(request);
    asked.method = "GET";
    asked.user = LocalUser();  // the upstream decides who may pull
    return judge_page(names, asked).status == 200;
}

GateRules ControlServer::rules_for(const http::Request& request) {
    const bool is_unix = !local_endpoint(request.socket) && errno == EAFNOSUPPORT;
    const Lock lock(mutex_);
    GateRules rules = rules_;
    rules.local_socket = is_unix;
    return rules;
}

std::size_t ControlServer::body_limit(const http::Request& request) {
    constexpr int kSessionIdMissing = 409;  // clients ask so first, with all that they have to say
    if (!is_rpc_path(request.path)) return kMaxBodyOfStrangers;
    const GateRules rules = rules_for(request);
    const GateVerdict verdict = judge_rpc(rules, gate_request_with_user(request, rules));
    const bool is_obeyed =
        verdict.status == 200 || (verdict.status == kSessionIdMissing && !verdict.may_wait);
    return is_obeyed ? kMaxBody : kMaxBodyOfStrangers;
}

void ControlServer::answer(const http::Request& request, http::Response& response) {
    if (answer_probe(request, response)) return;
    const GateRules rules = rules_for(request);
    const GateRequest asked = gate_request_with_user(request, rules);
    if (is_rpc_path(request.path)) {
        response.headers.emplace_back(kVersionField, version());
        const GateVerdict verdict = judge_rpc(rules, asked);
        const bool only_waits = verdict.may_wait && verdict.status != 409 && asked.user;
        if (verdict.status != 200 && !only_waits) return refuse(verdict, rules, true, response);
        RpcCall call(request.body);
        if (only_waits && !call.restrict_to(*asked.user)) return refuse(verdict, rules, true, response);
        return answer_rpc(call, response);
    }
    const GateVerdict verdict = judge_page(rules, asked);
    if (verdict.status != 200) return refuse(verdict, rules, false, response);
    if (request.path == "/metrics") return answer_metrics(request, response);
    response.status = 404;
    response.body = "404: not found; the available paths are /transmission/rpc, /metrics and /healthz\n";
}

void ControlServer::answer_rpc(RpcCall& call, http::Response& response) {
    call.read_sources(read_source_);
    if (!loop_.run([&] { call.run(engine_, channels_, mirror_, &audits_); })) {
        response.status = 503;
        response.body = "503: the daemon is stopping\n";
        return;
    }
    for (const auto& [method, why] : call.failures())
        log::warning("request refused", {{"method", method}, {"why", why}});
    response.content_type = "application/json; charset=UTF-8";
    response.body = call.text();
    if (response.body.empty()) response.status = 204;
}

void ControlServer::answer_metrics(const http::Request& request, http::Response& response) {
    if (request.method != "GET") {
        response.status = 405;
        response.headers.emplace_back("Allow", "GET");
        response.body = "405: only GET is allowed\n";
    } else if (loop_.run([&] { response.body = metrics_(); })) {
        response.content_type = "text/plain; version=0.0.4; charset=utf-8";
    } else {
        response.status = 503;
        response.body = "503: the daemon is stopping\n";
    }
}

bool ControlServer::answer_probe(const http::Request& request, http::Response& response) {
    // A restart would lose the state that cannot be saved, so that does not fail /livez.
    const bool liveness = request.path == "/livez";
    if (!liveness && request.path != "/healthz") return false;
    const std::chrono::steady_clock::time_point beat{std::chrono::steady_clock::duration(beat_.load())};
    std::string trouble = "the daemon is not responding";
    if (std::chrono::steady_clock::now() - beat <= kSilence) {
        const Lock lock(mutex_);
        trouble = liveness ? "" : trouble_;
    }
    response.status = trouble.empty() ? 200 : 503;
    response.body = (trouble.empty() ? "ok" : trouble) + "\n";
    return true;
}

}  // namespace shoal::daemon
