#include "client/session/disk/hash_job.hpp"

#include <algorithm>
#include <array>
#include <bit>
#include <cstring>
#include <vector>

#include "client/session/disk/storage.hpp"
#include "client/swarm/piece_checksums.hpp"
#include "hashing/aligned_buffer.hpp"
#include "hashing/kernel_choice.hpp"
#include "hashing/lane_hasher.hpp"
#include "manifest/draft.hpp"

namespace shoal::client::disk {
namespace {

using hashing::Algorithm;
using hashing::kBlockBytes;
using hashing::KernelChoice;
using hashing::kMaxLanes;

/// All pieces' buffers together: stays in a core's second-level cache between the read and the hash.
constexpr std::size_t kStepBytes = kMaxLanes * kBlockBytes;
static_assert(kStepBytes <= kSegment, "a step must lie within one segment");
static_assert(sizeof(lt::sha256_hash) == 32 && sizeof(lt::sha1_hash) == 20);

class Batch {
  public:
    explicit Batch(std::span<HashJob> jobs)
        : jobs_(jobs),
          step_(std::bit_floor(kStepBytes / jobs.size())),
          v1_bytes_(jobs.front().v1_bytes),
          hasher_(KernelChoice::measured(Algorithm::kSha1).best(jobs.size())) {}

    void run() {
        std::int64_t bytes = v1_bytes_;
        for (const HashJob& job : jobs_) {
            bytes = std::max(bytes, job.v2_bytes);
            if (job.in_order) job.storage->will_read(job.offset, std::max(job.v1_bytes, job.v2_bytes));
        }
        if (v1_bytes_ != 0) hasher_.start(static_cast<unsigned>(jobs_.size()));
        for (std::int64_t done = 0; done < bytes; done += static_cast<std::int64_t>(step_)) {
            const auto part = std::min(static_cast<std::int64_t>(step_), bytes - done);
            for (std::size_t i = 0; i < jobs_.size(); ++i) read(i, done, part);
            hash_pieces(done, part);
            hash_blocks(done, part);
        }
    }

  private:
    void read(std::size_t index, std::int64_t done, std::int64_t part) {
        HashJob& job = jobs_[index];
        const auto in_piece = static_cast<std::size_t>(done / kSegment);
        if (in_piece < job.segments.size() && job.segments[in_piece]) {
            lanes_[index] = reinterpret_cast<std::byte*>(job.segments[in_piece]->data(job.offset + done));
            return;
        }
        if (!buffer_) buffer_ = hashing::make_aligned_buffer(kStepBytes);
        lanes_[index] = buffer_.get() + index * step_;
        const std::int64_t here = std::min(part, std::max(job.v1_bytes, job.v2_bytes) - done);
        if (here <= 0 || job.error) return;
        job.storage->read(job.offset + done,
                          {reinterpret_cast<char*>(lanes_[index]), static_cast<std::size_t>(here)},
                          Storage::Wait::kYes, job.error);
    }

    void hash_pieces(std::int64_t done, std::int64_t part) {
        if (done >= v1_bytes_) return;
        const std::span<const std::byte* const> data(lanes_.data(), jobs_.size());
        const auto bytes = static_cast<std::size_t>(std::min(part, v1_bytes_ - done));
        if (done + static_cast<std::int64_t>(bytes) < v1_bytes_) return hasher_.update(data, bytes);
        std::array<hashing::Sha1Digest, kMaxLanes> digests{};
        hasher_.finish(data, bytes, digests.front().data());
        for (std::size_t i = 0; i < jobs_.size(); ++i) {
            std::memcpy(jobs_[i].digest.data(), digests[i].data(), digests[i].size());
        }
    }

