#pragma once

#include <chrono>
#include <filesystem>
#include <memory>
#include <string>
#include <utility>

#include "common/base/error.hpp"

namespace shoal::remote {

/// Where the daemon's control port is.
struct RpcAddress {
    std::string name = "127.0.0.1:9091";  ///< as the user wrote it
    std::string url = "http://127.0.0.1:9091/transmission/rpc";
    std::filesystem::path unix_socket;                        ///< empty: by TCP
    std::string credentials;                                  ///< "USER:PASSWORD"; empty: none
    std::string token;                                        ///< empty: none
    std::string site;                                         ///< where its host is; empty: not known
    std::string advice = "is 'shoal daemon' running there?";  ///< where it cannot be reached
    /// For all that is asked of it, from the client's making on; zero: a minute an answer.
    std::chrono::milliseconds patience{0};
};

/// "node1", "10.0.0.1:9091", "[fd00::1]", ":9092" (of this machine), "http://host:9091/transmission/rpc", or
/// "unix:/run/shoal.sock", also as a plain path where the socket is there. Without a port it is 9091. Throws
/// Error (kUsage).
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

/// Asks one daemon, one request after the other, over one connection.
class RpcClient {
  public:
    explicit RpcClient(RpcAddress address);
    RpcClient(const RpcClient&) = delete;
    RpcClient& operator=(const RpcClient&) = delete;
    ~RpcClient();

    /// @param arguments  a JSON object
    /// @return the arguments of the answer, a JSON object
    /// Throws Error: kNoPeer where the daemon cannot be reached, kUsage for wrong credentials, a Refusal
    /// where it refuses. A daemon that does not know `torrents-add` is sent one `torrent-add` for each
    /// torrent.
    std::string call(const std::string& method, const std::string& arguments);

  private:
    std::string add_one_by_one(const std::string& arguments);

    struct Connection;
    std::unique_ptr<Connection> connection_;
};

}  // namespace shoal::remote
