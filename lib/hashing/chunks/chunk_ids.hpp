#pragma once

#include <cstddef>
#include <span>
#include <vector>

#include "hashing/chunks/chunk_index.hpp"
#include "hashing/content.hpp"
#include "hashing/lane_kernel.hpp"

namespace shoal::chunks {

/// Reads the `chosen` chunks and sets their ids, with one chunk in each lane of the kernel. The lanes are
/// well used if there are several times as many chunks. It throws as ContentReader::read() does.
void set_ids(std::span<Chunk> chunks, std::vector<std::size_t> chosen, const hashing::Content& content,
             hashing::ReadPolicy& policy, const hashing::Sha512Kernel& kernel);

}  // namespace shoal::chunks
