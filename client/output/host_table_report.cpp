#include "client/output/host_table_report.hpp"

#include <algorithm>
#include <map>
#include <optional>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "client/output/print.hpp"
#include "common/net/host_list.hpp"
#include "common/text/units.hpp"

namespace shoal::client {

namespace {

struct EqualHosts {
    std::vector<std::string> cells;
    std::vector<std::string> names{};
    std::optional<std::uint64_t> least_free{};
};

std::string releases_cell(const nlohmann::json& host) {
    std::vector<std::string> releases;
    for (const nlohmann::json& channel : host.at("channels"))
        releases.push_back(
            channel.at("name").get<std::string>() + " " +
            (channel.at("current") == 0 ? "none" : dump_json(channel.at("current"))) +
            (channel.value("staged", false) ? " (" + dump_json(channel.at("newest")) + " staged)" : ""));
    return fmt::format("{}", fmt::join(releases, ", "));
}

void print_host_groups(const nlohmann::json& hosts) {
    std::vector<EqualHosts> groups;
    for (const nlohmann::json& host : hosts) {
        const std::vector<std::string> cells{host.at("zone"), host.at("version"), host.at("state"),
                                             releases_cell(host), host.at("problem")};
        auto group = std::ranges::find(groups, cells, &EqualHosts::cells);
        if (group == groups.end()) group = groups.insert(group, {cells});
        group->names.push_back(host.at("name"));
        if (!host.at("free_bytes").is_null())
            group->least_free =
                std::min(group->least_free.value_or(UINT64_MAX), host.at("free_bytes").get<std::uint64_t>());
    }
    Table table({wrapped_column("HOSTS"),
                 {"ZONE", Table::kLeft, 0, 1},
                 {"VERSION", Table::kLeft, 0, 2},
                 {"MIN FREE", Table::kRight, 0, 1},
                 {"STATE"},
                 wrapped_column("RELEASES"),
                 wrapped_column("PROBLEM", true)});
    for (const auto& [cells, names, least_free] : groups)
        table.add({compress_hosts(names), cells[0], cells[1], least_free ? format_size(*least_free) : "",
                   cells[2], cells[3], cells[4]});
    print_table(table);
}

}  // namespace

void report_host_table(const nlohmann::json& answer, bool json) {
    const nlohmann::json& hosts = answer.at("hosts");
    if (json)
        print_json(answer);
    else if (!hosts.empty())
        print_host_groups(hosts);
    if (hosts.empty())
        throw Error(ExitCode::kNoPeer, "fleet", "the tracker lists no host",
                    "add some with 'shoal fleet join'");
    const auto bad = std::ranges::count_if(hosts, [](const nlohmann::json& host) {
        return host.at("state") == "failed" || host.at("state") == "silent";
    });
    if (bad > 0)
        throw Error(ExitCode::kFailed, fmt::format("{} of {}", bad, count_of(hosts.size(), "host")),
                    "failed or silent", "see above");
}

}  // namespace shoal::client