    void hash_blocks(std::int64_t done, std::int64_t part) {
        messages_.clear();
        results_.clear();
        for (std::size_t i = 0; i < jobs_.size(); ++i) {
            const std::int64_t end = std::min(jobs_[i].v2_bytes, done + part);
            for (std::int64_t at = done; at < end; at += kBlock) {
                const auto block = static_cast<std::size_t>(at / kBlock);
                if (block >= static_cast<std::size_t>(jobs_[i].blocks.size())) break;
                messages_.push_back({lanes_[i] + (at - done), static_cast<std::size_t>(std::min<std::int64_t>(
                                                                  kBlockBytes, end - at))});
                results_.push_back(&jobs_[i].blocks[static_cast<std::ptrdiff_t>(block)]);
            }
        }
        if (messages_.empty()) return;
        digests_.resize(messages_.size());
        hashing::hash_messages(KernelChoice::measured(Algorithm::kSha256).best(messages_.size()), messages_,
                               digests_.front().data());
        for (std::size_t i = 0; i < results_.size(); ++i) {
            std::memcpy(results_[i]->data(), digests_[i].data(), digests_[i].size());
        }
    }

    std::span<HashJob> jobs_;
    std::size_t step_;
    hashing::AlignedBuffer buffer_;
    std::int64_t v1_bytes_;
    hashing::LaneHasher hasher_;
    std::array<std::byte*, kMaxLanes> lanes_{};
    std::vector<hashing::Message> messages_;
    std::vector<lt::sha256_hash*> results_;
    std::vector<hashing::Sha256Digest> digests_;
};

/// Sets the digests of a piece that a check finds to be a hole. @return false if it must be read
bool conclude_hole(HashJob& job) {
    if (!job.in_order || !job.storage->is_hole(job.offset, std::max(job.v1_bytes, job.v2_bytes)))
        return false;
    hashing::ZeroDigests& zeros = job.storage->zero_digests();
    if (job.v1_bytes != 0) {
        const hashing::Sha1Digest digest = zeros.sha1(static_cast<std::size_t>(job.v1_bytes));
        std::memcpy(job.digest.data(), digest.data(), digest.size());
    }
    auto left = static_cast<std::size_t>(job.v2_bytes);
    for (lt::sha256_hash& block : job.blocks) {
        if (left == 0) break;
        const std::size_t bytes = std::min(left, kBlockBytes);
        std::memcpy(block.data(), zeros.root(bytes, 1).data(), sizeof block);
        left -= bytes;
    }
    return true;
}

}  // namespace

void hash_side_by_side(std::span<HashJob> jobs) {
    std::size_t to_read = 0;
    for (HashJob& job : jobs) {
        if (conclude_hole(job)) continue;
        if (&job != &jobs[to_read]) std::swap(job, jobs[to_read]);
        ++to_read;
    }
    for (std::span<HashJob> rest = jobs.first(to_read); !rest.empty();) {
        // The best kernel for the pieces that remain may have fewer lanes than there are pieces.
        const std::size_t lanes = rest.front().v1_bytes == 0
                                      ? kMaxLanes
                                      : KernelChoice::measured(Algorithm::kSha1).best(rest.size()).lanes;
        const std::size_t count = std::min(rest.size(), lanes);
        Batch(rest.first(count)).run();
        rest = rest.subspan(count);
    }
    for (HashJob& job : jobs) {
        const DraftHooks& draft = job.storage->draft();
        const auto accepts = [&](const auto& judge) {
            return judge && judge->accept(static_cast<std::size_t>(static_cast<int>(job.piece)),
                                          job.digest.to_string());
        };
        if (!job.error && (accepts(draft.hashes) || accepts(draft.checksums)))
            job.digest.assign(manifest::kPlaceholderHash.data());
    }
    // What could not be read was hashed as the buffer happened to be, and that may be the right bytes of an
    // earlier read. libtorrent's check compares the digest even where the file is missing or too short.
    for (HashJob& job : jobs) {
        if (!job.error) continue;
        job.digest.clear();
        for (lt::sha256_hash& block : job.blocks) block.clear();
    }
}

}  // namespace shoal::client::disk
