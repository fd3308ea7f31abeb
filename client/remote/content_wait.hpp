#pragma once

#include <chrono>
#include <functional>
#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <string>

#include "client/remote/rpc_client.hpp"
#include "common/posix/stop_signal.hpp"

namespace shoal::remote {

struct ContentWait {
    std::string label;  ///< for messages
    std::string name;   ///< a channel, or a torrent's ID, name, label, info-hash or magnet link
    int release = 0;    ///< the minimum release of a channel; 0: any
    std::optional<std::chrono::steady_clock::time_point> deadline;
    std::function<void(const std::string& why)> on_waiting;  ///< called when the reason for waiting changes
};

/// Polls the daemon's `content-status` until the content is ready, also while the daemon is unreachable.
/// Throws Error: kNoPeer at the deadline, kInterrupted, or the code of the content's failure.
/// @return the daemon's answer, which has `path`
nlohmann::json wait_for_content(RpcAddress daemon, const ContentWait& wait, const StopSignal& stop);

}  // namespace shoal::remote
