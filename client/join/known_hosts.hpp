#pragma once

#include <string>

#include <nlohmann/json.hpp>

#include "client/push/launch/hosts.hpp"

namespace shoal::client::join {

/// How this user has logged in to the hosts that it has joined. The tracker knows only a host's own name,
/// which ssh may not know. The functions throw Error.
class KnownHosts {
  public:
    KnownHosts();

    /// @param listed  an entry of GET /api/v1/hosts
    [[nodiscard]] push::Host login_of(const nlohmann::json& listed) const;
    void remember(const std::string& id, const push::Host& login);
    void forget(const std::string& id) { logins_.erase(id); }
    void save() const;

  private:
    nlohmann::json logins_;  ///< by the host's id
};

}  // namespace shoal::client::join
