#pragma once

#include <cstddef>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "client/push/origin/host_status.hpp"
#include "client/push/protocol/network_settings.hpp"

namespace shoal::client::push {

/// Decides which hosts of a push use TLS. This class does no I/O.
///
/// The origin's port accepts either TLS or plain connections. The first host to answer decides, so that
/// nobody waits for a slow login. Hosts that need the other kind wait for a second round, after all others
/// have finished. An old host therefore never takes TLS away from another one.
class TlsChoice {
  public:
    TlsChoice(const NetworkSettings& settings, bool origin_is_public);

    /// Takes what a host has said of itself. Returns the failure if it cannot take part.
    std::optional<Failed> add(std::size_t host, bool supports_tls, bool host_is_public);
    [[nodiscard]] bool waits(std::size_t host) const { return waiting_.contains(host); }
    /// Starts the second round and returns true, if only waiting hosts remain.
    bool start_second_round(const std::vector<HostStatus>& hosts);
    /// Of the current round.
    [[nodiscard]] bool uses_tls() const { return tls_.value_or(required_); }

    /// Names the hosts that should have used TLS, but are too old.
    [[nodiscard]] std::optional<std::string> warning(const std::vector<HostStatus>& hosts) const;

  private:
    const bool required_;
    const bool automatic_;
    const bool obfuscated_;
    const bool wanted_by_all_;
    std::optional<bool> tls_;
    std::set<std::size_t> waiting_;
    std::set<std::size_t> too_old_;
    bool wanted_by_any_ = false;
};

}  // namespace shoal::client::push
