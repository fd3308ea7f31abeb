#pragma once

#include <cstddef>
#include <cstdint>
#include <string>

namespace shoal::client {

/// What is known of the content once its manifest is; of the chosen files where only some are.
struct ContentFacts {
    std::string name;
    std::string info_hash;  ///< hex: v1, or v2 where there is no v1
    std::uint64_t bytes = 0;
    std::uint32_t pieces = 0;
    std::size_t files = 0;
};

}  // namespace shoal::client
