#include "hashing/chunks/cut_content.hpp"

#include <algorithm>
#include <atomic>
#include <chrono>
#include <cstring>
#include <future>
#include <map>
#include <memory>
#include <span>
#include <utility>

#include "common/base/error.hpp"
#include "hashing/chunks/chunk_ids.hpp"
#include "hashing/hash_worker.hpp"
#include "hashing/holes.hpp"
#include "hashing/memory_share.hpp"

namespace shoal::chunks {
namespace {

constexpr std::uint64_t kRead = 1u << 20;  // what stays in a processor's cache while it is cut
constexpr std::uint64_t kMinChunksForLanes = 16;

/// Returns what a thread takes at a time. All threads get the same number of sections, unless those would be
/// very small.
std::uint64_t section_size(std::uint64_t bytes, std::uint64_t threads, const ChunkSizes& sizes) {
    const auto largest = std::clamp<std::uint64_t>(hashing::memory_share(threads), sizes.most, 64U << 20);
    const std::uint64_t sections = (bytes / (threads * largest) + 1) * threads;
    return std::max(bytes / sections + 1, std::min(largest, 16 * sizes.most));
}

/// Where a chunk ends whatever the content is: both ends of each file that is long enough, and the end of
/// all.
std::vector<std::uint64_t> edges_of(const hashing::Content& content, const CutOptions& options) {
    std::vector<std::uint64_t> edges = options.edges;
    for (std::size_t i = 0; i < content.files().size(); ++i) {
        if (content.files()[i].size < options.sizes.average) continue;
        edges.push_back(content.offset(i));
        edges.push_back(content.offset(i + 1));
    }
    edges.push_back(content.size());
    std::sort(edges.begin(), edges.end());
    return edges;
}

class Cutter {
  public:
    Cutter(const hashing::Content& content, const std::vector<std::uint64_t>& edges,
           const CutOptions& options, hashing::ReadPolicy& policy)
        : content_(content),
          edges_(edges),
          options_(options),
          chunker_(options.sizes),
          policy_(policy),
          reader_(content, policy),
          holes_(content),
          buffer_(std::make_unique_for_overwrite<std::byte[]>(std::max(kRead, options.sizes.most))) {}

    /// Returns the chunks that begin between `begin` and `end`, if one is taken to begin at `from`.
    std::vector<Chunk> cut(std::uint64_t from, std::uint64_t begin, std::uint64_t end,
                           std::atomic<std::uint64_t>& done, const std::atomic<bool>& stop) {
        std::vector<Chunk> chunks;
        reader_.seek(from);
        held_begin_ = held_end_ = from;
        const std::uint64_t most = std::min(content_.size(), end + options_.sizes.most);
        // Hashing in lanes reads the chunks again, which does not pay for a few chunks or for small files.
        const std::uint64_t usual = (end - begin) / options_.sizes.average;
        const auto kernel =
            usual >= kMinChunksForLanes && content_.file_at(end - 1) - content_.file_at(begin) < usual
                ? hashing::sha512_kernel()
                : std::nullopt;
        std::vector<std::size_t> postponed;
        for (std::uint64_t at = from; at < end && !stop;) {
            const std::uint64_t edge = *std::upper_bound(edges_.begin(), edges_.end(), at);
            const std::uint64_t longest = std::min(options_.sizes.most, edge - at);
            if (holes_.is_hole(at, longest)) {
                const Chunk chunk = skip_hole(at, longest);
                at = chunk.end();
                if (chunk.offset < begin) continue;
                chunks.push_back(chunk);
                done += chunk.size;
                continue;
            }
            if (at + longest > held_end_) read(at, std::max(at + longest, std::min(at + kRead, most)));
            const std::span<const std::byte> data(buffer_.get() + (at - held_begin_), longest);
            const std::size_t size = chunker_.cut(data);
            const std::uint64_t offset = std::exchange(at, at + size);
            if (offset < begin) continue;
            Chunk& chunk = chunks.emplace_back(Chunk{offset, size, {}});
            const bool wanted = !options_.wants || options_.wants(size);
            if (wanted && kernel) postponed.push_back(chunks.size() - 1);
            if (wanted && !kernel) chunk.id = id_of(data.first(size));
            done += size;
        }
        if (kernel && !stop) set_ids(chunks, std::move(postponed), content_, policy_, *kernel);
        return chunks;
    }

  private:
    /// Returns the chunk that begins a hole of at least `longest` bytes, and moves the reader behind it.
    Chunk skip_hole(std::uint64_t offset, std::uint64_t longest) {
        const auto zeros = [&](std::uint64_t bytes) {
            std::memset(buffer_.get(), 0, bytes);
            return std::span<const std::byte>(buffer_.get(), bytes);
        };
        if (zero_chunk_size_ == 0) zero_chunk_size_ = chunker_.cut(zeros(options_.sizes.most));
        const std::uint64_t size = std::min(longest, zero_chunk_size_);
        const auto [known, is_new] = zero_ids_.try_emplace(size);
        if (is_new && (!options_.wants || options_.wants(size))) known->second = id_of(zeros(size));
        held_begin_ = held_end_ = offset + size;
        reader_.seek(held_end_);
        return {offset, size, known->second};
    }

    /// Holds the bytes from `begin` to `end` then, some of which it may hold already.
    void read(std::uint64_t begin, std::uint64_t end) {
        const std::uint64_t kept = held_end_ - begin;
        if (kept > 0) std::memmove(buffer_.get(), buffer_.get() + (begin - held_begin_), kept);
        reader_.read(buffer_.get() + kept, end - begin - kept);
        held_begin_ = begin;
        held_end_ = end;
    }

