#pragma once

#include <cstdint>
#include <filesystem>
#include <map>
#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <string>
#include <vector>

/// The agent's requests to the Kubernetes API.
namespace shoal::node {

/// The current release by the channel's name; 0 if the node has none.
using Releases = std::map<std::string, std::int64_t>;

struct NodeChange {
    std::optional<Releases> labels;  ///< nothing: the labels stay as they are
    std::string taint;               ///< the key of the taint to remove; empty: none

    bool operator==(const NodeChange&) const = default;
};

/// The JSON merge patch (RFC 7386) for this Node, or null if it needs none. A channel's label is
/// channel.shoal/NAME, with dashes for the name's slashes; other labels with that prefix are removed.
nlohmann::json node_patch(const nlohmann::json& node, const NodeChange& change);

/// Reads the Node and patches it, at the server that a pod's environment names. Throws Error, also if
/// another client has changed the Node in between.
/// @param account  the directory with the service account's `token` and `ca.crt`
void change_node(const std::string& name, const NodeChange& change, const std::filesystem::path& account);

/// The Node's label topology.kubernetes.io/zone; empty if it has none. Throws Error, within three seconds.
std::string zone_of_node(const std::string& name, const std::filesystem::path& account);
/// Returns NAME for each of its labels label.shoal/NAME that is not "false". Throws likewise.
std::vector<std::string> host_labels_of_node(const std::string& name, const std::filesystem::path& account);

struct ServiceName {
    std::string name_space;
    std::string name;  ///< empty: no Service
};

/// The address of one of the Service's pods that are not terminating; empty if it has none. Throws Error,
/// within three seconds.
std::string address_of_service(const ServiceName& service, const std::filesystem::path& account);

}  // namespace shoal::node
