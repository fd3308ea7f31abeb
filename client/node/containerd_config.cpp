#include "client/node/containerd_config.hpp"

#include <fmt/format.h>
#include <glob.h>

#include <algorithm>
#include <set>
#include <string>
#include <utility>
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

bool is_same_directory(const fs::path& one, const fs::path& other) {
    return (one / "").lexically_normal() == (other / "").lexically_normal();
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
    // AKS writes the tables of version 3 into a file of version 2, and containerd 2 reads them.
    for (const int version : {3, root["version"].value_or(settings.version)}) {
        const auto registry = root["plugins"][image_plugin(version)]["registry"];
        settings.config_path = registry["config_path"].value_or(settings.config_path);
        if (const toml::table* mirrors = registry["mirrors"].as_table();
            mirrors != nullptr && !mirrors->empty())
            settings.has_mirrors = true;
    }
    if (const toml::array* imports = root["imports"].as_array())
        for (const toml::node& pattern : *imports)
            for (const fs::path& file : matching_files(path.parent_path() / pattern.value_or("")))
                read_config(file, settings);
}

/// For a `config_path` that is not known. containerd's default lists Docker's directory after its own.
ConfigHints hints_for_default(const fs::path& directory, std::string advice) {
    const fs::path docker = "/etc/docker/certs.d";
    if (!is_same_directory(directory, "/etc/containerd/certs.d") || !fs::is_directory(docker))
        return {std::move(advice)};
    return {std::move(advice), {docker}};
}

ConfigHints hints_for_list(const fs::path& config, const fs::path& directory, const std::string& list) {
    const std::vector<std::string_view> paths = split_at(list, ':');
    const auto own = std::ranges::find_if(
        paths, [&](std::string_view path) { return is_same_directory(path, directory); });
    if (own == paths.end())
        return {fmt::format("config_path in {} does not list {}: set the chart's containerd.hostsDir to {}",
                            config.string(), directory.string(), paths.front())};
    ConfigHints hints{"if that remains after a pull, read the daemon's log, and restart containerd"};
    if (paths.size() > 1)
        hints.advice += fmt::format(" with only {} in config_path, because version 2.1 can ignore a list",
                                    directory.string());
    for (auto path = own + 1; path != paths.end(); ++path)
        if (!path->empty() && !is_same_directory(*path, directory))
            hints.later_directories.emplace_back(*path);
    return hints;
}

}  // namespace

ConfigHints read_config_hints(const fs::path& config, const fs::path& directory) {
    const std::string general = fmt::format("its config_path must be {}", directory.string());
    if (config.empty()) return hints_for_default(directory, general);
    RegistrySettings settings;
    try {
        if (!fs::exists(config))
            return hints_for_default(
                directory,
                fmt::format("{}, and {} is missing: create it, or set the chart's containerd.configFile",
                            general, config.string()));
        read_config(config, settings);
    } catch (const std::exception& failure) {
        return hints_for_default(directory, fmt::format("{}; {}", general, failure.what()));
    }
    if (!settings.config_path.empty()) return hints_for_list(config, directory, settings.config_path);
    return hints_for_default(
        directory,
        fmt::format("if that remains after a pull, set config_path = \"{}\" in the table "
                    "[plugins.\"{}\".registry] of {}, "
                    "{}and restart containerd",
                    directory.string(), image_plugin(settings.version), config.string(),
                    settings.has_mirrors ? "move that table's mirrors into hosts.toml files, " : ""));
}

}  // namespace shoal::node
