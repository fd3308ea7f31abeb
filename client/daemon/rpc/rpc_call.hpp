#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "client/daemon/api/audit_control.hpp"
#include "client/daemon/api/channels.hpp"
#include "client/daemon/api/engine.hpp"
#include "client/daemon/api/mirror_control.hpp"
#include "common/posix/local_user.hpp"

namespace shoal::daemon {

/// The version of the protocol that we speak: Transmission 4.1, and 3.00 whose own programs ask with 16.
inline constexpr int kRpcVersion = 18;
inline constexpr const char* kRpcSemver = "6.0.0";
inline constexpr int kRpcVersionMinimum = 14;

/// The bytes behind a URL or a path of this machine; throws Error.
using SourceReader = std::function<std::string(const std::string& url_or_path)>;

/// One request of the Transmission RPC on its way from text to text: in JSON-RPC 2.0, where it may be a
/// batch, or in the older protocol. Whatever is wrong with it becomes part of the answer; nothing throws but
/// running out of memory.
class RpcCall {
  public:
    explicit RpcCall(std::string_view body);
    RpcCall(const RpcCall&) = delete;
    RpcCall& operator=(const RpcCall&) = delete;
    ~RpcCall();

    /// For a user whom the daemon does not obey: limits the call to content that this user may read.
    /// @return false if it is not `content-status`, and must not run
    [[nodiscard]] bool restrict_to(const LocalUser& reader);
    /// Reads what `torrent-add` names by URL or path. Needs no engine and may take long.
    void read_sources(const SourceReader& read);
    /// On the engine's thread.
    /// @param mirror  null if the daemon has none
    void run(Engine& engine, Channels& channels, MirrorControl* mirror = nullptr,
             AuditControl* audits = nullptr);
    /// The answer, once it has run. It is empty for JSON-RPC's notifications. Call it only once.
    [[nodiscard]] std::string text();
    /// The method and the reason of each refusal; empty for success.
    [[nodiscard]] std::vector<std::pair<std::string, std::string>> failures() const;

  private:
    struct Request;
    std::vector<Request> requests_;
    bool is_batch_ = false;
    std::optional<LocalUser> reader_;
};

}  // namespace shoal::daemon
