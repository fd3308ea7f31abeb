#include "client/receive/staged_check.hpp"

#include <atomic>
#include <exception>
#include <utility>

#include "client/content/existing_content.hpp"
#include "common/posix/lost_writes.hpp"
#include "common/posix/thread_pool.hpp"

namespace shoal::client {

struct StagedCheck::Shared {
    std::atomic<std::uint64_t> bytes_done = 0;
    std::atomic<std::uint64_t> bytes_total = 0;
    std::atomic<bool> cancelled = false;
    std::atomic<bool> ended = false;  ///< publishes the next two
    std::vector<bool> matching;
    std::exception_ptr failure;
};

StagedCheck::StagedCheck(std::string manifest_bytes, manifest::Manifest manifest, std::filesystem::path root,
                         std::vector<bool> pieces)
    : shared_(std::make_shared<Shared>()) {
    // Each check uses all cores, and a daemon may resume thousands of downloads at once.
    static ThreadPool threads(2, "staged check");
    pieces.flip();
    threads.add([shared = shared_, bytes = std::move(manifest_bytes), parsed = std::move(manifest),
                 content = std::move(root), skipped = std::move(pieces)] {
        if (shared->cancelled) return;
        try {
            drop_unconfirmed_cache(content);
            shared->matching =
                matching_pieces(bytes, parsed, content, skipped, [&](const manifest::CreateProgress& done) {
                    shared->bytes_done = done.bytes_done;
                    shared->bytes_total = done.bytes_total;
                    return !shared->cancelled;
                });
        } catch (const std::exception&) {
            shared->failure = std::current_exception();
        }
        shared->ended = true;
    });
}

StagedCheck::~StagedCheck() {
    shared_->cancelled = true;
}

manifest::CreateProgress StagedCheck::progress() const {
    return {shared_->bytes_done, shared_->bytes_total};
}

bool StagedCheck::has_ended() const {
    return shared_->ended;
}

std::vector<bool> StagedCheck::take_matching() {
    if (shared_->failure) std::rethrow_exception(shared_->failure);
    return std::move(shared_->matching);
}

}  // namespace shoal::client
