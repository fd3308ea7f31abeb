#pragma once

#include <cstddef>
#include <memory>
#include <optional>
#include <span>
#include <vector>

#include "common/base/error.hpp"
#include "hashing/algorithm.hpp"
#include "hashing/lane_hasher.hpp"
#include "manifest/each/blob_list.hpp"

namespace shoal::each {

/// Hashes files that are one piece each, side by side. For one thread.
class SmallFiles {
  public:
    struct Hashed {
        hashing::Sha1Digest sha1{};
        std::optional<Error>
            trouble;  ///< why there is no hash; also where the file is no longer as it was listed
    };

    /// One result a file, in order. All of them are in memory at once.
    const std::vector<Hashed>& hash(std::span<const Blob> files);

  private:
    std::unique_ptr<std::byte[]> memory_;
    std::size_t room_ = 0;
    std::vector<Hashed> results_;
    std::vector<hashing::Message> messages_;
    std::vector<std::size_t> owners_;  // the file of each message
    std::vector<hashing::Sha1Digest> digests_;
};

}  // namespace shoal::each
