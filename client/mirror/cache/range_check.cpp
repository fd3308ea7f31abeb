#include "client/mirror/cache/range_check.hpp"

#include <unistd.h>

#include <algorithm>

#include "common/base/digest.hpp"

namespace shoal::mirror {
namespace {

constexpr std::uint64_t kBlock = 64 << 10;

bool read_range(int file, std::uint64_t begin, std::uint64_t end, std::string& bytes) {
    bytes.resize(end - begin);
    return ::pread(file, bytes.data(), bytes.size(), static_cast<off_t>(begin)) == std::ssize(bytes);
}

std::uint32_t hash_of(std::string_view block) {
    return static_cast<std::uint32_t>(std::hash<std::string_view>()(block));
}

}  // namespace

bool read_intact_piece(int file, const BlobId& id, std::uint32_t piece, client::PieceChecksums& checksums,
                       std::string& bytes) {
    if (!read_range(file, id.offset_of(piece), id.offset_of(piece + 1), bytes)) return false;
    const auto sha1 = shoal::sha1(bytes);
    return checksums.accept(piece, std::string(sha1.begin(), sha1.end()));
}

bool RangeCheck::is_intact(int file, std::uint64_t begin, std::uint64_t end) {
    const auto piece = static_cast<std::uint32_t>(begin / id_.piece_size());
    Lock lock(mutex_);
    std::vector<std::uint32_t> hashes = block_hashes_[piece];
    lock.unlock();
    thread_local std::string bytes;
    if (hashes.empty()) {
        if (!read_intact_piece(file, id_, piece, *checksums_, bytes)) return false;
        for (std::size_t at = 0; at < bytes.size(); at += kBlock)
            hashes.push_back(hash_of(std::string_view(bytes).substr(at, kBlock)));
        lock.lock();
        block_hashes_[piece] = std::move(hashes);
        return true;
    }
    const std::uint64_t first = id_.offset_of(piece);
    for (std::uint64_t block = (begin - first) / kBlock; first + block * kBlock < end; ++block) {
        const std::uint64_t at = first + block * kBlock;
        if (!read_range(file, at, std::min(at + kBlock, id_.offset_of(piece + 1)), bytes) ||
            hash_of(bytes) != hashes[block])
            return false;
    }
    return true;
}

}  // namespace shoal::mirror
