#pragma once

#include <sys/types.h>

#include <chrono>
#include <filesystem>
#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <string>
#include <utility>

#include "common/base/error.hpp"
#include "common/fetch/http_request.hpp"

namespace shoal::remote {

/// Where a daemon is. The default is "local": the socket of this user's daemon, or else that of a service, or
/// else port 9091.
struct RpcAddress {
    std::string name = "local";  ///< as the user wrote it
    std::string url = "http://127.0.0.1:9091/transmission/rpc";
    std::filesystem::path unix_socket;  ///< a path, "@USER" or a DaemonSocket's name; may be empty
    std::string credentials;            ///< "USER:PASSWORD"; empty: none
    std::string token;                  ///< empty: none
    std::string site;                   ///< where its host is; empty: not known
    std::string advice = "is 'shoal daemon' running there?";  ///< where it cannot be reached
    /// For all that is asked of it, from the client's making on; zero: a minute an answer.
    std::chrono::milliseconds patience{0};
};

/// "node1", "10.0.0.1:9091", "[fd00::1]", ":9092" (of this machine), "http://host:9091/transmission/rpc", or
/// "unix:/run/shoal.sock", also as a plain path where the socket is there. Without a port it is 9091. "local"
/// is the default, and "unix:@ann" is that user's daemon on this host. Throws Error (kUsage).
RpcAddress parse_rpc_address(const std::string& text);

/// The daemon has understood a request, and said no.
class Refusal : public Error {
  public:
    Refusal(const std::string& method, std::string why)
        : Error(ExitCode::kFailed, method, why), why_(std::move(why)) {}

    /// In the daemon's words.
    [[nodiscard]] const std::string& why() const { return why_; }

  private:
    std::string why_;
};

/// The daemon, or a proxy in front of it, cannot serve requests at the moment (kFailed).
struct Unavailable : Error {
    using Error::Error;
};

/// The Transmission RPC of one daemon.
class Rpc {
  public:
    virtual ~Rpc() = default;
    /// Takes the arguments of the request and returns those of the answer, both JSON objects. Throws Error:
    /// kNoPeer if the daemon cannot be reached, kUsage for wrong credentials or another user's daemon, a
    /// Refusal if it refuses.
    virtual nlohmann::json call(const std::string& method, const nlohmann::json& arguments) = 0;
};

/// Asks one daemon, one request after the other, over one connection.
class RpcClient final : public Rpc {
  public:
    explicit RpcClient(RpcAddress address) : address_(std::move(address)) {}
    nlohmann::json call(const std::string& method, const nlohmann::json& arguments) override;

  private:
    [[nodiscard]] std::string name() const;
    /// The value for HttpRequest::unix_socket. It is looked up for each call, because a restart changes it.
    std::string find_socket();
    /// Throws Error unless this connection to a server on this host may get the request.
    void check_server(int socket) const;
    /// Throws Error (kUsage) for a shoal that is too old.
    void check_version(const fetch::HttpHead& answer);
    fetch::HttpAnswer post(fetch::HttpRequest& request);

    RpcAddress address_;
    fetch::HttpConnection connection_;
    std::optional<uid_t> user_;  ///< whose socket was found or named
    std::string session_id_;
    bool has_checked_version_ = false;
    std::chrono::steady_clock::time_point began_ = std::chrono::steady_clock::now();
};

}  // namespace shoal::remote
