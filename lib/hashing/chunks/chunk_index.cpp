#include "hashing/chunks/chunk_index.hpp"

#include <openssl/evp.h>

#include <algorithm>
#include <limits>
#include <set>

namespace shoal::chunks {
namespace {

// casync's caformat.h. All numbers are of 64 bits, the lowest byte first.
constexpr std::uint64_t kIndexType = 0x96824d9c7b129ff9;
constexpr std::uint64_t kTableType = 0xe75b9e112f17417d;
constexpr std::uint64_t kTailMarker = 0x4b4f050e5549ecd1;
constexpr std::uint64_t kShortSha512 = 0x2000000000000000;           // a flag: what the ids are
constexpr std::uint64_t kFlags = kShortSha512 | 0x9000000000000000;  // and what casync says of any file
constexpr std::uint64_t kOpenEnd = std::numeric_limits<std::uint64_t>::max();
constexpr std::size_t kNumber = 8;
constexpr std::size_t kHead = 6 * kNumber;
constexpr std::size_t kTableHead = 2 * kNumber;
constexpr std::size_t kItem = kNumber + sizeof(ChunkId);  // and as long is the table's tail

void put(std::string& out, std::uint64_t number) {
    for (std::size_t i = 0; i < kNumber; ++i) out += static_cast<char>(number >> (8 * i));
}

std::uint64_t number_at(std::string_view bytes, std::size_t at) {
    std::uint64_t number = 0;
    for (std::size_t i = 0; i < kNumber; ++i)
        number |= std::uint64_t{static_cast<std::uint8_t>(bytes[at + i])} << (8 * i);
    return number;
}

std::string head_of(std::uint64_t flags, const ChunkSizes& sizes) {
    std::string out;
    for (const std::uint64_t number : {std::uint64_t{kHead}, kIndexType, flags, sizes.least, sizes.average,
                                       sizes.most, kOpenEnd, kTableType})
        put(out, number);
    return out;
}

std::string tail_of(std::size_t chunks) {
    std::string out;
    for (const std::uint64_t number : {std::uint64_t{0}, std::uint64_t{0}, std::uint64_t{kHead},
                                       std::uint64_t{kTableHead + (chunks + 1) * kItem}, kTailMarker})
        put(out, number);
    return out;
}

}  // namespace

ChunkId id_of(std::span<const std::byte> bytes) {
    // OpenSSL would otherwise look the algorithm up in each call, which takes longer than hashing a path.
    static const EVP_MD* const algorithm = EVP_MD_fetch(nullptr, "SHA512-256", nullptr);
    ChunkId id{};
    EVP_Digest(bytes.data(), bytes.size(), id.data(), nullptr, algorithm, nullptr);
    return id;
}

std::string write_chunk_index(const ChunkIndex& index) {
    std::string out = head_of(kFlags, index.sizes);
    out.reserve(out.size() + (index.chunks.size() + 1) * kItem);
    for (const Chunk& chunk : index.chunks) {
        put(out, chunk.end());
        out.append(chunk.id.begin(), chunk.id.end());
    }
    return out + tail_of(index.chunks.size());
}

std::optional<ChunkIndex> read_chunk_index(std::string_view bytes) {
    constexpr std::size_t kBegin = kHead + kTableHead;
    if (bytes.size() < kBegin + kItem || (bytes.size() - kBegin) % kItem != 0) return std::nullopt;
    ChunkIndex index;
    index.sizes = {number_at(bytes, 3 * kNumber), number_at(bytes, 4 * kNumber),
                   number_at(bytes, 5 * kNumber)};
    const std::size_t count = (bytes.size() - kBegin) / kItem - 1;
    const std::uint64_t flags = number_at(bytes, 2 * kNumber);
    if ((flags & kShortSha512) == 0 || !Chunker::usable(index.sizes) ||
        !bytes.starts_with(head_of(flags, index.sizes)) || !bytes.ends_with(tail_of(count)))
        return std::nullopt;
    index.chunks.reserve(count);
    for (std::size_t i = 0; i < count; ++i) {
        const std::size_t at = kBegin + i * kItem;
        const std::uint64_t offset = index.size();
        const std::uint64_t end = number_at(bytes, at);
        if (end <= offset || end - offset > index.sizes.most) return std::nullopt;
        Chunk& chunk = index.chunks.emplace_back(Chunk{offset, end - offset, {}});
        std::transform(bytes.begin() + static_cast<std::ptrdiff_t>(at + kNumber),
                       bytes.begin() + static_cast<std::ptrdiff_t>(at + kItem), chunk.id.begin(),
                       [](char byte) { return static_cast<std::uint8_t>(byte); });
    }
    return index;
}

std::optional<std::uint64_t> new_bytes(const ChunkIndex& newer, const ChunkIndex& older) {
    if (newer.sizes != older.sizes) return std::nullopt;
    std::set<ChunkId> known;
    for (const Chunk& chunk : older.chunks) known.insert(chunk.id);
    if (known.contains({})) return std::nullopt;
    std::uint64_t bytes = 0;
    for (const Chunk& chunk : newer.chunks)
        if (!chunk.has_id() || known.insert(chunk.id).second) bytes += chunk.size;
    return bytes;
}

ChunkSizes sizes_for(std::uint64_t bytes) {
    constexpr std::uint64_t kMostChunks = (512u << 10) / kItem;
    constexpr std::uint64_t kMostAverage = 4u << 20;
    ChunkSizes sizes;
    while (sizes.average < kMostAverage && bytes / sizes.average > kMostChunks)
        sizes = {2 * sizes.least, 2 * sizes.average, 2 * sizes.most};
    return sizes;
}

}  // namespace shoal::chunks
