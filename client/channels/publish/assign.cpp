#include "client/channels/publish/assign.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <thread>

#include "client/channels/publish/fleet_channels.hpp"
#include "client/channels/tracker_api/channel_tracker.hpp"
#include "client/channels/tracker_api/tracker_json.hpp"
#include "client/content/file_selection.hpp"
#include "common/text/parse_json.hpp"
#include "common/text/printable.hpp"
#include "common/text/text.hpp"
#include "common/text/units.hpp"

namespace shoal::client {
namespace {

/// Returns whether a host that reports does not follow the channel yet.
bool list_assigned(const ChannelTracker& tracker, const channel::Root& root, AssignedHosts& hosts) {
    hosts = {};
    bool awaits_one = false;
    const nlohmann::json answer = parse_json(tracker.fleet_hosts());
    for (const nlohmann::json& host : answer.at("hosts")) {
        if (!channel::files_for(root.hosts, host.value("labels", std::vector<std::string>()))) continue;
        const bool is_silent = host.at("state") == "silent";
        const bool follows = std::ranges::any_of(
            host.at("channels"), [&](const nlohmann::json& one) { return one.at("name") == root.name; });
        (follows && !is_silent ? hosts.following : hosts.missing)
            .push_back(printable(host.at("name").get<std::string>()));
        awaits_one = awaits_one || (!follows && !is_silent);
    }
    return awaits_one;
}

}  // namespace

std::vector<channel::HostRule> parse_host_rules(const std::vector<std::string>& values) {
    std::vector<channel::HostRule> rules;
    if (values == std::vector<std::string>{""}) return rules;
    for (std::string_view rest : values) {
        const bool has_files = rest.contains('=');
        channel::HostRule& rule = rules.emplace_back();
        rule.label = trimmed(take_until(rest, '='));
        for (bool more = has_files; more; more = !rest.empty())
            rule.files.emplace_back(trimmed(take_until(rest, ',')));
    }
    if (const std::string problem = channel::host_rules_problem(rules); !problem.empty())
        throw Error(ExitCode::kUsage, "--label", problem, "write it like gpu or 'stage1=*.json,shard-1*'");
    return rules;
}

void require_matching_files(const std::vector<channel::HostRule>& rules, const std::string& manifest) {
    if (std::ranges::all_of(rules, [](const auto& rule) { return rule.files.empty(); })) return;
    const manifest::Manifest parsed = manifest::parse_manifest(manifest, "the release");
    for (const channel::HostRule& rule : rules) {
        try {
            select_files(parsed, rule.files);
        } catch (const Error& failure) {
            throw Error(ExitCode::kUsage, "the files for the label " + rule.label, failure.what());
        }
    }
}

AssignedHosts assign_channel(const RootOptions& options, const std::string& token, const Warn& warn) {
    using namespace std::chrono_literals;
    if (!options.fleet.current())
        throw Error(ExitCode::kUsage, "--label", "only the hosts of a fleet can be assigned a channel",
                    "create one with 'shoal init', or run 'shoal follow' on each host");
    const channel::Root root = change_channel_settings(options, warn).draft.root();
    register_channel(
        options.name, options.fleet, token, [](const std::string&) {}, warn);

    // A host whose stream is broken learns of it with its next report.
    const auto until = std::chrono::steady_clock::now() + 20s;
    const std::vector<std::string> urls = options.fleet.channel_trackers(root.trackers);
    AssignedHosts hosts;
    std::size_t tracker = 0;
    for (auto pause = 10ms; std::chrono::steady_clock::now() < until; pause = std::min(2 * pause, 320ms)) {
        try {
            const ChannelTracker asked(urls[tracker], options.fleet, token);
            if (!read_tracker_json(asked.url(), [&] { return list_assigned(asked, root, hosts); })) break;
        } catch (const Error& failure) {
            if (failure.code() != ExitCode::kNoPeer || ++tracker == urls.size()) throw;
        }
        std::this_thread::sleep_for(pause);
    }
    if (!hosts.missing.empty())
        warn(fmt::format("{} with these labels {} not seen to follow {}: {}: see 'shoal fleet status'",
                         count_of(hosts.missing.size(), "host"), hosts.missing.size() == 1 ? "is" : "are",
                         root.name, fmt::join(hosts.missing, ", ")));
    else if (hosts.following.empty() && !root.hosts.empty())
        warn("no host has one of these labels yet: 'shoal fleet join --label' sets them");
    return hosts;
}

}  // namespace shoal::client
