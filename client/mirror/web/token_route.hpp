#pragma once

#include <string_view>

#include "client/mirror/web/exchange.hpp"
#include "client/mirror/web/upstream_choice.hpp"

/// The mirror is the token service of its clients. podman chooses its scheme before it names any repository,
/// and a client that used the upstream's service could not pull while that is down. Issuing a token contacts
/// no upstream, so the credentials are checked only when a repository is requested.
namespace shoal::mirror {

inline constexpr std::string_view kTokenPath = "/v2/token";

/// Adds the challenge that leads to kTokenPath to the response.
/// @param repository  as the client names it; may be empty
void challenge(Exchange& client, std::string_view repository);
/// Answers a GET or an OAuth 2 POST of kTokenPath. Throws HttpError.
void issue_token(Exchange& client, const UpstreamChoice& choice);
/// Selects the upstream of a request, and removes its name from `repository`. Throws HttpError.
ChosenUpstream take_registry(const Exchange& client, const UpstreamChoice& choice,
                             std::string_view& repository);

}  // namespace shoal::mirror
