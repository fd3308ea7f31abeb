#include "client/join/host_agents.hpp"

#include <algorithm>
#include <variant>

#include "client/push/origin/launches.hpp"
#include "client/push/origin/logins.hpp"
#include "client/push/relay/installer.hpp"
#include "common/posix/open_files.hpp"
#include "common/text/dump_json.hpp"
#include "common/text/parse_json.hpp"
#include "common/text/text.hpp"

namespace shoal::client::join {

namespace {

using push::Awaited;
using push::HostState;
using push::HostStatus;
using Clock = std::chrono::steady_clock;

class HostAgents {
  public:
    HostAgents(const push::PushOptions& options, const HostRequest& request, const StopSignal& stop)
        : options_(options), request_(request), stop_(stop) {
        for (const push::Host& host : options.hosts) {
            hosts_.push_back({.name = host.name, .address = host.address});
            results_.push_back({host.name});
        }
    }

    std::vector<HostResult> run() {
        while (!std::ranges::all_of(hosts_, &HostStatus::finished) && !stop_.requested()) {
            launches_.launch_more();
            wake_.wait_for(std::chrono::milliseconds(200), logins_.poller().file_descriptor());
            wake_.take();
            for (const std::size_t host : logins_.poller().ready())
                if (host != push::kNoHost) exchange(host);
            launches_.accept_nodes();
            for (std::size_t host = 0; host < hosts_.size(); ++host)
                if (connections_[host]) advance(host, Clock::now());
            broadcasts_.step(Clock::now());
        }
        logins_.end(hosts_, push::kStopGrace, false, [](std::size_t, const push::Reply&) {});
        if (stop_.requested())
            throw Error(ExitCode::kInterrupted, "fleet", "interrupted", "run the same command again");
        return results_;
    }

  private:
    void advance(std::size_t host, Clock::time_point now) {
        constexpr std::chrono::minutes kSetupTimeout{
            5};  // a daemon may need 90 s to stop, and longer to delete
        HostStatus& status = hosts_[host];
        if (!connections_[host]->exit_wakes_poller()) exchange(host);
        connections_[host]->enforce_deadline(now);
        if (status.finished()) return;
        if (!status.awaited.empty()) status.heard = now;
        std::erase_if(status.awaited, [&](Awaited what) {
            return installer_.send(what == Awaited::kArchive, *status.system, host, connections_,
                                   broadcasts_);
        });
        if (const auto failure =
                status.timed_out({options_.launcher.connect_timeout, kSetupTimeout}, now, now))
            fail(host, *failure);
    }

    void fail(std::size_t host, push::Failed failure) {
        broadcasts_.left(host);
        if (connections_[host]) connections_[host]->end(Clock::now() + std::chrono::seconds(1));
        hosts_[host].state = HostState::kFailed;
        results_[host].failure = std::move(failure);
    }

    void exchange(std::size_t host) {
        if (!connections_[host] || connections_[host]->exit_code()) return;
        for (const std::string& line : connections_[host]->exchange()) {
            try {
                const auto reply = push::decode_reply(line);
                if (!reply || hosts_[host].finished()) continue;
                hosts_[host].heard = Clock::now();
                launches_.note_login(host, Clock::now());
                std::visit([this, host](const auto& message) { this->handle(host, message); }, *reply);
            } catch (const Error& error) {
                fail(host, {error.code(), error.what()});
            }
        }
        const std::optional<int> code = connections_[host]->exit_code();
        if (code) broadcasts_.left(host);
        if (code && !hosts_[host].finished())
            launches_.handle_exit(host, *code, connections_[host]->last_errors());
    }

    void handle(std::size_t host, const push::NeedsProgram& needs) {
        if (const auto refusal = installer_.refusal(needs.system)) return fail(host, *refusal);
        hosts_[host].system = needs.system;
        hosts_[host].enter(HostState::kInstalling, Clock::now());
        hosts_[host].awaited.push_back(Awaited::kProgramId);
    }
    void handle(std::size_t host, const push::NeedsArchive&) {
        if (hosts_[host].system) hosts_[host].awaited.push_back(Awaited::kArchive);
    }
    void handle(std::size_t host, const push::Hello&) {
        hosts_[host].enter(HostState::kConnected, Clock::now());
        HostRequest request = request_;
        request.zone = options_.hosts[host].zone;
        if (const std::optional<std::string>& listed = options_.hosts[host].labels) {
            std::string_view rest = *listed;
            do request.labels.emplace_back(take_until(rest, ','));
            while (!rest.empty());
        }
        connections_[host]->forget_errors();
        connections_[host]->send(push::shared_bytes(dump_json(nlohmann::json(request)) + "\n"));
    }
    void handle(std::size_t host, const push::Warning& warning) {
        results_[host].warnings.push_back(warning.message);
    }
    void handle(std::size_t host, const push::Failed& failure) { fail(host, failure); }
    void handle(std::size_t host, const push::FleetResult& result) {
        hosts_[host].state = HostState::kDone;
        parse_json(result.json).get_to(results_[host].answer);
    }
    template <class Message>
    void handle(std::size_t host, const Message& message) {
        if constexpr (requires { broadcasts_.handle(host, message); }) broadcasts_.handle(host, message);
    }

    const push::PushOptions& options_;
    const HostRequest& request_;
    const StopSignal& stop_;
    std::vector<HostStatus> hosts_;
    std::vector<HostResult> results_;
    WakeEvent wake_;
    push::Logins logins_{options_.launcher, options_.hosts.size(), stop_};
    push::HostConnections& connections_ = logins_.connections();
    push::Broadcasts broadcasts_{connections_, {}, wake_};
    push::Installer installer_{options_.launcher.install_archives, wake_, ArchiveContent::kDaemon};
    push::Launches launches_{options_,         hosts_,          connections_,
                             logins_.poller(), logins_.steps(), std::bind_front(&HostAgents::fail, this)};
};

}  // namespace

std::vector<HostResult> run_on_hosts(push::PushOptions options, const HostRequest& request,
                                     const StopSignal& stop) {
    allow_many_open_files(kManyOpenFiles);
    options.launcher.install = options.launcher.joins_fleet = true;
    return HostAgents(options, request, stop).run();
}

}  // namespace shoal::client::join
