#include "client/node/node_agent.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <functional>
#include <nlohmann/json.hpp>
#include <optional>
#include <random>
#include <thread>
#include <utility>

#include "client/node/containerd_config.hpp"
#include "client/node/hosts_directory.hpp"
#include "client/node/node_channels.hpp"
#include "client/remote/preheat/preheater.hpp"
#include "common/base/log.hpp"
#include "common/base/mutex.hpp"
#include "common/fleet/fleet_file.hpp"
#include "common/posix/file_io.hpp"
#include "common/text/units.hpp"

namespace shoal::node {
namespace {

using namespace std::chrono_literals;
using State = ItemStatus::State;

constexpr std::chrono::seconds kCheckInterval = 2s;
constexpr std::chrono::seconds kAnswerTimeout = 5s;
constexpr std::chrono::seconds kMaxRetryInterval = 60s;
constexpr std::chrono::minutes kTrackerTimeout = 3min;
/// Others may add the taint again or remove a label, and the agent does not watch its Node.
constexpr std::chrono::minutes kNodeInterval = 5min;

constexpr const char* kMirrorItem = "mirror";
constexpr const char* kContainerdItem = "containerd";
constexpr const char* kZoneItem = "zone";

bool is_tracker_up(const std::string& announce_url) {
    fetch::HttpRequest request;
    request.url = fleet::url_origin(announce_url) + "/healthz";
    request.route = fetch::Route::kTrackerApi;
    request.timeout = kAnswerTimeout;
    try {
        return fetch::send(request, {}).status == 200;
    } catch (const fetch::TransferError&) {
        return false;
    }
}

remote::RpcAddress daemon_of_pod(const remote::RpcTargets& rpc) {
    remote::RpcAddress daemon = daemons_of(rpc).front();
    daemon.advice = "see the daemon's log";
    return daemon;
}

/// Returns whether the zone differs from that in the file.
bool write_zone(const std::filesystem::path& file, const std::string& zone) {
    constexpr std::size_t kMaxBytes = 4096;
    if (zone == (std::filesystem::exists(file) ? read_file(file, kMaxBytes) : "")) return false;
    write_file_atomically(file, zone, Overwrite::kYes, 0644);
    return true;
}

/// Has a thread for each job that can block: the mirror's check, the channels, preheating, the zone, and the
/// Node.
class NodeAgent {
  public:
    NodeAgent(const AgentOptions& options, const StopSignal& stop)
        : options_(options), stop_(stop), daemon_(daemon_of_pod(options.rpc)) {
        const Lock lock(mutex_);
        status_[kMirrorItem];
        if (!options.hosts_directory.empty()) status_[kContainerdItem];
        for (const std::string& name : options.channels) status_[name];
        for (const std::string& reference : options.preheat) status_[reference];
        write_file_atomically(options.status_file, status_text(status_), Overwrite::kYes);
    }

    void run() {
        // The daemon restarts for a new zone, which should not interrupt the first pulls through its mirror.
        const bool has_zone = options_.zone_file.empty() || copy_zone();
        const std::jthread zone([this, has_zone] {
            if (!has_zone) await_zone();
        });
        const std::jthread channels([this] { keep_channels(); });
        const std::jthread preheating([this] { preheat_all(); });
        const std::jthread node([this] { keep_node(); });
        for (std::optional<remote::MirrorState> mirror; !stop_.requested(); stop_.wait_for(kCheckInterval)) {
            if (!attempt(kMirrorItem, [&] { return check_mirror(mirror); })) mirror.reset();
            if (!options_.hosts_directory.empty())
                attempt(kContainerdItem, [&] { return configure_containerd(mirror); });
        }
        if (!options_.hosts_directory.empty()) remove_mirror(options_.hosts_directory);
    }

  private:
    void report(const std::string& name, const ItemStatus& item) {
        {
            const Lock lock(mutex_);
            if (std::exchange(status_[name], item) == item) return;
            try {
                write_file_atomically(options_.status_file, status_text(status_), Overwrite::kYes);
            } catch (const Error& failure) {
                // The readiness probe must not go on reading an earlier status.
                ::unlink(options_.status_file.c_str());
                log::error("cannot write the status", {{"why", failure.what()}});
            }
        }
        log::info(state_name(item.state), {{"item", name}, {"status", item.text}});
    }

    /// Reports the result of `work`, or its failure. Returns whether the item is ready.
    bool attempt(const std::string& name, const std::function<ItemStatus()>& work) {
        ItemStatus item;
        try {
            item = work();
        } catch (const std::exception& failure) {
            item.text = failure.what();
        }
        report(name, item);
        return item.state == State::kReady;
    }

    /// @param known  is fetched if it is empty; the answer lists every blob, which is too much for each check
    ItemStatus check_mirror(std::optional<remote::MirrorState>& known) const {
        remote::RpcAddress address = daemon_;
        address.patience = kAnswerTimeout;
        remote::RpcClient daemon(address);
        // Every blob passes through the daemon's main thread, which also answers the RPC.
        daemon.call("session-get", {{"fields", {"version"}}});
        if (!known) known = mirror_state(daemon);
        known->blobs.clear();
        return {State::kReady, "listens on " + known->address};
    }

