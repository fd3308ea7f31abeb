#pragma once

#include <map>
#include <string>

#include "client/mirror/cache/mirror_options.hpp"
#include "client/mirror/web/upstream_client.hpp"

namespace shoal::mirror {

/// Parses the parameters of a Bearer challenge (RFC 6750, 3). Returns none for another scheme.
std::map<std::string, std::string> parse_bearer_challenge(std::string_view header);

/// Authentication for the clients that name the upstream in the repository, such as podman. They choose their
/// scheme before they name any repository, and they ask for tokens with the upstream's name in the scope. The
/// mirror is therefore their token service, and passes each request on.
class RegistryTokens {
  public:
    static constexpr std::string_view kPath = "/v2/token";

    RegistryTokens(Exchange& client, UpstreamClient& http) : client_(client), http_(http) {}

    /// Adds the challenge that leads to kPath to the response.
    /// @param repository  as the client names it; may be empty
    void challenge(std::string_view repository);
    /// Answers a request for kPath.
    void issue(const std::vector<Upstream>& upstreams);
    /// Returns the Authorization header for the upstream, which may be empty.
    [[nodiscard]] std::string upstream_authorization() const;
    /// Checks whether anyone can read `url`, with an anonymous token if the registry requires one.
    bool is_public(const Upstream& upstream, std::string_view repository, const std::string& url);

  private:
    /// Asks the service that `refusal` names for a token to pull. Returns nothing if it names none.
    std::optional<fetch::HttpAnswer> request_token(const Upstream& upstream, const fetch::HttpHead& refusal,
                                                   std::string_view repository,
                                                   const std::string& authorization);

    Exchange& client_;
    UpstreamClient& http_;
};

}  // namespace shoal::mirror
