#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>

#include "channel/channel_name.hpp"
#include "client/commands/commands.hpp"
#include "client/commands/options.hpp"
#include "client/node/node_agent.hpp"
#include "client/node/node_status.hpp"
#include "common/posix/file_io.hpp"
#include "common/text/text.hpp"

namespace shoal::client {
namespace {

struct NodeCommand : node::AgentOptions {
    std::string action;
    std::vector<std::filesystem::path> paths;
    std::string service;
    unsigned owner = 65532;
};

node::ServiceName parse_service_name(const std::string& text) {
    const std::vector<std::string_view> parts = split_at(text, '/');
    if (parts.size() != 2 || parts[0].empty() || parts[1].empty() ||
        text.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-/") != std::string::npos)
        throw Error(ExitCode::kUsage, "--tracker-service " + text, "this is not the name of a Service",
                    "write it like shoal/shoal-tracker");
    return {std::string(parts[0]), std::string(parts[1])};
}

void run_node_agent(const NodeCommand& options) {
    for (const std::string& name : options.channels)
        if (const std::string problem = channel::name_problem(name); !problem.empty())
            throw Error(ExitCode::kUsage, "--follow " + name, "the name " + problem);
    if (options.node.empty() &&
        (options.labels || options.host_labels || !options.taint.empty() || !options.zone_file.empty()))
        throw Error(ExitCode::kUsage, "--labels, --host-labels, --taint and --zone-file",
                    "need the node's name", "add --node-name");
    node::AgentOptions agent = options;
    if (!options.service.empty()) agent.tracker_service = parse_service_name(options.service);
    agent.rpc = with_service_credentials(agent.rpc);
    const StopSignal stop;
    node::run_agent(agent, stop);
}

/// The kubelet creates a missing hostPath as root, for the daemon and for any workload that comes first.
void prepare_node_directories(const NodeCommand& options) {
    for (const std::filesystem::path& path : options.paths) {
        if (!make_real_directory(path)) throw file_error(path.string(), ENOTDIR);
        if (::lchown(path.c_str(), options.owner, options.owner) != 0) throw file_error(path.string(), errno);
        // This removes only an empty directory, which would keep a follower from creating its link.
        ::rmdir((path / "current").c_str());
    }
}

void print_node_status(const NodeCommand& options) {
    constexpr std::size_t kMaxBytes = 1 << 20;
    const std::string text = read_file(options.status_file, kMaxBytes);
    fmt::print("{}", text);
    if (!node::is_ready_text(text)) throw Error(ExitCode::kFailed, "the node", "is not ready");
}

/// The kubelet creates a pod's volumes before it pulls the pod's images, so their time marks the start.
void test_node_pull(const NodeCommand& options) {
    if (options.paths.size() != 1) throw Error(ExitCode::kUsage, "node test", "needs one path");
    struct stat start {};
    if (::stat(options.paths[0].c_str(), &start) != 0) throw file_error(options.paths[0].string(), errno);
    remote::RpcClient daemon(daemons_of(with_service_credentials(options.rpc)).front());
    const std::chrono::milliseconds pulled{
        daemon.call("mirror-get", {{"blobs", false}}).value("last_containerd_pull", std::int64_t{0})};
    if (pulled < std::chrono::nanoseconds(nanoseconds_of(start.st_mtim)))
        throw Error(ExitCode::kFailed, "this pod's image", "containerd did not pull it through the mirror",
                    "run 'shoal node status' in this node's agent, and read its daemon's log. If both are in "
                    "order, make the hosts directory the only one in containerd's config_path, and restart "
                    "containerd");
    fmt::print("containerd pulled through this node's mirror\n");
}

void run_node(const NodeCommand& options) {
    if (options.action == "run") return run_node_agent(options);
    if (options.action == "prepare") return prepare_node_directories(options);
    options.action == "status" ? print_node_status(options) : test_node_pull(options);
}

}  // namespace

void setup_node(CLI::App& app) {
    auto [command, options] =
        add_command(app, "node", "The part of shoal that runs in Kubernetes pods", run_node);
    command
        .add_option("ACTION", options.action,
                    "run (the agent), status, prepare (the directories PATH), or test (that containerd "
                    "has used the mirror since PATH was modified)")
        ->check(known_word("action", {"run", "status", "prepare", "test"}))
        ->required();
    command.add_option("PATH", options.paths, "For prepare and test");
    add_value(command, "--status-file", options.status_file, "FILE", "Where the agent keeps its status")
        ->capture_default_str();
    add_value(command, "--hosts-dir", options.hosts_directory, "DIR",
              "Add the mirror to containerd's hosts.toml files in this directory");
    add_value(command, "--containerd-config", options.containerd_config, "FILE",
              "containerd's configuration, for advice and for its other hosts directories");
    add_value(command, "--follow", options.channels, "CHANNEL", "Follow this channel; repeatable");
    add_value(command, "--preheat", options.preheat, "REF", "Preheat this image or model; repeatable");
    add_value(command, "--node-name", options.node, "NAME", "Name of this node in Kubernetes");
    add_value(command, "--zone-file", options.zone_file, "FILE",
              "Write the node's zone to this file, for the daemon's --zone-file");
    command.add_flag("--labels", options.labels, "Label the node with its release of each channel");
    command.add_flag("--host-labels", options.host_labels,
                     "Give the daemon the label NAME for each label.shoal/NAME of the node, by which "
                     "channels are assigned to it");
    add_value(command, "--taint", options.taint, "KEY", "Remove this taint once everything is ready");
    add_value(command, "--tracker-service", options.service, "NAMESPACE/NAME",
              "Keep the address of this Service's pod in /etc/hosts");
    add_value(command, "--service-account", options.service_account, "DIR",
              "Directory with the token and ca.crt for the Kubernetes API");
    add_value(command, "--owner", options.owner, "ID", "User and group of prepared directories")
        ->capture_default_str();
    add_value(command, "--rpc", options.rpc.addresses, "HOST", "Address of this node's daemon");
    show_in_help(command, {"--status-file", "--hosts-dir", "--follow", "--preheat", "--taint"});
}

}  // namespace shoal::client
