#include "client/push/origin/host_answers.hpp"

#include <algorithm>

namespace shoal::client::push {

HostAnswers::HostAnswers(const PushOptions& options, const ContentFacts& content, Origin& origin,
                         const HostConnections& connections, Broadcasts& broadcasts, const Launches& launches,
                         const WakeEvent& wake)
    : options_(options),
      content_(content),
      origin_(origin),
      connections_(connections),
      broadcasts_(broadcasts),
      launches_(launches),
      installer_(options.launcher.install_archives, wake) {}

void HostAnswers::send_setup(std::size_t host, HostStatus& status) {
    status.awaited.push_back(Awaited::kContent);
    Setup setup = origin_.setup();
    setup.network.zone = zone_names_.for_host(options_.hosts[host].zone, status.zone);
    connections_[host]->send(setup.network.zone.empty() ? origin_.setup_message()
                                                        : shared_bytes(encode_request(setup)));
    status.awaited.push_back(Awaited::kHashes);
}

std::optional<Failed> HostAnswers::offer_program(std::size_t host, HostStatus& status,
                                                 const std::string& system, Clock::time_point now) {
    if (const auto refusal = installer_.refusal(system))
        return launches_.missing_program(host).value_or(*refusal);
    status.system = system;
    status.enter(HostState::kInstalling, now);
    status.awaited.push_back(Awaited::kProgramId);
    return std::nullopt;
}

std::optional<Failed> HostAnswers::send_awaited(std::size_t host, HostStatus& status, Clock::time_point now) {
    std::optional<Failed> failure;
    std::erase_if(status.awaited, [&](Awaited what) {
        if (failure || status.finished()) return true;
        if (what != Awaited::kProgramId && what != Awaited::kArchive)
            return send_content(host, status, what, now);
        // The script sends no heartbeats, and the time that the origin takes is not the host's fault.
        status.heard = now;
        return send_program(host, *status.system, what, failure);
    });
    return failure;
}

bool HostAnswers::send_content(std::size_t host, HostStatus& status, Awaited what, Clock::time_point now) {
    SourceContent& source = origin_.content();
    if (!source.message()) return false;
    if (what == Awaited::kHashes && !source.has_draft()) return true;
    const SharedBytes& bytes = what == Awaited::kHashes           ? source.hashes()
                               : what == Awaited::kIndexedContent ? source.indexed_message()
                               : what == Awaited::kSample         ? origin_.samples().message(status.sample)
                                                                  : source.message();
    if (!bytes) return false;
    broadcasts_.send_message(host, bytes, content_.bytes);
    if (status.state == HostState::kConnected) status.enter(HostState::kChecking, now);
    return true;
}

bool HostAnswers::send_program(std::size_t host, const std::string& system, Awaited what,
                               std::optional<Failed>& failure) try {
    return installer_.send(what == Awaited::kArchive, system, host, connections_, broadcasts_);
} catch (const Error&) {
    // Without --install, the other hosts do not depend on the search for an installed copy.
    if (what == Awaited::kProgramId) failure = launches_.missing_program(host);
    if (!failure) throw;
    return true;
}

}  // namespace shoal::client::push
