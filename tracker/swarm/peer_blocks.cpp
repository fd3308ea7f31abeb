#include "tracker/swarm/peer_blocks.hpp"

#include <sys/mman.h>

#include <new>
#include <type_traits>
#include <utility>

namespace shoal::tracker {
namespace {

constexpr std::size_t kHugePage = 2 << 20;
/// Has an aligned huge page in it wherever it begins. The rest is never touched, and costs no memory.
constexpr std::size_t kMapping = 2 * kHugePage;
/// A huge page is resident as a whole. A small tracker stays small without them, and is as fast.
constexpr std::size_t kPlainMappings = 4;

static_assert(std::is_trivially_destructible_v<Peer>);

}  // namespace

void PeerBlocks::Unmap::operator()(void* mapping) const {
    ::munmap(mapping, kMapping);
}

Peer* PeerBlocks::take() {
    const Lock lock(mutex_);
    if (blocks_left_ == 0) add_page();
    --blocks_left_;
    std::uninitialized_value_construct_n(next_, kPeers);
    return std::exchange(next_, next_ + kPeers);
}

void PeerBlocks::add_page() {
    void* page = ::mmap(nullptr, kMapping, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
    if (page == MAP_FAILED) throw std::bad_alloc();
    std::unique_ptr<void, Unmap> mapping(page);
    mappings_.push_back(std::move(mapping));
    std::size_t room = kMapping;
    std::align(kHugePage, kHugePage, page, room);
    // A system that refuses gives small pages.
    ::madvise(page, kHugePage, mappings_.size() > kPlainMappings ? MADV_HUGEPAGE : MADV_NOHUGEPAGE);
    next_ = static_cast<Peer*>(page);
    blocks_left_ = kHugePage / (kPeers * sizeof(Peer));
}

}  // namespace shoal::tracker
