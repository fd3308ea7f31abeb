#pragma once

#include "manifest/content_walk.hpp"

/// What the sources that list a directory on a server share. `label` names the source in messages.
namespace shoal::sources {

manifest::WalkedFile listed_file(std::string path, std::uint64_t size, std::string version);

/// Returns why a relative path must not be created, or nothing if it is safe.
std::optional<std::string> path_problem(std::string_view path);

/// Filters and sorts a server's files. Throws Error if none is selected, because a push would then delete the
/// hosts' files, or if a selected name is unsafe or used twice.
manifest::Walk select_files(const std::string& label, std::vector<manifest::WalkedFile> files,
                            const manifest::WalkOptions& options);

/// Throws Error (kUsage) if the options select among files, for a source that is a single file.
void refuse_filters(const std::string& label, const manifest::WalkOptions& options);

Error invalid_listing(const std::string& label, const std::string& why);

}  // namespace shoal::sources
