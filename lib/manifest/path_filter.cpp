#include "manifest/path_filter.hpp"

#include <fnmatch.h>

#include <algorithm>

#include "manifest/path_rules.hpp"

namespace shoal::manifest {
namespace {

bool any_matches(const std::vector<std::string>& patterns, std::string_view path, bool is_directory) {
    return std::any_of(patterns.begin(), patterns.end(),
                       [&](const std::string& pattern) { return glob_matches(pattern, path, is_directory); });
}

/// Only "**" matches a slash.
bool rsync_wildcards_match(std::string_view pattern, std::string_view text) {
    const auto part_matches = [](std::string_view part, std::string_view some) {
        return ::fnmatch(std::string(part).c_str(), std::string(some).c_str(), FNM_PATHNAME) == 0;
    };
    const std::size_t stars = pattern.find("**");
    if (stars == std::string_view::npos) return part_matches(pattern, text);
    const std::string_view rest =
        pattern.substr(std::min(pattern.find_first_not_of('*', stars), pattern.size()));
    std::size_t at = 0;
    while (at <= text.size() && !part_matches(pattern.substr(0, stars), text.substr(0, at))) ++at;
    for (; at <= text.size(); ++at)
        if (rsync_wildcards_match(rest, text.substr(at))) return true;
    return false;
}

/// @param pattern  without its leading slash
bool anchored_glob_matches(std::string_view pattern, std::string_view path, bool is_directory) {
    if (pattern.ends_with("/***")) pattern.remove_suffix(3);
    const bool only_directories = pattern.ends_with('/');
    if (only_directories) pattern.remove_suffix(1);
    for (auto end = path.find('/'); end != std::string_view::npos; end = path.find('/', end + 1))
        if (rsync_wildcards_match(pattern, path.substr(0, end))) return true;
    return (is_directory || !only_directories) && rsync_wildcards_match(pattern, path);
}

bool is_hidden(std::string_view path) {
    return path.substr(path.rfind('/') + 1).starts_with('.');
}

}  // namespace

bool glob_matches(std::string_view pattern, std::string_view path, bool is_directory) {
    if (pattern.starts_with('/')) return anchored_glob_matches(pattern.substr(1), path, is_directory);
    if (pattern.starts_with("**/") && anchored_glob_matches(pattern.substr(3), path, is_directory))
        return true;
    while (pattern.size() > 1 && pattern.ends_with('/')) pattern.remove_suffix(1);
    const std::string glob(pattern);
    const auto matches = [&](std::string_view text) {
        return ::fnmatch(glob.c_str(), std::string(text).c_str(), 0) == 0;
    };
    if (!glob.contains('/')) {
        const auto elements = split_path(path);
        return std::any_of(elements.begin(), elements.end(), matches);
    }
    for (auto end = path.find('/'); end != std::string_view::npos; end = path.find('/', end + 1)) {
        if (matches(path.substr(0, end))) return true;
    }
    return matches(path);
}

bool PathFilter::takes_file(std::string_view path) const {
    if (!hidden && is_hidden(path)) return false;
    if (any_matches(exclude, path, false)) return false;
    return include.empty() || any_matches(include, path, false);
}

bool PathFilter::reaches_file(std::string_view path) const {
    for (auto end = path.find('/'); end != std::string_view::npos; end = path.find('/', end + 1))
        if (!enters_folder(path.substr(0, end))) return false;
    return takes_file(path);
}

bool PathFilter::takes_directory(std::string_view path) const {
    return enters_folder(path) && (include.empty() || any_matches(include, path, true));
}

bool PathFilter::enters_folder(std::string_view path) const {
    return (hidden || !is_hidden(path)) && !any_matches(exclude, path, true);
}

}  // namespace shoal::manifest
