#include "client/mirror/cache/range_check.hpp"

#include <unistd.h>

#include <algorithm>
#include <array>
#include <bit>
#include <cstring>
#include <utility>

#include "common/base/digest.hpp"

namespace shoal::mirror {
namespace {

constexpr std::uint64_t kBlock = 32 << 10;  // every size of a piece is a multiple

/// Finds accidental damage at the speed of a copy: its lanes multiply in parallel.
std::uint32_t hash_of(std::string_view block) {
    const auto mix = [](std::uint64_t state, std::uint64_t word) {
        return std::rotl((state ^ word) * 0x9E3779B97F4A7C15, 29);
    };
    std::array<std::uint64_t, 8> lanes{};
    for (; block.size() >= sizeof lanes; block.remove_prefix(sizeof lanes)) {
#pragma GCC unroll 8
        for (std::size_t lane = 0; lane < lanes.size(); ++lane) {
            std::uint64_t word = 0;
            std::memcpy(&word, block.data() + lane * sizeof word, sizeof word);
            lanes[lane] = mix(lanes[lane], word);
        }
    }
    const std::uint64_t all = std::ranges::fold_left(lanes, std::hash<std::string_view>()(block), mix);
    return static_cast<std::uint32_t>(all ^ (all >> 32));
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
    Hashes hashes;
    for (std::size_t at = 0; at < bytes.size(); at += kBlock)
        hashes.push_back(hash_of(bytes.substr(at, kBlock)));
    lock.lock();
    return &block_hashes_.try_emplace(piece, std::move(hashes)).first->second;
}

std::string_view RangeCheck::read(int file, std::uint64_t begin, std::uint64_t end, std::string& buffer) {
    const auto piece = static_cast<std::uint32_t>(begin / piece_size_);
    end = std::min(end, (piece + 1) * piece_size_);
    const Hashes* const hashes = hashes_of(file, piece, buffer);
    const std::uint64_t from = begin - begin % kBlock;
    const std::uint64_t to = std::min((end + kBlock - 1) / kBlock * kBlock, id_.size);
    const std::string_view bytes =
        hashes != nullptr ? read_range(file, from, to, buffer) : std::string_view();
    bool is_intact = !bytes.empty();
    for (std::size_t at = 0; is_intact && at < bytes.size(); at += kBlock)
        is_intact = hash_of(bytes.substr(at, kBlock)) == hashes->at((from % piece_size_ + at) / kBlock);
    if (is_intact) return bytes.substr(begin - from, end - begin);
    found_damage_ = true;
    return {};
}

}  // namespace shoal::mirror
