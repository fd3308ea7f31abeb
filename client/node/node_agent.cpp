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
#include "client/node/tracker_name.hpp"
#include "client/remote/mirror_calls.hpp"
#include "client/remote/preheat/preheater.hpp"
#include "common/base/log.hpp"
#include "common/base/mutex.hpp"
#include "common/fleet/fleet_file.hpp"
#include "common/net/authorities.hpp"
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
constexpr std::chrono::seconds kTrackerCheckInterval = 8s;
/// Others may add the taint again or remove a label, and the agent does not watch its Node.
constexpr std::chrono::minutes kNodeInterval = 5min;

constexpr const char* kMirrorItem = "mirror";
constexpr const char* kContainerdItem = "containerd";
constexpr const char* kTrackerItem = "tracker";
constexpr const char* kZoneItem = "zone";

struct MirrorCheck {
    std::string address;
    bool has_served_containerd = false;  ///< since the daemon's start
    LocalMirror mirror;
};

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

/// Has a thread for each job that can block: the mirror's check, the channels, preheating, the tracker's
/// name, the zone, and the Node.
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
        const std::jthread tracker([this] { keep_tracker_name(); });
        // The daemon restarts for a new zone, which should not interrupt the first pulls through its mirror.
        const bool has_zone = options_.zone_file.empty() || copy_zone();
        const std::jthread zone([this, has_zone] {
            if (!has_zone) await_zone();
        });
        const std::jthread channels([this] { keep_channels(); });
        const std::jthread labels([this] { keep_host_labels(); });
        const std::jthread preheating([this] { preheat_all(); });
        const std::jthread node([this] { keep_node(); });
        for (; !stop_.requested(); stop_.wait_for(kCheckInterval)) {
            std::optional<MirrorCheck> check;
            attempt(kMirrorItem, [&] {
                check = check_mirror();
                return ItemStatus{State::kReady, "listens on " + check->address};
            });
            if (!options_.hosts_directory.empty())
                attempt(kContainerdItem, [&] { return configure_containerd(check); });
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
        for (const std::string& note : item.notes) log::info("note", {{"item", name}, {"note", note}});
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

    /// Every blob passes through the daemon's main thread, which also answers the RPC.
    [[nodiscard]] MirrorCheck check_mirror() const {
        remote::RpcAddress address = daemon_;
        address.patience = kAnswerTimeout;
        const nlohmann::json answer = remote::RpcClient(address).call("mirror-get", {{"blobs", false}});
        MirrorCheck check;
        check.address = answer.at("address");
        check.has_served_containerd = answer.value("last_containerd_pull", std::int64_t{0}) > 0;
        check.mirror.url = remote::mirror_url(check.address);
        for (const nlohmann::json& upstream : answer.at("upstreams"))
            check.mirror.upstreams.insert(upstream.at("name").get<std::string>());
        // The pod gives the agent the same authorities as the daemon.
        check.mirror.authorities = Authorities::of_environment().certificates();
        return check;
    }

    [[nodiscard]] ItemStatus configure_containerd(const std::optional<MirrorCheck>& check) const {
        if (!check) {
            remove_mirror(options_.hosts_directory);
            return {State::kWaiting, "bypasses the mirror until that answers"};
        }
        const ConfigHints hints = read_config_hints(options_.containerd_config, options_.hosts_directory);
        auto notes = add_mirror(options_.hosts_directory, hints.later_directories, check->mirror);
        if (check->has_served_containerd)
            return {State::kReady, "has pulled through the mirror", std::move(notes)};
        return {State::kUnknown, "has not pulled through the mirror yet; " + hints.advice, std::move(notes)};
    }

    /// Asks the API server only while no tracker answers, so that a large cluster does not poll it.
    /// @param address  is the last one known, and stays if the API server has none
    ItemStatus check_tracker(std::string& address) const {
        if (!address.empty() && std::ranges::any_of(trackers_, is_tracker_up))
            return {State::kReady, "answers at " + address};
        try {
            const std::string found = address_of_service(options_.tracker_service, options_.service_account);
            if (found.empty()) return {State::kUnknown, "its Service has no pod"};
            address = found;
            return {State::kUnknown, "has not answered at " + address + " yet"};
        } catch (const std::exception& failure) {
            return {State::kUnknown, failure.what()};
        }
    }

    void keep_tracker_name() {
        if (options_.tracker_service.name.empty()) return;
        std::string address;
        ItemStatus item;
        std::chrono::seconds pause = 1s;
        auto due = std::chrono::steady_clock::now();
        do {
            if (std::chrono::steady_clock::now() >= due) {
                item = check_tracker(address);
                const bool answers = item.state == State::kReady;
                due = std::chrono::steady_clock::now() + (answers ? kTrackerCheckInterval : pause);
                pause = answers ? 1s : std::min(2 * pause, kTrackerCheckInterval);
            }
            try {
                // The kubelet rewrites the file whenever it starts one of the pod's containers.
                if (!address.empty()) write_service_names("/etc/hosts", options_.tracker_service, address);
                report(kTrackerItem, item);
            } catch (const std::exception& failure) {
                report(kTrackerItem, {State::kUnknown, failure.what()});
            }
        } while (!stop_.wait_for(1s));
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

    /// If the API server does not answer, the daemon keeps its labels.
    void keep_host_labels() {
        constexpr std::chrono::seconds kInterval = 30s;
        remote::RpcClient daemon(daemon_);
        for (auto pause = 0s; options_.host_labels && !stop_.wait_for(pause);) {
            try {
                daemon.call("host-set",
                            {{"labels", host_labels_of_node(options_.node, options_.service_account)}});
                pause = kInterval;
            } catch (const std::exception& failure) {
                pause = std::clamp(2 * pause, kCheckInterval, kInterval);
                log::warning("cannot give the daemon the node's labels", {{"why", failure.what()}});
            }
        }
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
