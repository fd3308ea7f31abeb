#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <string_view>

#include "client/mirror/web/credentials.hpp"
#include "client/mirror/web/recent_values.hpp"
#include "common/fetch/http_request.hpp"
#include "sources/registry_token.hpp"

/// The token authentication of the distribution specification, without I/O.
namespace shoal::mirror {

/// Returns the request for a token to pull `repository`, or nothing if `refusal` names no token service.
/// Throws HttpError if that service has less protection than the registry.
std::optional<fetch::HttpRequest> token_request(const fetch::HttpHead& refusal, std::string_view repository,
                                                const Credentials& credentials);

/// The grants of upstreams, until shortly before they expire. For any thread.
class Grants {
  public:
    using Time = std::chrono::steady_clock::time_point;

    /// Contains no secret.
    static std::string key(std::string_view server, std::string_view repository,
                           const Credentials& credentials);
    [[nodiscard]] std::optional<std::string> find(const std::string& key, Time now) const {
        return headers_.find(key, now);
    }
    void add(const std::string& key, const sources::Grant& grant, Time now) {
        headers_.add(key, now, grant.authorization, now + std::chrono::milliseconds(grant.lifetime) * 9 / 10);
    }

  private:
    RecentValues<std::string> headers_{sources::Grant().lifetime};
};

}  // namespace shoal::mirror
