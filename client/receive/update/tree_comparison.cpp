#include "client/receive/update/tree_comparison.hpp"

#include <algorithm>
#include <fstream>
#include <system_error>

#include "client/content/hard_links.hpp"
#include "client/receive/update/directories.hpp"

namespace shoal::client {

namespace fs = std::filesystem;

bool have_equal_bytes(const fs::path& one, const fs::path& other,
                      const manifest::CreateProgressFunction& progress) {
    std::error_code error;
    const std::uint64_t size = fs::file_size(one, error);
    if (error || size != fs::file_size(other, error)) return false;
    if (fs::equivalent(one, other, error)) return true;
    std::ifstream first(one, std::ios::binary);
    std::ifstream second(other, std::ios::binary);
    constexpr std::uint64_t kBlockBytes = 256 << 10;
    std::string expected;
    std::string found;
    for (std::uint64_t done = 0; done < size; done += expected.size()) {
        if (progress && !progress({done, size}))
            throw Error(ExitCode::kInterrupted, one.string(), "interrupted");
        expected.resize(std::min(kBlockBytes, size - done));
        found.resize(expected.size());
        if (!first.read(expected.data(), std::ssize(expected)) ||
            !second.read(found.data(), std::ssize(found)) || expected != found)
            return false;
    }
    return true;
}

UnchangedFiles find_unchanged_files(const manifest::Manifest& manifest, const fs::path& staged,
                                    const fs::path& live, const manifest::CreateProgressFunction& progress) {
    UnchangedFiles unchanged;
    std::uint64_t done = 0;
    const auto report = [&](const manifest::CreateProgress& file) {
        return !progress || progress({done + file.bytes_done, manifest.total_size});
    };
    for (const manifest::FileEntry& file : manifest.files) {
        if (file.pad || file.size == 0) continue;
        const std::string existing = text_below(live, file.path);
        const auto stamp = content_stamp(existing);
        if (stamp && stamp->size == file.size &&
            have_equal_bytes(existing, text_below(staged, file.path), report))
            unchanged.emplace(file.path, *stamp);
        done += file.size;
    }
    return unchanged;
}

}  // namespace shoal::client
