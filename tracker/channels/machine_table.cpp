#include "tracker/channels/machine_table.hpp"

#include <algorithm>
#include <tuple>
#include <utility>

namespace shoal::tracker {

namespace {

constexpr std::int64_t kMachineSilentAfter = 45;  // seconds

void assess_machine(ListedMachine& machine, std::int64_t now) {
    const auto rank = [](std::string_view state) { return std::ranges::find(kHostStates, state); };
    const auto is_quiet = [](const ListedHost& host) { return host.state == "silent"; };
    if (now - machine.report.seen_at >= kMachineSilentAfter &&
        std::ranges::all_of(machine.channels, is_quiet)) {
        machine.state = "silent";
        machine.problem = "stopped reporting";
        return;
    }
    machine.problem = machine.report.problem;
    if (!machine.problem.empty()) machine.state = "failed";
    for (const ListedHost& host : machine.channels) {
        if (rank(host.state) < rank(machine.state)) machine.state = host.state;
        if (host.state == "fetching" && host.permille)
            machine.permille = std::min(machine.permille.value_or(*host.permille), *host.permille);
        if (!host.attention || (!host.why.empty() && host.why == machine.report.problem)) continue;
        if (!machine.problem.empty()) machine.problem += "; ";
        machine.problem +=
            host.report.channel + ": " + (host.why.empty() ? std::string(host.state) : host.why);
    }
}

}  // namespace

bool MachineTable::report(MachineReport report) {
    constexpr std::size_t kMaxMachines = 100'000;
    constexpr std::int64_t kKeptFor = 86'400;
    const Lock lock(mutex_);
    if (report.seen_at >= next_sweep_) {
        next_sweep_ = report.seen_at + kMachineSilentAfter;
        std::erase_if(reports_,
                      [&](const auto& one) { return report.seen_at - one.second.seen_at > kKeptFor; });
    }
    if (reports_.size() >= kMaxMachines && !reports_.contains(report.host)) return false;
    const std::string host = report.host;
    reports_[host] = std::move(report);
    return true;
}

void MachineTable::forget(const std::string& host) {
    const Lock lock(mutex_);
    reports_.erase(host);
}

std::vector<ListedMachine> MachineTable::list(const Channels& channels, std::int64_t now) const {
    std::map<std::string, ListedMachine> by_id;
    {
        const Lock lock(mutex_);
        for (const auto& [id, report] : reports_) by_id[id].report = report;
    }
    std::map<std::string, std::int64_t> last_seen;  // by name
    for (const ChannelView& channel : channels.table.all()) {
        for (ListedHost& host : list_hosts(channels.hosts, channel, now)) {
            ListedMachine& machine = by_id[host.report.host];
            if (machine.report.host.empty()) machine.report = {host.report.host, host.report.name};
            machine.report.seen_at = std::max(machine.report.seen_at, host.report.seen_at);
            machine.channels.push_back(std::move(host));
        }
    }
    for (const auto& [id, one] : by_id)
        last_seen[one.report.name] = std::max(last_seen[one.report.name], one.report.seen_at);

    std::vector<ListedMachine> machines;
    for (auto& [id, machine] : by_id) {
        assess_machine(machine, now);
        const bool was_reinstalled = machine.state == "silent" && machine.channels.empty() &&
                                     machine.report.seen_at < last_seen[machine.report.name];
        if (!was_reinstalled) machines.push_back(std::move(machine));
    }
    // gpu9 precedes gpu10.
    std::ranges::stable_sort(machines, {}, [](const ListedMachine& one) {
        const std::string_view name = one.report.name;
        return std::tuple(name.substr(0, name.find_last_not_of("0123456789") + 1), name.size(), name);
    });
    return machines;
}

}  // namespace shoal::tracker
