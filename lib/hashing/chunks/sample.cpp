#include "hashing/chunks/sample.hpp"

#include <algorithm>
#include <atomic>
#include <cstring>
#include <memory>
#include <unordered_map>

#include "common/base/error.hpp"
#include "common/posix/parallel_for.hpp"
#include "hashing/chunks/chunk_index.hpp"
#include "hashing/piece_hasher.hpp"

namespace shoal::chunks {
namespace {

// These are part of the push protocol, because both ends must cut the same chunks.
constexpr std::uint64_t kChunksPerWindow = 512;
constexpr std::uint64_t kMinWindow = 128U << 10;
constexpr std::uint64_t kMaxWindow = 4U << 20;
using Fingerprint = std::uint32_t;

ChunkSizes sizes_in_window(std::uint64_t window_bytes) {
    // With a small minimum, chunks agree almost at once, wherever the cutting began.
    constexpr std::uint64_t kMinChunk = 64;
    const std::uint64_t average = window_bytes / kChunksPerWindow;
    return {kMinChunk, average, 4 * average};
}

Fingerprint fingerprint_at(const void* bytes) {
    Fingerprint fingerprint = 0;
    std::memcpy(&fingerprint, bytes, sizeof fingerprint);
    return fingerprint;
}

/// The reads may wait for a disk, so a small machine needs several threads too.
std::size_t sampling_threads() {
    return std::clamp(hashing::default_threads(), 8U, 16U);
}

void for_each_whole_chunk(std::span<const std::byte> bytes, const ChunkSizes& sizes,
                          const std::function<void(std::span<const std::byte>)>& visit) {
    const Chunker chunker(sizes);
    for (std::size_t size = chunker.cut(bytes); size < bytes.size(); size = chunker.cut(bytes)) {
        visit(bytes.first(size));
        bytes = bytes.subspan(size);
    }
}

/// Returns the parts of the ranges that `wanted` covers if they are put end to end.
std::vector<ByteRange> parts_of(std::span<const ByteRange> ranges, ByteRange wanted) {
    std::vector<ByteRange> parts;
    for (const ByteRange& range : ranges) {
        const std::uint64_t before = std::min(wanted.offset, range.size);
        const std::uint64_t size = std::min(wanted.size, range.size - before);
        if (size > 0) parts.push_back({range.offset + before, size});
        wanted = {wanted.offset - before, wanted.size - size};
    }
    return parts;
}

}  // namespace

Sample take_sample(const hashing::Content& content, std::span<const ByteRange> ranges,
                   const std::function<void(ByteRange)>& arrival) {
    constexpr std::uint64_t kWindows = 16;
    constexpr std::uint64_t kBytesPerSampledByte = 128;
    std::uint64_t total = 0;
    for (const ByteRange& range : ranges) total += range.size;
    const std::uint64_t window = std::clamp(total / kWindows / kBytesPerSampledByte, kMinWindow, kMaxWindow);
    const std::uint64_t count = std::clamp<std::uint64_t>(total / window, 1, kWindows);
    const std::uint64_t stride = arrival ? window : std::max(window, total / count);
    Sample sample{window, std::vector<std::string>(count)};
    hashing::ReadPolicy policy;
    policy.on_unreadable = hashing::OnUnreadable::kMark;
    parallel_for(count, sampling_threads(), [&](std::size_t index, std::size_t) {
        hashing::ContentReader reader(content, policy);
        std::vector<std::byte> bytes;
        bytes.reserve(window);
        for (const ByteRange& part : parts_of(ranges, {index * stride + (stride - window) / 2, window})) {
            if (arrival) arrival(part);
            bytes.resize(bytes.size() + part.size);
            reader.seek(part.offset);
            reader.read(&bytes[bytes.size() - part.size], part.size);
        }
        for_each_whole_chunk(bytes, sizes_in_window(window), [&](std::span<const std::byte> chunk) {
            const ChunkId id = id_of(chunk);
            sample.windows[index].append(id.begin(), id.begin() + sizeof(Fingerprint));
        });
    });
    return sample;
}

double share_found(const Sample& sample, const hashing::Content& older, const CutProgress& progress) {
    constexpr std::uint64_t kChunksPerProbe = 8;
    constexpr std::size_t kMinMatches = 2;  // a single one is too often a collision
    if (sample.windows.empty() || sample.window_bytes < kMinWindow || sample.window_bytes > kMaxWindow)
        return 0;
    const auto for_each_fingerprint = [](const std::string& window, const auto& visit) {
        for (std::size_t at = 0; at + sizeof(Fingerprint) <= window.size(); at += sizeof(Fingerprint))
            visit(fingerprint_at(&window[at]));
    };
    std::unordered_map<Fingerprint, std::atomic<bool>> found;
    for (const std::string& window : sample.windows)
        for_each_fingerprint(window, [&](Fingerprint one) { found.try_emplace(one, false); });

    const ChunkSizes sizes = sizes_in_window(sample.window_bytes);
    const std::uint64_t probe = kChunksPerProbe * sizes.average;
    probe_chunks(
        older, sizes, older.size() / (sample.window_bytes - probe) + 1, probe,
        [&](std::span<const std::byte> chunk) {
            if (const auto one = found.find(fingerprint_at(id_of(chunk).data())); one != found.end())
                one->second = true;
        },
        progress);

    const auto windows = std::ranges::count_if(sample.windows, [&](const std::string& window) {
        std::size_t matches = 0;
        for_each_fingerprint(window, [&](Fingerprint one) { matches += found.at(one) ? 1U : 0U; });
        return matches >= kMinMatches;
    });
    return static_cast<double>(windows) / static_cast<double>(sample.windows.size());
}

void probe_chunks(const hashing::Content& content, const ChunkSizes& sizes, std::uint64_t count,
                  std::uint64_t probe_bytes, const std::function<void(std::span<const std::byte>)>& visit,
                  const CutProgress& progress) {
    constexpr std::uint64_t kMaxMemory = 128U << 20;
    const std::uint64_t size = std::min(probe_bytes, content.size());
    if (size == 0) return;
    hashing::ReadPolicy policy;
    policy.on_unreadable = hashing::OnUnreadable::kMark;
    std::vector<std::unique_ptr<hashing::ContentReader>> readers(
        std::clamp<std::uint64_t>(kMaxMemory / size, 1, sampling_threads()));
    const double stride = static_cast<double>(content.size() - size) / static_cast<double>(count);
    parallel_for(count, readers.size(), [&](std::size_t index, std::size_t thread) {
        const auto offset = static_cast<std::uint64_t>((static_cast<double>(index) + 0.5) * stride);
        if (thread == 0 && progress && !progress(offset))
            throw Error(ExitCode::kInterrupted, "the older version", "interrupted");
        if (!readers[thread]) readers[thread] = std::make_unique<hashing::ContentReader>(content, policy);
        std::vector<std::byte> bytes(size);
        readers[thread]->seek(offset);
        readers[thread]->read(bytes.data(), bytes.size());
        for_each_whole_chunk(bytes, sizes, visit);
    });
}

}  // namespace shoal::chunks
