#pragma once

#include <atomic>
#include <optional>

#include "client/push/launch/host_connection.hpp"
#include "client/push/source/push_options.hpp"
#include "client/send/prepare.hpp"
#include "client/send/user_cache.hpp"
#include "common/posix/background_task.hpp"

namespace shoal::client::push {

/// Hashes the source of a push in the background, and holds the messages that describe it. Each message is
/// null until it is ready.
class SourceContent {
  public:
    /// The arguments outlive this object.
    /// @param facts  are filled in by take_results()
    /// @param wake   is signalled when there are results
    SourceContent(const PushOptions& options, ContentFacts& facts, const WakeEvent& wake);
    SourceContent(const SourceContent&) = delete;
    SourceContent& operator=(const SourceContent&) = delete;
    ~SourceContent() { cancel(); }

    struct Results {
        std::optional<Seed> draft;
        std::optional<Seed> seed;
        std::vector<std::string> warnings;
    };
    void start();
    /// Returns each result once. Throws Error if the source cannot be read or has changed.
    Results take_results();
    /// Hashing no longer waits for the transfer of a draft.
    void finish_hashing() const;
    void cancel() { cancelled_ = true; }

    /// Content, which may have a draft.
    [[nodiscard]] const SharedBytes& message() const { return message_; }
    /// The Hashes that follow a draft.
    [[nodiscard]] const SharedBytes& hashes() const { return hashes_; }
    /// Content with a chunk index, and without the attributes. Cutting chunks is much slower than hashing
    /// pieces, so only the first call starts it.
    const SharedBytes& indexed_message();

    /// Whether the files have been listed and checked, and hashing has begun.
    [[nodiscard]] bool is_listed() const { return bytes_ > 0 || message_ != nullptr; }
    [[nodiscard]] bool has_draft() const { return reader_ != nullptr; }
    [[nodiscard]] bool is_hashed() const { return (has_draft() ? hashes_ : message_) != nullptr; }
    /// Whether hosts that download a draft may be waiting for the source.
    [[nodiscard]] bool is_reading() const {
        return has_draft() && !is_hashed() && !reader_->waits_for_peers();
    }
    [[nodiscard]] double fraction_hashed() const {
        return static_cast<double>(bytes_hashed_) / static_cast<double>(std::max<std::uint64_t>(bytes_, 1));
    }
    /// Returns how long hashing or indexing a local source has read nothing. Call it regularly.
    Clock::duration stalled_for(Clock::time_point now);
    [[nodiscard]] Error source_changed(const std::string& how) const;

    /// Call it only once it is_hashed().
    [[nodiscard]] bool used_cached_hashes() const { return used_cached_hashes_; }

    [[nodiscard]] StaleHashes stale_piece(std::uint32_t piece) const;

    // Call these only once there is a message().
    /// Since the source was cached.
    [[nodiscard]] bool has_changes() const { return has_changes_; }
    [[nodiscard]] bool was_pushed_before() const { return was_pushed_before_; }

  private:
    struct Hashed {
        Seed seed;
        SharedBytes message;
        std::vector<std::string> warnings;
    };
    Prepared hash(bool with_index, std::vector<std::string>& warnings);
    void check_mounts(const manifest::Walk& walk) const;
    [[nodiscard]] std::uint32_t piece_size(std::uint64_t bytes, std::size_t hosts) const;
    /// Small content has other pieces for many hosts. Verifies the hashes that are cached for that other
    /// size.
    void check_other_piece_size(manifest::CreateOptions create, const manifest::Walk& walk);
    Hashed describe(Seed seed, manifest::Manifest parsed, const manifest::Walk& walk);
    Hashed hash_source();
    SharedBytes index_source();

    const PushOptions& options_;
    ContentFacts& facts_;
    const WakeEvent& wake_;
    // hash_source() writes these seven on its thread, and others read them only after taking its result.
    std::optional<UserCache> cache_;
    manifest::Walk walk_;
    bool has_changes_ = false;
    bool was_pushed_before_ = false;
    bool drafted_ = false;
    bool used_cached_hashes_ = false;
    Mutex draft_mutex_;
    std::optional<Hashed> draft_ SHOAL_GUARDED_BY(draft_mutex_);
    std::shared_ptr<ReadAhead> reader_;  ///< null without a draft
    SharedBytes message_;
    SharedBytes hashes_;
    SharedBytes indexed_message_;
    std::atomic<bool> cancelled_ = false;
    std::atomic<std::uint64_t> bytes_hashed_ = 0;
    std::atomic<std::uint64_t> bytes_ = 0;
    std::atomic<bool> reading_ = false;
    std::uint64_t last_bytes_hashed_ = 0;
    Clock::time_point advanced_{};
    BackgroundTask<Hashed> hashing_;
    BackgroundTask<SharedBytes> indexing_;
};

}  // namespace shoal::client::push
