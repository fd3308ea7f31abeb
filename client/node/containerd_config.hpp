#pragma once

#include <filesystem>

namespace shoal::node {

/// Throws Error, which says what to set, unless containerd's configuration and its imports make Kubernetes'
/// pulls read this directory. The files cannot show whether containerd was restarted after their last change.
void require_config_path(const std::filesystem::path& config, const std::filesystem::path& directory);

}  // namespace shoal::node
