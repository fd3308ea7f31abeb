#include "client/remote/content_wait.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <utility>

#include "client/remote/torrent_row.hpp"

namespace shoal::remote {
namespace {

using nlohmann::json;
using std::chrono::milliseconds;

json poll_content(const RpcAddress& daemon, const ContentWait& wait) {
    std::string why = fmt::format("the daemon at {} is not reachable", daemon.name);
    try {
        return RpcClient(daemon).call("content-status", {{"name", wait.name}, {"release", wait.release}});
    } catch (const Refusal& refusal) {
        throw Error(ExitCode::kFailed, wait.label, refusal.why());
    } catch (const Unavailable&) {
        // It is stopping, or its proxy cannot reach it.
    } catch (const Error& error) {
        if (error.code() != ExitCode::kNoPeer) throw;
        // The error names another user's daemon, if there is one.
        if (daemon.name == RpcAddress().name) why = error.what();
    }
    return {{"state", "waiting"}, {"why", why}};
}

milliseconds time_until_deadline(const ContentWait& wait) {
    if (!wait.deadline) return milliseconds::max();
    return std::chrono::ceil<milliseconds>(*wait.deadline - std::chrono::steady_clock::now());
}

}  // namespace

json wait_for_content(RpcAddress daemon, const ContentWait& wait, const StopSignal& stop) {
    constexpr milliseconds kMinRequestTimeout{2'000};  // so that a timeout of 0 still gets one answer
    constexpr milliseconds kMaxRequestTimeout{10'000};
    constexpr milliseconds kMaxInterval{500};
    std::string reported;
    for (milliseconds interval{50};; interval = std::min(2 * interval, kMaxInterval)) {
        daemon.patience = std::clamp(time_until_deadline(wait), kMinRequestTimeout, kMaxRequestTimeout);
        json status = poll_content(daemon, wait);
        if (status.at("state") == "ready") return status;
        std::string why = status.at("why");
        if (status.at("state") == "failed")
            throw Error(static_cast<ExitCode>(std::max(1, status.value("code", 1))), wait.label, why);
        const milliseconds left = time_until_deadline(wait);
        if (left.count() <= 0) {
            if (status.contains("progress"))
                why += fmt::format(" ({} downloaded)", percent_text(status.at("progress")));
            throw Error(ExitCode::kNoPeer, wait.label, "timed out: " + why);
        }
        if (std::exchange(reported, why) != why) wait.on_waiting(why);
        if (stop.wait_for(std::min(interval, left)))
            throw Error(ExitCode::kInterrupted, wait.label, "interrupted");
    }
}

}  // namespace shoal::remote