    [[nodiscard]] ItemStatus configure_containerd(const std::optional<remote::MirrorState>& mirror) const {
        if (!mirror) {
            remove_mirror(options_.hosts_directory);
            return {State::kWaiting, "bypasses the mirror until that answers"};
        }
        std::string text = "pulls through the mirror";
        for (const std::string& note : add_mirror(options_.hosts_directory, *mirror)) text += "; " + note;
        if (!options_.containerd_config.empty())
            require_config_path(options_.containerd_config, options_.hosts_directory);
        return {State::kReady, text};
    }

    /// Returns whether the node has a zone. If the API server does not answer, the file keeps its content.
    bool copy_zone() {
        try {
            const std::string zone = zone_of_node(options_.node, options_.service_account);
            if (write_zone(options_.zone_file, zone)) stop_.wait_for(kCheckInterval);
            if (zone.empty())
                report(kZoneItem, {State::kUnknown, "the node has no label topology.kubernetes.io/zone"});
            else
                report(kZoneItem, {State::kReady, zone});
            return !zone.empty();
        } catch (const std::exception& failure) {
            report(kZoneItem, {State::kUnknown, failure.what()});
            return false;
        }
    }

    /// A new node gets its route to the API server, and its cloud's labels, after its first pods have
    /// started.
    void await_zone() {
        std::chrono::seconds pause = kCheckInterval;
        while (!stop_.wait_for(pause) && !copy_zone())
            pause = std::min<std::chrono::seconds>(2 * pause, kNodeInterval);
    }

    void keep_channels() {
        remote::RpcClient daemon(daemon_);
        do {
            try {
                ChannelsStatus channels = follow_channels(daemon, options_.channels, options_.fleet);
                Lock lock(mutex_);
                releases_ = std::move(channels.releases);
                lock.unlock();
                for (const auto& [name, item] : channels.items) report(name, item);
            } catch (const std::exception& failure) {
                for (const std::string& name : options_.channels)
                    report(name, {State::kWaiting, failure.what()});
            }
        } while (!stop_.wait_for(kCheckInterval));
    }

    ItemStatus preheat(const std::string& reference) {
        report(reference, {State::kWaiting, "being preheated"});
        remote::RpcClient daemon(daemon_);
        remote::PreheatOptions options;
        options.send_credentials = is_on_this_host(daemon_);
        remote::Preheater preheater(daemon, options, [this] { return stop_.requested(); });
        // The daemon pulls, so that this process, which may be root, parses nothing from an upstream.
        const remote::Preheated done = preheater.finish(job_, reference);
        return {State::kReady, fmt::format("{}, {}", count_of(done.blobs, "blob"), format_size(done.size))};
    }

    /// An installation starts the tracker and all nodes together, and without the tracker each node would
    /// download everything from the upstream. A tracker that stays down must not keep a new node idle.
    void await_tracker() {
        const auto deadline = std::chrono::steady_clock::now() + kTrackerTimeout;
        while (!trackers_.empty() && std::ranges::none_of(trackers_, is_tracker_up)) {
            for (const std::string& reference : options_.preheat)
                report(reference, {State::kWaiting, "no tracker answers yet"});
            if (stop_.wait_for(kCheckInterval) || std::chrono::steady_clock::now() > deadline) return;
        }
    }

    void preheat_all() {
        std::vector<std::string> missing = options_.preheat;
        if (!missing.empty()) await_tracker();
        // The first pause lets the daemon notice the tracker too.
        for (auto pause = 2s; !missing.empty(); pause = std::min(2 * pause, kMaxRetryInterval)) {
            if (stop_.wait_for(pause)) return;
            std::erase_if(missing, [this](const std::string& reference) {
                return attempt(reference, [&] { return preheat(reference); });
            });
        }
    }

    NodeChange wanted_change() {
        const Lock lock(mutex_);
        return {options_.labels ? releases_ : std::nullopt, is_complete(status_) ? options_.taint : ""};
    }

    void keep_node() {
        NodeChange applied;
        auto due = std::chrono::steady_clock::now();
        for (auto pause = 1s; !stop_.wait_for(pause);) {
            const NodeChange wanted = wanted_change();
            if (wanted == NodeChange() || (wanted == applied && std::chrono::steady_clock::now() < due))
                continue;
            try {
                change_node(options_.node, wanted, options_.service_account);
                applied = wanted;
                due = std::chrono::steady_clock::now() + kNodeInterval;
                pause = 1s;
            } catch (const std::exception& failure) {
                log::warning("cannot change the node; trying again", {{"why", failure.what()}});
                pause = std::min(2 * pause, kMaxRetryInterval);
            }
        }
    }

    const AgentOptions& options_;
    const StopSignal& stop_;
    const remote::RpcAddress daemon_;
    const std::vector<std::string> trackers_ = options_.fleet.trackers({});
    const std::string job_ = fmt::format("node-{:08x}", std::random_device()());
    Mutex mutex_;  ///< is held while the status file is written, so that the newest status is written last
    NodeStatus status_ SHOAL_GUARDED_BY(mutex_);
    std::optional<Releases> releases_ SHOAL_GUARDED_BY(mutex_);  ///< nothing until the daemon has answered
};

}  // namespace

void run_agent(const AgentOptions& options, const StopSignal& stop) {
    NodeAgent(options, stop).run();
}

}  // namespace shoal::node
