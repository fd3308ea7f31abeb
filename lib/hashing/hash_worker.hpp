#pragma once

#include <array>
#include <cstddef>
#include <memory>
#include <span>
#include <vector>

#include "hashing/aligned_buffer.hpp"
#include "hashing/hash_job.hpp"
#include "hashing/holes.hpp"
#include "hashing/kernel_choice.hpp"
#include "hashing/lane_hasher.hpp"

namespace shoal::hashing {

/// One hashing thread: reads a step of each of its pieces, hashes the step in lanes while it is in the core's
/// cache, goes on. Another thread's hashing overlaps this one's reading.
class HashWorker {
  public:
    explicit HashWorker(HashJob& job);
    /// @param end  an offset in the content; pieces that reach beyond it are left for a later call
    void run(std::uint64_t end);

  private:
    using Pointers = std::array<const std::byte*, kMaxLanes>;

    [[nodiscard]] const LaneKernel& best_kernel(Algorithm algorithm, std::size_t messages) const;
    /// How many pieces to take of `available` ones.
    [[nodiscard]] std::size_t wanted(std::size_t available) const;
    /// Concludes a piece that has only holes, or whose file is missing. @return false if it must be read
    bool conclude_without_reading(std::size_t piece);
    /// Reads and hashes the pieces from `first` to before `end`.
    void hash_run(std::size_t first, std::size_t end);
    void hash_group(const Group& group);
    /// SHA-1 directly from the page cache. @return false if the group must be read instead
    bool hash_mapped(const Group& group);
    void prepare(const Group& group);
    /// Fills the lanes with bytes `done` to `done + part` of their pieces.
    void read_step(const Group& group, std::size_t step, std::size_t done, std::size_t part, Pointers& lanes);
    /// The leaves of the pieces' trees that lie in this step. Steps start on a block's edge.
    void hash_blocks(const Group& group, const Pointers& lanes, std::size_t done, std::size_t part);
    void make_piece_roots(const Group& group);
    const std::byte* zeros();

    HashJob& job_;
    HoleFinder holes_;
    AlignedBuffer buffer_;
    std::unique_ptr<std::byte[]> zeros_;
    std::vector<std::unique_ptr<ContentReader>> readers_;  // one a lane: each walks its own piece
    std::vector<std::size_t> data_bytes_;                  // of each piece, to be read
    std::vector<std::vector<Sha256Digest>> leaves_;
    std::vector<Message> messages_;
    std::vector<Sha256Digest> digests_;
};

}  // namespace shoal::hashing
