#include "client/mirror/cache/blob_handle.hpp"

#include <algorithm>

namespace shoal::mirror {

std::uint64_t BlobHandle::read(std::uint64_t begin, std::uint64_t end, Counters& counters,
                               const hashing::ByteSink& sink) const {
    constexpr std::uint64_t kChunk = 256 << 10;  // stays in the processor's cache until it is sent
    thread_local std::string buffer;
    while (begin < end) {
        const std::uint64_t until = std::min(end, begin + kChunk);
        const std::string_view bytes = check ? check->read(file->descriptor(), begin, until, buffer)
                                             : read_range(file->descriptor(), begin, until, buffer);
        if (bytes.empty() || (!check && !file->is_unchanged())) break;
        if (hit) counters.cache_bytes += bytes.size();
        sink(bytes);
        begin += bytes.size();
    }
    return begin;
}

}  // namespace shoal::mirror
