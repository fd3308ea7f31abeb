#pragma once

#include <algorithm>
#include <cstdint>
#include <functional>
#include <memory>
#include <vector>

#include "client/content/free_space.hpp"

namespace shoal::client {

/// The free space that the downloads of a process will still take. Without it fifty torrents that each fit
/// would fill the disk together, and none of them would end.
class PromisedSpace {
  public:
    /// It counts for as long as its download holds it.
    struct Promise {
        std::uint64_t bytes = 0;
        /// Returns the bytes that the files still need; null if that is expensive. Without it, what was
        /// written since the last shrink() counts twice: as promised, and as no longer free.
        std::function<std::uint64_t()> measure{};
        /// It gets space whatever others were promised, and leaves room for its notes.
        bool is_urgent = false;
        std::uint64_t file_system = 0;

        void shrink(std::uint64_t left) { bytes = std::min(bytes, left); }
    };

    /// Throws NoSpaceError if the bytes do not fit into `directory` beside the other promises.
    std::shared_ptr<Promise> reserve(Promise wanted, const std::filesystem::path& directory,
                                     std::string_view name, std::string_view advice);

  private:
    /// Forgets the promises that have ended, and adds up the others.
    /// @param max_measured  so many promises are measured first
    [[nodiscard]] std::uint64_t promised(std::uint64_t file_system, int max_measured);

    std::vector<std::weak_ptr<Promise>> promises_;
    // These two keep thousands of downloads that fit from adding up each other's promises.
    std::uint64_t bound_ = 0;        ///< at least the sum of all promises
    std::size_t counted_ = 0;        ///< their number when they were last added up
    std::uint64_t measured_at_ = 0;  ///< the free bytes when they were last measured
};

}  // namespace shoal::client
