#include "client/push/origin/launches.hpp"

#include <unistd.h>
#include <algorithm>
#include <fstream>
#include <random>

#include "client/push/launch/node_connection.hpp"
#include "common/posix/open_files.hpp"
#include "common/posix/usable_cores.hpp"

namespace shoal::client::push {

namespace {

LaunchLimits launch_limits(std::size_t parallel) {
    if (parallel > 0) return {parallel, parallel};
    const long memory = std::max(::sysconf(_SC_PHYS_PAGES), 0L) * ::sysconf(_SC_PAGESIZE);
    return LaunchLimits::for_machine(static_cast<std::size_t>(usable_cores()),
                                     static_cast<std::uint64_t>(memory));
}

/// Returns whether at most one thread for each core is runnable, including the caller.
bool has_idle_core() {
    std::ifstream load("/proc/loadavg");
    std::string averages;
    int runnable = 0;
    return load >> averages >> averages >> averages >> runnable && runnable <= usable_cores();
}

bool is_short_of_descriptors(std::size_t hosts) {
    constexpr std::size_t kSpare = 1024;  // enough for the peers of all network threads
    return open_files_allowed() < kSpare + hosts * (LauncherProcess::kMinDescriptors + 1);
}

}  // namespace

Launches::Launches(const PushOptions& options, std::vector<HostStatus>& hosts, HostConnections& connections,
                   Poller& poller, SharedSteps& steps, OnFailure fail)
    : options_(options),
      hosts_(hosts),
      connections_(connections),
      poller_(poller),
      steps_(steps),
      fail_(std::move(fail)),
      limits_(launch_limits(options.parallel)),
      polls_for_exits_(is_short_of_descriptors(options.hosts.size())),
      queue_(options.hosts.size(), limits_, std::random_device()()) {}

void Launches::launch_more() {
    if (queue_.empty()) return;
    const auto launching = static_cast<std::size_t>(std::ranges::count_if(hosts_, &HostStatus::launching));
    // Refilling each free place at once would make steps of single nodes.
    if (shares_steps() && launching > limits_.always / 2) return;
    std::map<std::pair<std::size_t, bool>, SharedSteps::Nodes> groups;
    const bool idle = launching >= limits_.always && launching < limits_.if_idle && has_idle_core();
    for (const std::size_t host : queue_.take(launching, Clock::now(), idle)) {
        const std::string& name = hosts_[host].name;
        if (shares_steps() && !alone_.contains(host))
            groups[{options_.launcher.slurm.component_of(name), uses_script(host)}].emplace(name, host);
        else
            launch({{name, host}});
    }
    for (const auto& [key, nodes] : groups) launch(nodes);
}

bool Launches::shares_steps() const {
    return options_.launcher.program == "srun" && !options_.launcher.slurm.nodes.empty() &&
           !steps_.unreachable();
}

bool Launches::uses_script(std::size_t host) const {
    return options_.launcher.install || lacking_.contains(host);
}

void Launches::launch(const SharedSteps::Nodes& group) {
    const Launcher& launcher = options_.launcher;
    for (const auto& [name, host] : group) {
        connections_[host].reset();
        hosts_[host].enter(HostState::kConnecting, Clock::now());
    }
    try {
        const std::size_t first = group.begin()->second;
        if (group.size() > 1) {
            steps_.start(group, uses_script(first), Clock::now());
        } else {
            auto process = std::make_unique<LauncherProcess>(
                launcher.command_for(options_.hosts[first], uses_script(first)), poller_, first,
                launcher.program == "srun" ? std::optional(srun_environment()) : std::nullopt);
            if (polls_for_exits_) process->poll_for_exit();
            connections_[first] = std::move(process);
        }
        launched_any_ = true;
    } catch (const Error& error) {
        if (!launched_any_) throw;  // it would be the same for every host
        for (const auto& [name, host] : group) fail_(host, {error.code(), error.what()});
    }
}

/// Nodes wait for the next full second, so that they share a step again.
void Launches::relaunch(std::size_t host, Clock::time_point now) {
    queue_.add(host, shares_steps() ? std::chrono::ceil<std::chrono::seconds>(now) : now);
}

void Launches::relaunch_alone(std::size_t host, Clock::time_point now) {
    alone_.insert(host);
    queue_.add(host, now);
}

void Launches::accept_nodes() {
    for (auto& [host, connection] : steps_.poll(Clock::now())) {
        connections_[host] = std::move(connection);
        if (!connections_[host]) relaunch_alone(host, Clock::now());
        hosts_[host].enter(connections_[host] ? HostState::kConnecting : HostState::kQueued, Clock::now());
    }
}

void Launches::note_login(std::size_t host, Clock::time_point now) {
    if (hosts_[host].state != HostState::kConnecting) return;
    queue_.note_login(now);
    for (HostStatus& other : hosts_)
        other.note_login_of(hosts_[host], options_.launcher.connect_timeout, now);
}

/// Through a jump host, ssh's own timeout also runs while the login to the jump host waits behind others.
bool Launches::was_crowded_out(const HostStatus& host, int code, const std::string& errors,
                               Clock::time_point now) const {
    const Launcher& launcher = options_.launcher;
    return launcher.was_dropped(code, errors) ||
           (launcher.got_no_banner(code, errors) && now - host.passed_over < launcher.connect_timeout / 2);
}

void Launches::handle_exit(std::size_t host, int code, const std::string& errors) {
    const Launcher& launcher = options_.launcher;
    HostStatus& status = hosts_[host];
    const auto now = Clock::now();
    const bool connecting = status.state == HostState::kConnecting;
    Failed failure = launcher.explain_exit(options_.hosts[host], code, !status.launching(), errors);
    const bool lacks_program = connecting && launcher.lacks_program(code, errors);
    const bool reused = reused_.erase(host) > 0;
    if (lacks_program) note_login(host, now);
    if (code == NodeConnection::kCutOff) {
        relaunch_alone(host, now);  // Slurm aborts a whole step if it cannot start one of its tasks
    } else if (reused && status.state < HostState::kDownloading) {
        relaunch(host, now);
    } else if (connecting && launcher.lookup_failed_temporarily(code, errors)) {
        if (!queue_.retry_lookup(host, status.progressed, launcher.connect_timeout, now))
            return fail_(host, std::move(failure));
    } else if (connecting && was_crowded_out(status, code, errors, now)) {
        if (!queue_.retry(host, now)) return fail_(host, std::move(failure));
    } else if (status.launching() && lacking_.contains(host)) {
        return fail_(host, lacking_.at(host));
    } else if (lacks_program && launcher.remote_program == "shoal") {
        // The first command is a plain one, for forced commands and for launchers without a shell.
        lacking_.emplace(host, std::move(failure));
        relaunch(host, now);
    } else {
        return fail_(host, std::move(failure));
    }
    status.enter(HostState::kQueued, now);
}

std::optional<Failed> Launches::missing_program(std::size_t host) const {
    return lacking_.contains(host) ? std::optional(lacking_.at(host)) : std::nullopt;
}

}  // namespace shoal::client::push
