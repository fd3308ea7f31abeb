#include "client/torrent/promised_space.hpp"

#include <utility>

namespace shoal::client {

std::shared_ptr<PromisedSpace::Promise> PromisedSpace::reserve(Promise wanted,
                                                               const std::filesystem::path& directory,
                                                               std::string_view name,
                                                               std::string_view advice) {
    constexpr int kMaxMeasured = 256;  // thousands may be refused one after the other
    auto promise = std::make_shared<Promise>(std::move(wanted));
    const auto free = FreeSpace::of(directory);
    if (!free) return promise;
    promise->file_system = free->file_system();
    const std::uint64_t needed = promise->bytes + (promise->is_urgent ? kSpaceForNotes : 0);
    const bool needs_sum = needed + bound_ > free->bytes() || promises_.size() > 2 * counted_;
    std::uint64_t others = needs_sum ? promised(promise->file_system, 0) : 0;
    if (promise->is_urgent) others = 0;
    if (promise->bytes > 0) {
        const bool others_decide = needed <= free->bytes() && needed + others > free->bytes();
        if (others_decide && std::exchange(measured_at_, free->bytes()) != free->bytes())
            others = promised(promise->file_system, kMaxMeasured);
        if (const auto shortage = free->shortage(name, needed, others, advice)) throw NoSpaceError(*shortage);
    }
    bound_ += promise->bytes + kSpaceForNotes;
    promises_.push_back(promise);
    return promise;
}

std::uint64_t PromisedSpace::promised(std::uint64_t file_system, int max_measured) {
    std::erase_if(promises_, [](const auto& one) { return one.expired(); });
    counted_ = promises_.size();
    bound_ = 0;
    std::uint64_t bytes = 0;
    for (const std::weak_ptr<Promise>& one : promises_) {
        const std::shared_ptr<Promise> promise = one.lock();
        const bool is_here = promise->file_system == file_system;
        if (is_here && promise->measure && promise->bytes > 0 && max_measured-- > 0)
            promise->shrink(promise->measure());
        bound_ += promise->bytes + kSpaceForNotes;
        if (is_here) bytes += promise->bytes + kSpaceForNotes;
    }
    return bytes;
}

}  // namespace shoal::client
