#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "client/daemon/api/audit_control.hpp"
#include "client/mirror/cache/cache_entry.hpp"
#include "common/posix/file_lock.hpp"

namespace shoal::mirror {

/// The blobs of this host, within a size limit that depends on the free space. For the main thread.
class BlobCache {
  public:
    /// Locks the cache directory. Throws Error (kFileSystem).
    explicit BlobCache(CacheContext& context);

    /// Takes over the complete blobs of earlier runs.
    void load();
    /// Returns an empty handle if the blob does not fit or the disk fails.
    BlobHandle open(const RemoteBlob& remote, TimePoint now);
    /// For any thread: returns what open() has returned for a verified blob within the last second, or an
    /// empty handle.
    [[nodiscard]] BlobHandle open_again(const BlobId& id) const;
    daemon::BlobRemoval remove(const std::string& digest);
    [[nodiscard]] bool has_complete(const BlobId& id, TimePoint now);
    [[nodiscard]] std::vector<daemon::AuditItem> audit_items();
    [[nodiscard]] std::uint64_t damaged_pieces() const { return context_.counters->damaged_pieces; }
    /// Ends all downloads, and keeps the files.
    void close();

    void handle(const client::Event& event);
    /// Call this when a file descriptor is readable, at the deadline, and about once a second.
    void work(TimePoint now);
    [[nodiscard]] std::vector<int> file_descriptors() const;
    [[nodiscard]] std::optional<TimePoint> deadline() const;

    [[nodiscard]] std::uint64_t size() const;
    [[nodiscard]] std::uint64_t limit() const { return limit_; }
    [[nodiscard]] std::vector<daemon::BlobView> views() const;

  private:
    void update_limit();
    /// Returns the entries that no client reads, the least recently used first.
    [[nodiscard]] std::vector<const CacheEntry*> unused_entries() const;
    /// Evicts complete blobs for a new one, but none if that would not be enough.
    bool make_room(std::uint64_t bytes);
    /// Evicts blobs, even those that are still arriving, until the cache is within its limit.
    void shrink();
    /// Removes the entry if `step` throws.
    void guarded(const std::string& key, const std::function<void()>& step);
    void erase(const std::string& key);
    void advance(const std::string& key, TimePoint now);
    void erase_if_changed(const std::string& key);
    void check_some_files();

    CacheContext& context_;
    FileLock lock_;
    std::map<std::string, CacheEntry> entries_;  ///< by BlobId::key(), like the next two
    std::set<std::string> active_;
    std::map<std::string, int> failures_;
    std::map<client::TorrentId, std::string> keys_;
    std::uint64_t limit_ = 0;
    TimePoint last_work_{};
    TimePoint next_check_{};
    std::string last_checked_;

    struct Opened {
        BlobId id;
        std::shared_ptr<BlobFile> file;
        std::weak_ptr<void> pin;
        std::shared_ptr<RangeCheck> check;
    };
    mutable Mutex mutex_;
    std::map<std::string, Opened> opened_ SHOAL_GUARDED_BY(mutex_);
};

}  // namespace shoal::mirror
