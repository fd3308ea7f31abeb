#include "client/content/rewritten_files.hpp"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <numbers>
#include <system_error>
#include <utility>

#include "client/content/existing_content.hpp"

namespace shoal::client {
namespace {

/// The pieces that an existing file could have, and that hold no byte of another file.
struct InnerPieces {
    const manifest::FileEntry* file = nullptr;
    std::size_t first = 0;
    std::size_t count = 0;
};

std::vector<InnerPieces> inner_pieces(const manifest::Manifest& manifest, const std::filesystem::path& root,
                                      const std::vector<bool>& skipped) {
    std::vector<InnerPieces> files;
    const std::uint64_t piece_size = manifest.piece_size;
    std::uint64_t end = 0;
    for (const manifest::FileEntry& file : manifest.files) {
        const std::uint64_t begin = std::exchange(end, end + file.size);
        const std::size_t first = (begin + piece_size - 1) / piece_size;
        if (file.pad || file.size < 2 * piece_size || (!skipped.empty() && skipped[first])) continue;
        std::error_code missing;
        const std::uint64_t size = std::filesystem::file_size(file_path(manifest, file, root), missing);
        const std::size_t last = missing ? 0 : (begin + std::min(size, file.size)) / piece_size;
        if (last >= first + 2) files.push_back({&file, first, last - first});
    }
    return files;
}

/// Returns one piece from each of `count` equal parts of a file. Its position in the part varies, so that
/// changes at regular distances cannot hide the other pieces.
std::vector<std::size_t> sample_of(const InnerPieces& file, std::size_t count) {
    std::vector<std::size_t> pieces;
    for (std::size_t part = 0; part < count; ++part) {
        const std::size_t begin = part * file.count / count;
        const std::size_t size = (part + 1) * file.count / count - begin;
        const double turn = static_cast<double>(part + 1) * std::numbers::phi * static_cast<double>(size);
        pieces.push_back(file.first + begin + static_cast<std::size_t>(turn) % size);
    }
    return pieces;
}

}  // namespace

RewrittenFiles find_rewritten_files(const std::string& manifest_bytes, const manifest::Manifest& manifest,
                                    const std::filesystem::path& root, const std::vector<bool>& skipped,
                                    const manifest::CreateProgressFunction& progress) {
    constexpr std::size_t kMinSamples = 8;
    constexpr std::size_t kPiecesPerSample = 64;
    RewrittenFiles rewritten{{}, std::vector<bool>(manifest.piece_count, false)};
    if (!manifest.info_hash_v2.empty()) return rewritten;
    std::vector<InnerPieces> files = inner_pieces(manifest, root, skipped);
    // A single piece clears most files that have changed little.
    for (const bool single : {true, false}) {
        if (files.empty()) break;
        const auto sample = [&](const InnerPieces& file) {
            const std::size_t many =
                std::max(std::min(kMinSamples, file.count), file.count / kPiecesPerSample);
            return sample_of(file, single ? 1 : many);
        };
        std::vector<bool> others(manifest.piece_count, true);
        for (const InnerPieces& file : files)
            for (const std::size_t piece : sample(file)) others[piece] = false;
        const std::vector<bool> matching =
            matching_pieces(manifest_bytes, manifest, root, std::move(others), progress);
        std::erase_if(files, [&](const InnerPieces& file) {
            return std::ranges::any_of(sample(file), [&](std::size_t piece) { return matching[piece]; });
        });
    }
    for (const InnerPieces& file : files) {
        rewritten.paths.insert(file.file->path);
        std::fill_n(rewritten.pieces.begin() + static_cast<std::ptrdiff_t>(file.first), file.count, true);
    }
    return rewritten;
}

}  // namespace shoal::client
