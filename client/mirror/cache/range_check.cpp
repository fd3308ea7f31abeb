#include "client/mirror/cache/range_check.hpp"

#include <unistd.h>

#include <algorithm>
#include <span>

#include "common/base/digest.hpp"

namespace shoal::mirror {
namespace {

constexpr std::uint64_t kBlock = 64 << 10;  // every size of a piece is a multiple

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

std::string_view RangeCheck::read(int file, std::uint64_t begin, std::uint64_t end) {
    const auto piece = static_cast<std::uint32_t>(begin / id_.piece_size());
    Lock lock(mutex_);
    const std::vector<std::uint32_t> known = block_hashes_[piece];
    lock.unlock();
    thread_local std::string bytes;
    const std::uint64_t from = known.empty() ? id_.offset_of(piece) : begin - begin % kBlock;
    const std::uint64_t to = std::min((end + kBlock - 1) / kBlock * kBlock, id_.size);
    if (known.empty() ? !read_intact_piece(file, id_, piece, *checksums_, bytes)
                      : !read_range(file, from, to, bytes))
        return {};
    std::vector<std::uint32_t> hashes;
    for (std::size_t at = 0; at < bytes.size(); at += kBlock)
        hashes.push_back(hash_of(std::string_view(bytes).substr(at, kBlock)));
    if (known.empty()) {
        lock.lock();
        block_hashes_[piece] = std::move(hashes);
    } else if (!std::ranges::equal(
                   hashes, std::span(known).subspan((from - id_.offset_of(piece)) / kBlock, hashes.size()))) {
        return {};
    }
    return std::string_view(bytes).substr(begin - from, end - begin);
}

}  // namespace shoal::mirror
