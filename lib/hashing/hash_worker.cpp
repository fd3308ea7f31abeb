#include "hashing/hash_worker.hpp"

#include <algorithm>
#include <cerrno>
#include <cstring>

#include "hashing/merkle.hpp"

namespace shoal::hashing {
namespace {

/// All lanes' buffers of one thread together: large enough to make system calls rare, small enough to stay in
/// a core's second-level cache between read and hash.
constexpr std::size_t kStepBytes = 256u << 10;
static_assert(kStepBytes >= kMaxLanes * kBlockBytes, "a step is at least one block of every lane");

}  // namespace

HashWorker::HashWorker(HashJob& job)
    : job_(job), holes_(job.content()), buffer_(make_aligned_buffer(kStepBytes)) {}

const LaneKernel& HashWorker::best_kernel(Algorithm algorithm, std::size_t messages) const {
    const HashOptions& options = job_.options();
    const KernelChoice* given = algorithm == Algorithm::kSha1 ? options.sha1_kernels : options.sha256_kernels;
    return (given ? *given : KernelChoice::measured(algorithm)).best(messages);
}

void HashWorker::run(std::uint64_t end) {
    while (const auto group = job_.take([this](std::size_t available) { return wanted(available); }, end)) {
        const std::size_t group_end = group->first + group->count;
        std::size_t unread = group->first;
        for (std::size_t piece = group->first; piece < group_end; ++piece) {
            if (!conclude_without_reading(piece)) continue;
            hash_run(unread, piece);
            unread = piece + 1;
        }
        hash_run(unread, group_end);
        if (job_.stopping()) return;
        if (const auto& on_hashed = job_.options().on_hashed)
            for (std::size_t piece = group->first; piece < group_end; ++piece)
                on_hashed(piece, job_.result().sha1[piece]);
    }
}

bool HashWorker::conclude_without_reading(std::size_t piece) {
    const std::uint64_t start = job_.piece_start(piece);
    const std::size_t bytes = job_.piece_bytes(piece);
    if (job_.options().on_unreadable == OnUnreadable::kMark && holes_.is_missing(start, bytes)) {
        job_.read_policy().errors[job_.content().file_at(start)] = ENOENT;
        job_.mark_unreadable(piece);
    } else if (!holes_.is_hole(start, bytes)) {
        return false;
    }
    ZeroDigests& digests = job_.zero_digests();
    if (job_.options().sha1) job_.result().sha1[piece] = digests.sha1(bytes);
    if (job_.options().sha256)
        job_.result().sha256[piece] = digests.root(job_.file_bytes(piece), job_.tree_width(piece));
    job_.bytes_done.fetch_add(bytes, std::memory_order_relaxed);
    return true;
}

void HashWorker::hash_run(std::size_t first, std::size_t end) {
    while (first < end) {
        // The best kernel for a part of a group may have fewer lanes than that part has pieces.
        const std::size_t count = std::min(end - first, wanted(end - first));
        hash_group({first, static_cast<unsigned>(count)});
        first += count;
    }
}

std::size_t HashWorker::wanted(std::size_t available) const {
    // v1 needs a piece for every lane. v2 finds its lanes in the blocks of one piece, where that has enough.
    if (job_.options().sha1)
        return std::min<std::size_t>(available, best_kernel(Algorithm::kSha1, available).lanes);
    const std::size_t blocks = job_.options().piece_size / kBlockBytes;
    return std::clamp<std::size_t>(2 * kMaxLanes / blocks, 1, kMaxLanes);
}

void HashWorker::prepare(const Group& group) {
    while (readers_.size() < group.count) {
        readers_.push_back(std::make_unique<ContentReader>(job_.content(), job_.read_policy()));
        leaves_.emplace_back();
    }
    data_bytes_.clear();
    for (unsigned i = 0; i < group.count; ++i) {
        const std::size_t piece = group.first + i;
        readers_[i]->seek(job_.piece_start(piece));
        data_bytes_.push_back(job_.options().sha256 ? job_.file_bytes(piece) : job_.piece_bytes(piece));
        leaves_[i].clear();
    }
}

bool HashWorker::hash_mapped(const Group& group) {
    // A small mapping costs more than the copy, and a large one delays progress reports and interruption.
    const std::size_t piece_bytes = job_.piece_bytes(group.first);
    const std::size_t bytes = piece_bytes * group.count;
    if (bytes < (4u << 20) || bytes > (128u << 20)) return false;
    LaneHasher hasher(best_kernel(Algorithm::kSha1, group.count));
    hasher.start(group.count);
    const bool done = readers_.front()->use_mapped(bytes, [&](const std::byte* data) {
        Pointers lanes{};
        for (unsigned i = 0; i < group.count; ++i) lanes[i] = data + i * piece_bytes;
        hasher.finish(std::span(lanes).first(group.count), piece_bytes,
                      job_.result().sha1[group.first].data());
    });
    if (done) job_.bytes_done.fetch_add(bytes, std::memory_order_relaxed);
    return done;
}

void HashWorker::hash_group(const Group& group) {
    prepare(group);
    if (!job_.options().sha256 && hash_mapped(group)) return;
    const std::size_t piece_bytes = job_.piece_bytes(group.first);
    const std::size_t step = kStepBytes / group.count / kBlockBytes * kBlockBytes;
    const bool sha1 = job_.options().sha1;
    // Padding counts in v1 and is not even zeros in v2.
    const std::size_t bytes = sha1 ? piece_bytes : *std::max_element(data_bytes_.begin(), data_bytes_.end());
    LaneHasher hasher(best_kernel(Algorithm::kSha1, group.count));
    hasher.start(group.count);
    Pointers lanes{};
    const auto data = std::span<const std::byte* const>(lanes).first(group.count);
    for (std::size_t done = 0; done < bytes; done += step) {
        if (job_.stopping()) return;
        const std::size_t part = std::min(step, bytes - done);
        read_step(group, step, done, part, lanes);
        if (sha1 && done + part < bytes) hasher.update(data, part);
        if (sha1 && done + part == bytes) hasher.finish(data, part, job_.result().sha1[group.first].data());
        if (job_.options().sha256) hash_blocks(group, lanes, done, part);
        job_.bytes_done.fetch_add(part * group.count, std::memory_order_relaxed);
    }
    job_.bytes_done.fetch_add((piece_bytes - bytes) * group.count, std::memory_order_relaxed);
    if (job_.options().sha256) make_piece_roots(group);
}

void HashWorker::read_step(const Group& group, std::size_t step, std::size_t done, std::size_t part,
                           Pointers& lanes) {
    for (unsigned i = 0; i < group.count; ++i) {
        const std::size_t here = done < data_bytes_[i] ? std::min(part, data_bytes_[i] - done) : 0;
        if (here == 0) {
            lanes[i] = zeros();
            continue;
        }
        std::byte* const out = buffer_.get() + i * step;
        if (!readers_[i]->read(out, here)) job_.mark_unreadable(group.first + i);
        if (here < part) std::memset(out + here, 0, part - here);
        lanes[i] = out;
    }
}

const std::byte* HashWorker::zeros() {
    if (!zeros_) zeros_ = std::make_unique<std::byte[]>(kStepBytes);
    return zeros_.get();
}

void HashWorker::hash_blocks(const Group& group, const Pointers& lanes, std::size_t done, std::size_t part) {
    messages_.clear();
    for (unsigned i = 0; i < group.count; ++i) {
        const std::size_t end = std::min(data_bytes_[i], done + part);
        for (std::size_t at = done; at < end; at += kBlockBytes) {
            messages_.push_back({lanes[i] + (at - done), std::min(kBlockBytes, end - at)});
        }
    }
    if (messages_.empty()) return;
    digests_.resize(messages_.size());
    hash_messages(best_kernel(Algorithm::kSha256, messages_.size()), messages_, digests_.front().data());
    auto next = digests_.begin();
    for (unsigned i = 0; i < group.count; ++i) {
        const std::size_t end = std::min(data_bytes_[i], done + part);
        for (std::size_t at = done; at < end; at += kBlockBytes) leaves_[i].push_back(*next++);
    }
}

void HashWorker::make_piece_roots(const Group& group) {
    for (unsigned i = 0; i < group.count; ++i) {
        const std::size_t piece = group.first + i;
        job_.result().sha256[piece] =
            merkle_root(best_kernel(Algorithm::kSha256, kMaxLanes), leaves_[i], job_.tree_width(piece), {});
    }
}

}  // namespace shoal::hashing
