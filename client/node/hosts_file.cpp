#include "client/node/hosts_file.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "common/base/error.hpp"
#include "common/cli/config_text.hpp"
#include "common/cli/toml_library.hpp"
#include "common/net/url.hpp"
#include "common/text/dump_json.hpp"
#include "common/text/text.hpp"

namespace shoal::node {
namespace {

// These lines are a stored format (docs/stored-formats.md).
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

/// Keys before the first table belong to the registry itself, and containerd tries the hosts in their order.
std::size_t offset_of_first_table(const std::string& text) {
    for (const ConfigStatement& statement : split_statements(text))
        if (statement.text.starts_with('['))
            return text.rfind('\n', static_cast<std::size_t>(statement.text.data() - text.data())) + 1;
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
    try {
        parse_hosts(text);
    } catch (const Error&) {
        throw Error(ExitCode::kUsage, "hosts.toml", "its inline table of hosts cannot be extended",
                    "write each host as [host.\"URL\"]");
    }
    return {true, text};
}

std::optional<std::string> other_server(const std::string& text, const std::string& registry) {
    const std::string server = parse_hosts(text)["server"].value_or("");
    std::string_view name = server;
    if (const auto url = split_url(name); url && url->scheme == "https") name = url->rest;
    while (name.ends_with('/')) name.remove_suffix(1);
    if (name.ends_with("/v2")) name.remove_suffix(3);
    if (name.empty() || name == registry || name == registry + ":443" ||
        (registry == "docker.io" && name == "registry-1.docker.io"))
        return std::nullopt;
    return server;
}

std::string registry_of_directory(const std::string& name) {
    const std::vector<std::string_view> parts = split_at(name, '_');
    if (parts.size() != 3 || !parts[2].empty()) return name;
    return fmt::format("{}:{}", parts[0], parts[1]);
}

}  // namespace shoal::node
