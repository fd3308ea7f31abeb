#pragma once

#include <string>
#include <string_view>

/// A swarm's stored name tells who registered it. A release's name contains a slash, which is invalid in a
/// name that an operator registers. Databases and trackers of every version preserve this distinction.
namespace shoal::tracker {

/// The name of a swarm whose release was unregistered. Its count of completions is not kept.
inline constexpr std::string_view kRetiredReleaseName = "/";

inline bool is_release_name(std::string_view stored) {
    return stored.contains('/');
}

inline std::string stored_release_name(const std::string& shown) {
    return is_release_name(shown) ? shown : "/" + shown;
}

inline std::string_view shown_swarm_name(std::string_view stored) {
    return stored.substr(stored.starts_with('/') ? 1 : 0);
}

}  // namespace shoal::tracker
