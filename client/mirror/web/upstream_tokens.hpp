#pragma once

#include <chrono>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "client/mirror/web/credentials.hpp"
#include "common/base/mutex.hpp"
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
    std::optional<std::string> find(const std::string& key, Time now) const;
    void add(const std::string& key, const sources::Grant& grant, Time now);

  private:
    mutable Mutex mutex_;
    std::map<std::string, std::pair<std::string, Time>> grants_ SHOAL_GUARDED_BY(mutex_);
};

}  // namespace shoal::mirror
