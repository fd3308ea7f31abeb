#pragma once

#include <filesystem>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

/// Which names a manifest may hold. libtorrent (`sanitize_append_path_element`) quietly renames what fails
/// here, so that content would not be found where the manifest says it is.
namespace shoal::manifest {

/// Longer names are cut by libtorrent; most file systems end at 255 bytes.
inline constexpr std::size_t kMaxNameBytes = 239;

/// Why `name` cannot be one element of a path ("is empty", "is '..'", ...); nothing where it can.
std::optional<std::string> name_problem(std::string_view name);

/// The elements of a '/'-separated path.
std::vector<std::string_view> split_path(std::string_view path);

/// Byte order of the elements, the order of the v2 file tree: "a/b" is before "a.txt".
bool path_less(std::string_view left, std::string_view right);

/// Where the symbolic link at `path` leads, as a manifest names it: below the root, without needless dots.
/// One that leaves the root is ".", or begins with ".." or '/'.
std::string link_target(const std::filesystem::path& path, const std::filesystem::path& target);

/// Returns the shortest text for a link at `path` that points to `target`. Both are relative to the root.
std::string link_text(const std::filesystem::path& path, const std::filesystem::path& target);

/// Checks that a link at `path` with this text cannot resolve to anything above the root, provided that all
/// other links pass this check too. A ".." may only follow a real directory, because after another link it
/// would refer to the parent of that link's target.
bool link_stays_inside(std::string_view path, std::string_view text,
                       const std::function<bool(const std::string&)>& is_directory);

inline constexpr std::string_view kPushRecordPrefix = ".shoal-push-";

/// Recognises the names of the staging and snapshot directories that shoal creates beside content, and those
/// of a push's record and work directory.
bool is_working_directory(std::string_view name);

bool is_utf8(std::string_view text);

}  // namespace shoal::manifest
