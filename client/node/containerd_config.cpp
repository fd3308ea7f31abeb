#include "client/node/containerd_config.hpp"

#include <fmt/format.h>
#include <glob.h>

#include <algorithm>
#include <set>
#include <string>
#include <vector>

#include "common/cli/toml_library.hpp"
#include "common/posix/file_io.hpp"
#include "common/text/text.hpp"

namespace shoal::node {
namespace {

namespace fs = std::filesystem;

/// What the files say about registries. A later file overrides an earlier one.
struct RegistrySettings {
    int version = 0;  ///< of the main file
    std::string config_path;
    bool has_mirrors = false;
    std::set<fs::path> files;
};

const char* image_plugin(int version) {
    return version >= 3 ? "io.containerd.cri.v1.images" : version == 2 ? "io.containerd.grpc.v1.cri" : "cri";
}

std::vector<fs::path> matching_files(const fs::path& pattern) {
    glob_t found{};
    ::glob(pattern.c_str(), 0, nullptr, &found);
    std::vector<fs::path> paths(found.gl_pathv, found.gl_pathv + found.gl_pathc);
    ::globfree(&found);
    return paths;
}

void read_config(const fs::path& path, RegistrySettings& settings) {
    constexpr std::size_t kMaxBytes = 4 << 20;
    if (!settings.files.insert(path.lexically_normal()).second) return;
    toml::table root;
    try {
        root = toml::parse(read_file(path, kMaxBytes));
    } catch (const toml::parse_error& failure) {
        throw Error(ExitCode::kUsage, fmt::format("{}:{}", path.string(), failure.source().begin.line),
                    "this line is not valid TOML");
    }
    if (settings.version == 0) settings.version = root["version"].value_or(1);
    const auto registry =
        root["plugins"][image_plugin(root["version"].value_or(settings.version))]["registry"];
    settings.config_path = registry["config_path"].value_or(settings.config_path);
    if (const toml::table* mirrors = registry["mirrors"].as_table(); mirrors != nullptr && !mirrors->empty())
        settings.has_mirrors = true;
    if (const toml::array* imports = root["imports"].as_array())
        for (const toml::node& pattern : *imports)
            for (const fs::path& file : matching_files(path.parent_path() / pattern.value_or("")))
                read_config(file, settings);
}

}  // namespace

void require_config_path(const fs::path& config, const fs::path& directory) {
    RegistrySettings settings;
    const bool exists = fs::exists(config);
    if (exists) read_config(config, settings);
    const auto is_directory = [&](std::string_view path) {
        return (fs::path(path) / "").lexically_normal() == (directory / "").lexically_normal();
    };
    if (std::ranges::any_of(split_at(settings.config_path, ':'), is_directory)) return;
    const std::string why = "containerd does not read " + directory.string();
    if (!settings.config_path.empty())
        throw Error(
            ExitCode::kUsage, config.string(), why,
            fmt::format("set the chart's containerd.hostsDir to {}", split_at(settings.config_path, ':')[0]));
    throw Error(
        ExitCode::kUsage, config.string(), why,
        fmt::format(
            "{}set config_path = \"{}\" in the table [plugins.\"{}\".registry], {}and restart containerd{}",
            exists ? "" : "create this file with version = 2, ", directory.string(),
            image_plugin(exists ? settings.version : 2),
            settings.has_mirrors ? "move that table's mirrors into hosts.toml files, " : "",
            exists ? "" : "; if its configuration is elsewhere, set the chart's containerd.configFile"));
}

}  // namespace shoal::node
