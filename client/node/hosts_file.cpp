#include "client/node/hosts_file.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <tuple>
#include <utility>

#include "common/base/error.hpp"
#include "common/cli/toml_library.hpp"
#include "common/net/url.hpp"
#include "common/text/dump_json.hpp"
#include "common/text/text.hpp"

namespace shoal::node {
namespace {

// These lines are a stored format (docs/dev/stored-formats.md).
constexpr std::string_view kBegin = "# BEGIN shoal mirror 1";
constexpr std::string_view kEnd = "# END shoal mirror 1\n";
constexpr std::string_view kNewFile = ", in a new file";
constexpr std::string_view kNewDirectory = ", in a new directory";

toml::table parse_hosts(const std::string& text) {
    try {
        return toml::parse(text);
    } catch (const toml::parse_error& failure) {
        // The description could quote a password from a `header` table.
        throw Error(ExitCode::kUsage, "hosts.toml",
                    fmt::format("line {} is not valid TOML", failure.source().begin.line));
    }
}

bool is_toml(std::string_view text) try {
    std::ignore = toml::parse(text);
    return true;
} catch (const toml::parse_error&) {
    return false;
}

/// Keys before the first table belong to the registry itself, and containerd tries the hosts in their order.
std::size_t offset_of_first_table(const std::string& text) {
    std::size_t offset = 0;
    for (const std::string_view line : split_at(text, '\n')) {
        // Inside a string or an array, the text before the line is incomplete.
        if (trimmed(line).starts_with('[') && is_toml(std::string_view(text).substr(0, offset)))
            return offset;
        offset += line.size() + 1;
    }
    return text.size();
}

/// Docker's layout: NAME.crt is an authority, and NAME.cert a client's certificate, with an optional
/// NAME.key.
std::string certificate_keys(const std::vector<std::string>& files) {
    nlohmann::json authorities = nlohmann::json::array();
    nlohmann::json clients = nlohmann::json::array();
    for (const std::string& file : files) {
        if (file.ends_with(".crt")) authorities.push_back(file);
        if (!file.ends_with(".cert")) continue;
        const std::string key = file.substr(0, file.rfind('.')) + ".key";
        clients.push_back(nlohmann::json::array({file, std::ranges::count(files, key) > 0 ? key : file}));
    }
    // A JSON array of strings is valid TOML.
    return (authorities.empty() ? "" : "ca = " + dump_json(authorities) + "\n") +
           (clients.empty() ? "" : "client = " + dump_json(clients) + "\n");
}

using HostSettings = std::pair<std::string, const toml::table*>;

/// containerd tries the hosts in the order of the file, and then `server`, whose keys are at the top.
std::vector<HostSettings> hosts_in_order(const toml::table& root) {
    std::vector<HostSettings> hosts;
    if (const toml::table* tables = root["host"].as_table())
        for (const auto& [url, settings] : *tables)
            if (settings.is_table()) hosts.emplace_back(url.str(), settings.as_table());
    std::ranges::sort(hosts, {}, [](const HostSettings& host) { return host.second->source().begin.line; });
    hosts.emplace_back(root["server"].value_or(""), &root);
    return hosts;
}

/// An empty URL stands for the registry.
bool is_url_of_registry(std::string_view name, const std::string& registry) {
    if (const auto url = split_url(name); url && url->scheme == "https") name = url->rest;
    while (name.ends_with('/')) name.remove_suffix(1);
    if (name.ends_with("/v2")) name.remove_suffix(3);
    return name.empty() || name == registry || name == registry + ":443" ||
           (registry == "docker.io" && name == "registry-1.docker.io");
}

void read_host_settings(const toml::table& settings, RegistryAccess& access) {
    // `rewrite` exists in the containerd of k3s and RKE2.
    for (const char* key : {"client", "header", "rewrite"})
        if (settings.contains(key)) access.special_key = key;
    if (settings["skip_verify"].value_or(false)) access.special_key = "skip_verify";
    if (const auto file = settings["ca"].value<std::string>()) access.authorities.push_back(*file);
    if (const toml::array* files = settings["ca"].as_array())
        for (const toml::node& file : *files) access.authorities.emplace_back(file.value_or(""));
}

}  // namespace

HostsEntry without_mirror(HostsEntry entry) {
    if (!entry.text) return entry;
    std::string& text = *entry.text;
    std::size_t begin = text.find(kBegin);
    const std::size_t last_line = text.find(kEnd, begin);
    if (last_line == std::string::npos) return entry;
    const std::string_view origin = std::string_view(text).substr(begin + kBegin.size());
    const bool new_directory = origin.starts_with(kNewDirectory);
    const bool new_file = new_directory || origin.starts_with(kNewFile);
    const std::size_t end = last_line + kEnd.size();
    // The line break before the block is shoal's too, unless that would join two lines.
    if (begin > 0 && text[begin - 1] == '\n' && (begin == 1 || text[begin - 2] == '\n' || end == text.size()))
        --begin;
    text.erase(begin, end - begin);
    if (new_file && text.empty()) return {!new_directory, std::nullopt};
    return entry;
}

HostsEntry with_mirror(const HostsEntry& original, const std::string& url,
                       const std::vector<std::string>& files) {
    std::string text = original.text.value_or("");
    if (parse_hosts(text)["host"][url]) return original;
    const std::string_view origin = original.text ? "" : original.has_directory ? kNewFile : kNewDirectory;
    text.insert(offset_of_first_table(text),
                fmt::format("\n{}{}\n{}[host.\"{}\"]\ncapabilities = [\"pull\", \"resolve\"]\n{}", kBegin,
                            origin, text.empty() ? certificate_keys(files) : "", url, kEnd));
    if (!is_toml(text))
        throw Error(ExitCode::kUsage, "hosts.toml", "its inline table of hosts cannot be extended",
                    "write each host as [host.\"URL\"]");
    return {true, text};
}

RegistryAccess registry_access(const std::string& text, const std::string& registry,
                               const std::string& mirror_url) {
    const toml::table root = parse_hosts(text);
    RegistryAccess access;
    for (const auto& [url, settings] : hosts_in_order(root)) {
        if (url == mirror_url) continue;
        if (access.other_host.empty() && !is_url_of_registry(url, registry))
            access.other_host = split_url(url) ? url : "https://" + url;
        read_host_settings(*settings, access);
    }
    return access;
}

std::string registry_of_directory(const std::string& name) {
    const std::vector<std::string_view> parts = split_at(name, '_');
    if (parts.size() != 3 || !parts[2].empty()) return name;
    return fmt::format("{}:{}", parts[0], parts[1]);
}

}  // namespace shoal::node
