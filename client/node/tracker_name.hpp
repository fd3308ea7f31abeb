#pragma once

#include <filesystem>
#include <string>
#include <string_view>

#include "client/node/node_api.hpp"

/// The pod resolves registries with its node's resolver, as containerd does, because a new node needs images
/// before it reaches the cluster's DNS. The tracker's name then has to be in the pod's /etc/hosts.
namespace shoal::node {

/// Returns `hosts` with one last line that gives `address` to the Service's names, instead of an earlier one.
std::string with_service_names(std::string_view hosts, const ServiceName& service, std::string_view address);

/// Applies with_service_names() to a file, in place, because the pod's containers share it by a bind mount.
/// Throws Error (kFileSystem).
void write_service_names(const std::filesystem::path& file, const ServiceName& service,
                         std::string_view address);

}  // namespace shoal::node
