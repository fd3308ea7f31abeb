#pragma once

#include <atomic>
#include <chrono>
#include <filesystem>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "client/daemon/api/engine.hpp"
#include "client/daemon/rpc/gate.hpp"
#include "client/daemon/rpc/rpc_call.hpp"
#include "common/base/mutex.hpp"
#include "common/net/ip_address.hpp"

namespace shoal::http {
class Server;
struct Request;
struct Response;
}  // namespace shoal::http

namespace shoal::daemon {

class LoopQueue;

struct ControlOptions {
    std::vector<Endpoint> listen;       ///< TCP, for the RPC and everything else
    bool is_port_optional = false;      ///< another user or program may have `listen`
    std::filesystem::path unix_socket;  ///< the same as `listen`; empty: a DaemonSocket
    bool is_default = false;            ///< commands may use that DaemonSocket without --rpc
    std::vector<Endpoint> metrics;      ///< TCP, only /metrics and /healthz, open to everybody
    /// Restricts /metrics on those addresses. It gets the Authorization header.
    std::function<bool(std::string_view)> may_read_metrics = [](std::string_view) { return true; };
    GateRules rules;
};

/// The daemon's HTTP side: POST /transmission/rpc, GET /metrics, GET /healthz. Answers on threads of its own;
/// what touches the engine runs on the daemon's loop.
class ControlServer {
  public:
    /// Binds at once. Throws Error (kFailed). `read_source` and `metrics` outlive it; the latter runs on the
    /// loop.
    ControlServer(const ControlOptions& options, LoopQueue& loop, Engine& engine, Channels& channels,
                  MirrorControl* mirror, AuditControl& audits, SourceReader read_source,
                  std::function<std::string()> metrics);
    ControlServer(const ControlServer&) = delete;
    ControlServer& operator=(const ControlServer&) = delete;
    ~ControlServer();

    void start();
    void stop();
    [[nodiscard]] std::vector<Endpoint> addresses() const;
    /// From the loop, once a second: /healthz believes in a loop that does so.
    /// @param trouble  that it tells; empty: none
    void heartbeat(const std::string& trouble);
    /// Other credentials, group and host names from now on.
    void set_rules(const GateRules& rules);
    /// Whether the request names this host and does not come from a web page.
    bool is_direct(const http::Request& request);
    /// Whether the client of this accepted socket is a local user who controls the daemon.
    bool obeys_user_of(int socket);

  private:
    void open_rpc_server(const ControlOptions& options);
    GateRules rules_for(const http::Request& request);
    /// Only who may use the RPC may send much.
    std::size_t body_limit(const http::Request& request);
    void answer(const http::Request& request, http::Response& response);
    void answer_rpc(RpcCall& call, http::Response& response);
    void answer_metrics(const http::Request& request, http::Response& response);
    /// Returns whether the request is for /healthz or /livez.
    bool answer_probe(const http::Request& request, http::Response& response);

    LoopQueue& loop_;
    Engine& engine_;
    Channels& channels_;
    MirrorControl* mirror_;  ///< may be null
    AuditControl& audits_;
    SourceReader read_source_;
    std::function<std::string()> metrics_;
    std::filesystem::path unix_socket_;
    Mutex mutex_;
    GateRules rules_ SHOAL_GUARDED_BY(mutex_);
    std::string trouble_ SHOAL_GUARDED_BY(mutex_);
    std::atomic<std::chrono::steady_clock::rep> beat_{0};
    std::vector<std::unique_ptr<http::Server>> servers_;
};

}  // namespace shoal::daemon
