#pragma once

#include <functional>
#include <optional>
#include <string>

#include "common/fetch/http_request.hpp"

namespace shoal::sources {

/// The parts of hf://[datasets/|spaces/|kernels/]ORG/REPO[@REV][/PATH].
struct HubLocation {
    std::string type = "models";  ///< or "datasets", "spaces" or "kernels"
    std::string owner;
    std::string repository;
    std::string revision = "main";
    std::string path;  ///< empty for the whole repository
};

/// A slash in REV is written as %2F, except in refs/pr/N and refs/convert/NAME. Throws Error (kUsage).
HubLocation parse_hub_url(const std::string& url);

/// Whether requests for the URL go to this hub.
bool is_at_hub(const std::string& url, const std::string& endpoint);

/// Returns the hf:// form of the page of a repository, commit, directory or file, on this hub or on the
/// public one. A download link is no page.
std::optional<std::string> hub_url_of_page(const std::string& url, const std::string& endpoint);

/// Adds the token to a request; null for an empty one. libcurl drops the header when a redirect changes the
/// scheme, host or port.
fetch::Authorize hub_authorization(const std::string& token);

/// Returns HF_ENDPOINT, or the public hub.
std::string hub_endpoint_of_environment();

/// Returns HF_TOKEN, the token that `hf auth login` has stored, or an empty string. Throws Error.
std::string hub_token_of_environment();

}  // namespace shoal::sources
