#pragma once

#include <filesystem>
#include <memory>
#include <string>

#include "client/content/content_facts.hpp"
#include "client/content/content_watch.hpp"
#include "client/send/content_snapshot.hpp"
#include "client/send/read_ahead.hpp"

namespace shoal::client {

ContentFacts facts_of(const manifest::Manifest& manifest);

/// Throws Error (kFileSystem) if nothing is there.
std::filesystem::path canonical_content(const std::filesystem::path& path);

/// Content that matches its manifest when this is constructed. Later changes are noticed.
struct Seed {
    /// @param walk  unless it is null, the changes since this walk are noticed too
    Seed(std::string bytes, const manifest::Manifest& parsed, const std::filesystem::path& path,
         const manifest::Walk* walk = nullptr);

    std::string manifest;  ///< bytes of the .torrent
    ContentFacts facts;
    std::filesystem::path content;  ///< the file or directory itself, whatever its name
    ContentWatch watch;
    std::shared_ptr<ContentSnapshot> snapshot;  ///< that holds the content; may be null
    std::shared_ptr<ReadAhead> reader;          ///< null unless the manifest is a draft
    /// Of a draft: the cached piece hashes, with placeholders for the others. Empty: none is cached.
    std::string known_hashes;
};

}  // namespace shoal::client
