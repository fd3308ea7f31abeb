#pragma once

#include <string>

namespace shoal::sources {

/// The parts of hf://[datasets/]ORG/REPO[@REV][/PATH].
struct HubLocation {
    std::string type = "models";  ///< or "datasets"
    std::string owner;
    std::string repository;
    std::string revision = "main";
    std::string path;  ///< empty for the whole repository
};

/// A slash in REV is written as %2F, except in refs/pr/N and refs/convert/NAME. Throws Error (kUsage).
HubLocation parse_hub_url(const std::string& url);

/// Returns HF_ENDPOINT, or the public hub.
std::string hub_endpoint_of_environment();

/// Returns HF_TOKEN, the token that `hf auth login` has stored, or an empty string. Throws Error.
std::string hub_token_of_environment();

}  // namespace shoal::sources