    const hashing::Content& content_;
    const std::vector<std::uint64_t>& edges_;
    const CutOptions& options_;
    Chunker chunker_;
    hashing::ReadPolicy& policy_;
    hashing::ContentReader reader_;
    hashing::HoleFinder holes_;
    std::uint64_t zero_chunk_size_ = 0;          ///< where the chunker cuts zeros; 0: not yet known
    std::map<std::uint64_t, ChunkId> zero_ids_;  ///< by size
    std::unique_ptr<std::byte[]> buffer_;
    std::uint64_t held_begin_ = 0;
    std::uint64_t held_end_ = 0;
};

/// Waits for the threads; what one of them throws ends the others.
void wait_for(std::vector<std::future<void>>& threads, const std::function<bool()>& go_on,
              std::atomic<bool>& stop) {
    using namespace std::chrono_literals;
    std::exception_ptr failure;
    bool abandoned = false;
    for (std::future<void>& thread : threads) {
        try {
            while (thread.wait_for(100ms) != std::future_status::ready)
                if (!stop && !go_on()) stop = abandoned = true;
            thread.get();
        } catch (...) {
            if (!failure) failure = std::current_exception();
            stop = true;
        }
    }
    if (failure) std::rethrow_exception(failure);
    if (abandoned) throw Error(ExitCode::kInterrupted, "the content", "interrupted");
}

}  // namespace

std::vector<Chunk> cut_content(const hashing::Content& content, const CutOptions& options,
                               const CutProgress& progress) {
    const std::vector<std::uint64_t> edges = edges_of(content, options);
    hashing::ReadPolicy policy;
    policy.on_unreadable = options.on_unreadable;
    // Each thread has a buffer for the longest chunk, and a section in the page cache.
    const std::size_t wanted = options.threads != 0
                                   ? options.threads
                                   : std::min<std::size_t>(hashing::default_threads(),
                                                           hashing::pieces_in_memory(2 * options.sizes.most));
    const std::uint64_t bytes = content.size() - options.begin;
    const std::uint64_t section_bytes = section_size(bytes, wanted, options.sizes);
    std::vector<std::vector<Chunk>> sections((bytes + section_bytes - 1) / section_bytes);
    std::vector<std::atomic<bool>> is_cut(sections.size());
    std::atomic<std::size_t> next{0};
    std::atomic<std::uint64_t> done{options.begin};
    std::atomic<bool> stop{false};
    std::vector<std::future<void>> threads;
    for (std::size_t i = 0; i < std::min(wanted, sections.size()); ++i) {
        threads.push_back(std::async(std::launch::async, [&] {
            Cutter cutter(content, edges, options, policy);
            for (std::size_t section = next++; section < sections.size() && !stop; section = next++) {
                const std::uint64_t begin = options.begin + section * section_bytes;
                const std::uint64_t end = std::min(begin + section_bytes, content.size());
                // After a few chunks, the cuts nearly always agree with those of the previous section.
                const std::uint64_t lead =
                    std::min({begin - options.begin, options.sizes.most, section_bytes / 16});
                sections[section] = cutter.cut(begin - lead, begin, end, done, stop);
                if (options.on_section && !stop) options.on_section(end);
                is_cut[section] = !stop;
            }
        }));
    }

    // Where they do not, the chunks of the previous section are continued until they do.
    std::vector<Chunk> all;
    Cutter cutter(content, edges, options, policy);
    std::uint64_t at = options.begin;
    const auto join_sections = [&] {
        for (; at < content.size(); at = all.back().end()) {
            const std::size_t section = (at - options.begin) / section_bytes;
            if (!is_cut[section]) return;
            const std::vector<Chunk>& cut = sections[section];
            const auto same = std::ranges::lower_bound(cut, at, {}, &Chunk::offset);
            const bool agrees = same != cut.end() && same->offset == at;
            all.push_back(agrees ? *same : cutter.cut(at, at, at + 1, done, stop).front());
            if (options.on_chunk) options.on_chunk(all.back());
        }
    };
    const auto go_on = [&] {
        join_sections();
        return !progress || progress(std::min<std::uint64_t>(done, content.size()));
    };
    wait_for(threads, go_on, stop);
    join_sections();
    return all;
}

std::pair<hashing::PieceHashes, std::vector<Chunk>> hash_and_cut(const hashing::Content& content,
                                                                 const hashing::HashOptions& hash,
                                                                 CutOptions cut,
                                                                 const CutProgress& progress) {
    std::vector<hashing::ContentFile> files = content.files();
    for (hashing::ContentFile& file : files)
        if (file.pad) file.size = 0;
    const hashing::Content plain(std::move(files));
    hashing::HashJob job(content, hash, 1);
    job.read_policy().drop_behind = false;  // another thread may not have cut those pages yet
    cut.threads = hash.threads;
    cut.on_section = [&](std::uint64_t end) {
        const std::size_t file = plain.file_at(end);
        hashing::HashWorker(job).run(content.offset(file) + end - plain.offset(file));
    };
    std::vector<Chunk> chunks = cut_content(plain, cut, progress);
    hashing::HashWorker(job).run(content.size());  // there is no section if all chunks were known
    if (progress) progress(plain.size());
    return {job.finish(), std::move(chunks)};
}

}  // namespace shoal::chunks
