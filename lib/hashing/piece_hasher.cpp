#include "hashing/piece_hasher.hpp"

#include <algorithm>
#include <exception>
#include <functional>
#include <thread>

#include "common/posix/usable_cores.hpp"
#include "hashing/hash_job.hpp"
#include "hashing/hash_worker.hpp"
#include "hashing/holes.hpp"
#include "hashing/memory_share.hpp"

namespace shoal::hashing {
namespace {

void run_worker(HashJob& job) {
    try {
        HashWorker(job).run(job.content().size());
    } catch (...) {
        job.fail(std::current_exception());
    }
    job.thread_done();
}

/// The workers of wide lanes read many pieces at a time, a little of each, which no disk likes. This thread
/// has the kernel read the same bytes in order just before; it only wakes for content that is not in memory.
void read_ahead(HashJob& job) try {
    // How far it reads beyond what the workers have taken.
    const std::uint64_t window = std::min<std::uint64_t>(64u << 20, memory_share(2));
    constexpr std::uint64_t kStep = 4u << 20;  // short, so that the end of the job is not kept waiting
    ContentReader reader(job.content(), job.read_policy());
    HoleFinder holes(job.content());
    std::uint64_t position = 0;
    while (const auto taken = job.wait_until_taken(position - std::min(position, window))) {
        const std::uint64_t end = std::min(*taken + window, job.content().size());
        while (position < end && !job.stopping()) {
            const std::size_t piece = position / job.options().piece_size;
            const std::uint64_t bytes =
                std::min(kStep, job.piece_start(piece) + job.piece_bytes(piece) - position);
            reader.seek(position);
            if (!job.is_skipped(piece) && !holes.is_hole(position, bytes)) reader.prefetch(bytes);
            position += bytes;
        }
        if (end == job.content().size()) return;
    }
} catch (...) {
    job.fail(std::current_exception());
}

}  // namespace

unsigned default_threads() {
    return static_cast<unsigned>(usable_cores());
}

PieceHashes hash_pieces(const Content& content, const HashOptions& options, const HashProgress& progress) {
    const std::uint64_t wanted =
        options.threads != 0
            ? options.threads
            : std::min<std::uint64_t>(default_threads(), pieces_in_memory(options.piece_size));
    const std::uint64_t pieces = content.size() / options.piece_size + 1;
    const auto threads = static_cast<unsigned>(std::clamp<std::uint64_t>(wanted, 1, pieces));
    HashJob job(content, options, threads);
    constexpr std::uint64_t kNotWorthAThread = 8u << 20;
    if (threads == 1 && content.size() <= kNotWorthAThread) {
        run_worker(job);
    } else {
        std::vector<std::jthread> running;
        running.reserve(threads + 1);
        for (unsigned i = 0; i < threads; ++i) running.emplace_back(run_worker, std::ref(job));
        running.emplace_back(read_ahead, std::ref(job));
        job.watch(progress);
    }
    if (progress) progress(job.bytes_done.load());
    return job.finish();
}

}  // namespace shoal::hashing
