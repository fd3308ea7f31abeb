#include "client/mirror/cache/range_check.hpp"

#include <unistd.h>
#include <xxhash.h>

#include <algorithm>
#include <utility>

#include "common/base/digest.hpp"

namespace shoal::mirror {
namespace {

constexpr std::uint64_t kBlock = 32 << 10;  // every size of a piece is a multiple

/// Finds accidental damage, faster than a copy.
std::vector<std::uint32_t> hash_blocks(std::string_view bytes) {
    std::vector<std::uint32_t> hashes;
    for (std::size_t at = 0; at < bytes.size(); at += kBlock) {
        const std::string_view block = bytes.substr(at, kBlock);
        hashes.push_back(static_cast<std::uint32_t>(XXH3_64bits(block.data(), block.size())));
    }
    return hashes;
}

}  // namespace

std::string_view read_range(int file, std::uint64_t begin, std::uint64_t end, std::string& buffer) {
    const std::size_t size = end - begin;
    if (buffer.size() < size) buffer.resize(size);
    const ssize_t count = ::pread(file, buffer.data(), size, static_cast<off_t>(begin));
    return {buffer.data(), std::cmp_equal(count, size) ? size : 0};
}

std::string_view read_intact_piece(int file, const BlobId& id, std::uint32_t piece,
                                   client::PieceChecksums& checksums, std::string& buffer) {
    const std::string_view bytes = read_range(file, id.offset_of(piece), id.offset_of(piece + 1), buffer);
    if (bytes.empty()) return {};
    const auto sha1 = shoal::sha1(bytes);
    return checksums.accept(piece, std::string(sha1.begin(), sha1.end())) ? bytes : std::string_view();
}

const RangeCheck::Hashes* RangeCheck::hashes_of(int file, std::uint32_t piece, std::string& buffer) {
    Lock lock(mutex_);
    if (const auto known = block_hashes_.find(piece); known != block_hashes_.end()) return &known->second;
    lock.unlock();
    const std::string_view bytes = read_intact_piece(file, id_, piece, *checksums_, buffer);
    if (bytes.empty()) return nullptr;
    Hashes hashes = hash_blocks(bytes);
    lock.lock();
    return &block_hashes_.try_emplace(piece, std::move(hashes)).first->second;
}

std::string_view RangeCheck::read(int file, std::uint64_t begin, std::uint64_t end, std::string& buffer) {
    const std::uint64_t from = begin - begin % kBlock;
    const std::uint64_t to = std::min((end + kBlock - 1) / kBlock * kBlock, id_.size);
    Hashes expected;
    for (std::uint64_t at = from; at < to; at += kBlock) {
        const Hashes* const hashes = hashes_of(file, static_cast<std::uint32_t>(at / piece_size_), buffer);
        if (hashes != nullptr) expected.push_back(hashes->at(at % piece_size_ / kBlock));
    }
    const std::string_view bytes = read_range(file, from, to, buffer);
    if (!bytes.empty() && hash_blocks(bytes) == expected) return bytes.substr(begin - from, end - begin);
    found_damage_ = true;
    return {};
}

}  // namespace shoal::mirror
