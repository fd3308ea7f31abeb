#pragma once

#include <cstddef>
#include <optional>

#include "client/push/origin/host_status.hpp"
#include "client/push/origin/launches.hpp"
#include "client/push/peers/zone_names.hpp"
#include "client/push/relay/installer.hpp"
#include "client/push/source/origin.hpp"

namespace shoal::client::push {

/// Sends each host what it waits for, as soon as that is ready: the setup, the manifest, or shoal itself.
class HostAnswers {
  public:
    /// The arguments outlive this object. Throws Error for a bad archive.
    HostAnswers(const PushOptions& options, const ContentFacts& content, Origin& origin,
                const HostConnections& connections, Broadcasts& broadcasts, const Launches& launches,
                const WakeEvent& wake);

    /// The host then waits for the manifest.
    void send_setup(std::size_t host, HostStatus& status);
    /// Each returns the failure if the host cannot be served.
    std::optional<Failed> offer_program(std::size_t host, HostStatus& status, const std::string& system,
                                        Clock::time_point now);
    std::optional<Failed> send_awaited(std::size_t host, HostStatus& status, Clock::time_point now);

  private:
    // These return whether the host no longer waits for that, and set `failure` if it cannot be served.
    bool send_content(std::size_t host, HostStatus& status, Awaited what, Clock::time_point now);
    bool send_program(std::size_t host, const std::string& system, Awaited what,
                      std::optional<Failed>& failure);

    const PushOptions& options_;
    const ContentFacts& content_;
    Origin& origin_;
    const HostConnections& connections_;
    Broadcasts& broadcasts_;
    const Launches& launches_;
    Installer installer_;
    ZoneNames zone_names_{origin_.zone()};
};

}  // namespace shoal::client::push
