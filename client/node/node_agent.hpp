#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "client/fleet/fleet_access.hpp"
#include "client/node/node_api.hpp"
#include "client/remote/daemons.hpp"
#include "common/posix/stop_signal.hpp"

/// The agent that runs beside the daemon on each Kubernetes node (docs/kubernetes.md).
namespace shoal::node {

struct AgentOptions {
    remote::RpcTargets rpc;
    client::FleetAccess fleet;
    std::filesystem::path status_file = "/run/shoal/status";  ///< receives status_text()
    std::filesystem::path hosts_directory;                    ///< containerd's; empty: it is not configured
    std::filesystem::path containerd_config;                  ///< for hints; may be empty
    std::vector<std::string> channels;
    std::vector<std::string> preheat;  ///< images and hf:// URLs
    std::string node;                  ///< the name of the Node object
    std::filesystem::path zone_file;   ///< receives the Node's zone, for the daemon; may be empty
    ServiceName tracker_service{};     ///< its address is kept in /etc/hosts
    bool labels = false;
    bool host_labels = false;  ///< the daemon gets its labels from the node
    std::string taint;         ///< is removed once everything is ready; empty: none
    std::filesystem::path service_account = "/var/run/secrets/kubernetes.io/serviceaccount";
};

/// Runs until the signal, and retries whatever fails. containerd's files name the mirror only while that
/// answers and this function runs. An uninstall therefore restores them without a hook, and the images of
/// the next shoal pod never depend on the mirror. Throws Error if it cannot restore them.
void run_agent(const AgentOptions& options, const StopSignal& stop);

}  // namespace shoal::node
