#include "client/send/seed.hpp"

#include <cerrno>

#include "client/content/existing_content.hpp"

namespace shoal::client {

namespace fs = std::filesystem;

ContentFacts facts_of(const manifest::Manifest& manifest) {
    return {manifest.name, manifest.info_hash(), manifest.total_size, manifest.piece_count,
            manifest.files.size()};
}

fs::path canonical_content(const fs::path& path) {
    if (!is_there(path)) throw file_error(path.string(), ENOENT);
    return fs::canonical(path);
}

Seed::Seed(std::string bytes, const manifest::Manifest& parsed, const fs::path& path,
           const manifest::Walk* walk)
    : manifest(std::move(bytes)),
      facts(facts_of(parsed)),
      content(canonical_content(path)),
      watch(walk != nullptr ? ContentWatch(*walk, content) : ContentWatch(parsed, content)) {}

}  // namespace shoal::client
