#include "hashing/zero_digests.hpp"

#include <span>
#include <vector>

#include "hashing/kernel_choice.hpp"
#include "hashing/lane_hasher.hpp"
#include "hashing/merkle.hpp"

namespace shoal::hashing {
namespace {

template <typename Digest>
Digest hash_zeros(Algorithm algorithm, std::size_t bytes) {
    const std::vector<std::byte> block(kBlockBytes);
    const std::byte* const data = block.data();
    LaneHasher hasher(KernelChoice::measured(algorithm).best(1));
    hasher.start(1);
    for (; bytes > kBlockBytes; bytes -= kBlockBytes) hasher.update(std::span(&data, 1), kBlockBytes);
    Digest digest{};
    hasher.finish(std::span(&data, 1), bytes, digest.data());
    return digest;
}

}  // namespace

Sha1Digest ZeroDigests::sha1(std::size_t bytes) {
    const Lock lock(mutex_);
    if (const auto known = sha1_.find(bytes); known != sha1_.end()) return known->second;
    return sha1_[bytes] = hash_zeros<Sha1Digest>(Algorithm::kSha1, bytes);
}

Sha256Digest ZeroDigests::root(std::size_t bytes, std::size_t width) {
    const Lock lock(mutex_);
    if (const auto known = roots_.find({bytes, width}); known != roots_.end()) return known->second;
    std::vector<Sha256Digest> leaves(bytes / kBlockBytes,
                                     hash_zeros<Sha256Digest>(Algorithm::kSha256, kBlockBytes));
    if (bytes % kBlockBytes != 0)
        leaves.push_back(hash_zeros<Sha256Digest>(Algorithm::kSha256, bytes % kBlockBytes));
    const LaneKernel& kernel = KernelChoice::measured(Algorithm::kSha256).best(kMaxLanes);
    return roots_[{bytes, width}] = merkle_root(kernel, leaves, width, {});
}

}  // namespace shoal::hashing
