#pragma once

#include <filesystem>
#include <memory>
#include <set>
#include <string>

#include "client/channels/publish/settled_files.hpp"
#include "client/send/content_snapshot.hpp"

namespace shoal::client {

/// Chooses the files that a snapshot copies, because a write through a hard link would invalidate the whole
/// release: the newest mutable files, up to 256 MiB and a twentieth of the free space.
std::set<std::string> files_to_copy(const std::filesystem::path& root, const SettledSelection& selection);

/// Takes a snapshot of exactly the selected versions. Throws Error: kMismatch if one changed, kFileSystem.
/// @param copied_before  `copied` of the record's snapshot
std::unique_ptr<ContentSnapshot> snapshot_selection(const std::filesystem::path& root,
                                                    const SettledSelection& selection,
                                                    const SourceRecord& record,
                                                    const std::set<std::string>& copied,
                                                    const std::set<std::string>& copied_before);

/// Throws Error (kMismatch) if a file of the snapshot was written to through its hard link.
void require_unwritten(const SettledSelection& selection, const ContentSnapshot& snapshot);

}  // namespace shoal::client
