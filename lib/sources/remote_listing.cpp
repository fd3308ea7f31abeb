#include "sources/remote_listing.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "common/text/printable.hpp"
#include "manifest/parse_files.hpp"
#include "manifest/path_rules.hpp"

namespace shoal::sources {
namespace {

/// @param files  sorted, so that a directory's first file directly follows a file with its name
void require_storable(const std::string& label, const std::vector<manifest::WalkedFile>& files) {
    std::string previous;
    for (const manifest::WalkedFile& file : files) {
        auto problem = path_problem(file.path);
        if (!problem && file.path.starts_with(previous + "/")) problem = "its directory is also a file";
        if (!problem && file.size > manifest::kMaxFileBytes) problem = "it is too large";
        if (problem)
            throw Error(ExitCode::kFailed, label,
                        fmt::format("'{}' cannot be stored safely: {}", file.path, *problem),
                        "leave it out with --exclude");
        if (file.path == previous) throw invalid_listing(label, file.path + " is listed twice");
        previous = file.path;
    }
}

}  // namespace

manifest::WalkedFile listed_file(std::string path, std::uint64_t size, std::string version) {
    manifest::WalkedFile file;
    file.path = std::move(path);
    file.size = size;
    file.version = std::move(version);
    return file;
}

std::optional<std::string> path_problem(std::string_view path) {
    for (const std::string_view name : manifest::split_path(path)) {
        if (const auto problem = manifest::name_problem(name)) return "a name in it " + *problem;
        if (manifest::is_working_directory(name)) return "a name in it is reserved for shoal's own files";
    }
    return std::nullopt;
}

manifest::Walk select_files(const std::string& label, std::vector<manifest::WalkedFile> files,
                            const manifest::WalkOptions& options) {
    if (options.only)
        throw Error(ExitCode::kUsage, "--from-list", "needs a local directory",
                    "select files with --include and --exclude");
    if (files.empty()) throw Error(ExitCode::kFailed, label, "contains no files", "check the URL");
    manifest::Walk walk;
    for (const auto* patterns : {&options.filter.include, &options.filter.exclude}) {
        for (const std::string& pattern : *patterns) {
            const auto matches = [&](const auto& file) { return manifest::glob_matches(pattern, file.path); };
            if (options.warn_unmatched && std::ranges::none_of(files, matches))
                walk.warnings.push_back(
                    fmt::format("the pattern '{}' matches nothing in the source", printable(pattern)));
        }
    }
    std::erase_if(files, [&](const auto& file) { return !options.filter.reaches_file(file.path); });
    if (files.empty())
        throw Error(ExitCode::kUsage, label, "none of its files is selected",
                    "check --include and --exclude");
    std::ranges::sort(files, manifest::path_less, &manifest::WalkedFile::path);
    require_storable(label, files);
    walk.files = std::move(files);
    return walk;
}

void refuse_filters(const std::string& label, const manifest::WalkOptions& options) {
    if (options.only || !options.filter.include.empty() || !options.filter.exclude.empty())
        throw Error(ExitCode::kUsage, label, "file filters need a directory, but this is a single file",
                    "remove --include, --exclude and --from-list");
}

Error invalid_listing(const std::string& label, const std::string& why) {
    return {ExitCode::kFailed, label, "the server's listing is incomplete or invalid: " + why,
            "check the endpoint, or try again later"};
}

}  // namespace shoal::sources
