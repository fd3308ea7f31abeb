#include "client/mirror/cache/blob_cache.hpp"

#include <algorithm>

#include "client/mirror/cache/cache_limit.hpp"
#include "common/base/log.hpp"
#include "common/posix/file_io.hpp"

namespace shoal::mirror {
namespace {

constexpr std::size_t kMaxBlobs = 20'000;
constexpr std::size_t kMaxDownloads = 256;  // each has up to two threads
constexpr std::size_t kMaxOpened = 256;     // each has an open file

}  // namespace

BlobCache::BlobCache(CacheContext& context) : context_(context) {
    const std::filesystem::path& directory = context.options.directory;
    make_directories(directory);
    lock_ = FileLock(directory / "shoal-mirror.lock", 0600);
    if (lock_.state() == FileLock::State::kBusy)
        throw Error(ExitCode::kFileSystem, directory.native(), "another daemon uses this cache",
                    "give each daemon its own --mirror-dir");
}

void BlobCache::load() {
    for (const BlobDirectory& directory : BlobDirectory::load_all(context_.options.directory)) {
        const std::string key = directory.id.key();
        if (entries_.contains(key) || (directory.closed && !context_.options.closed)) {
            directory.remove();
            continue;
        }
        guarded(key, [&] {
            CacheEntry& entry = entries_.try_emplace(key, context_, directory, 0).first->second;
            entry.seed();
            keys_[entry.torrent()] = key;
        });
    }
    shrink();
}

BlobHandle BlobCache::open(const RemoteBlob& remote, TimePoint now) {
    const std::string key = remote.id.key();
    work(now);
    erase_if_changed(key);
    BlobHandle handle;
    guarded(key, [&] {
        const bool is_new = !entries_.contains(key);
        if (is_new) {
            if (active_.size() >= kMaxDownloads || !make_room(remote.id.size))
                throw Error(ExitCode::kFileSystem, remote.source, "the cache has no room for this blob",
                            "check the free space, --mirror-cache-size and --mirror-free-percent");
            BlobDirectory directory{{}, remote.id, remote.source, context_.options.closed};
            directory.create(context_.options.directory);
            entries_.try_emplace(key, context_, directory, failures_.contains(key) ? failures_[key] : 0);
        }
        CacheEntry& entry = entries_.at(key);
        if (entry.directory().id.size != remote.id.size) return;
        handle = entry.open(remote, now);
        if (is_new)
            for (const std::string& earlier : active_) entries_.at(earlier).yield_to(entry, now);
        keys_[entry.torrent()] = key;
        active_.insert(key);
    });
    const Lock lock(mutex_);
    opened_.erase(key);
    if (handle.check && opened_.size() < kMaxOpened)
        opened_[key] = {remote.id, handle.file, handle.pin, handle.check};
    return handle;
}

BlobHandle BlobCache::open_again(const BlobId& id) const {
    Lock lock(mutex_);
    const auto found = opened_.find(id.key());
    if (found == opened_.end() || found->second.id != id) return {};
    BlobHandle handle{found->second.file, found->second.pin.lock(), true, found->second.check};
    lock.unlock();
    const bool is_usable = handle.pin && !handle.check->found_damage() && handle.file->is_unchanged() &&
                           context_.sent.of(id).empty();
    return is_usable ? handle : BlobHandle();
}

void BlobCache::update_limit() {
    std::error_code error;
    const std::filesystem::space_info disk = std::filesystem::space(context_.options.directory, error);
    // If the directory has been deleted, the next blob creates it again or reports the error.
    if (!error) limit_ = cache_limit(context_.options, disk, size());
}

std::vector<const CacheEntry*> BlobCache::unused_entries() const {
    std::vector<const CacheEntry*> unused;
    for (const auto& [key, entry] : entries_)
        if (entry.readers() == 0) unused.push_back(&entry);
    std::ranges::sort(unused, {}, [](const CacheEntry* entry) { return entry->directory().last_used; });
    return unused;
}

bool BlobCache::make_room(std::uint64_t bytes) {
    make_directories(context_.options.directory);
    update_limit();
    if (bytes > limit_) return false;
    std::uint64_t kept = size();
    std::vector<std::string> evicted;
    const auto fits = [&] { return kept + bytes <= limit_ && entries_.size() - evicted.size() < kMaxBlobs; };
    if (fits()) return true;
    for (const CacheEntry* entry : unused_entries()) {
        if (fits()) break;
        if (!entry->is_complete()) continue;
        evicted.push_back(entry->directory().id.key());
        kept -= entry->directory().id.size;
    }
    if (!fits()) return false;
    for (const std::string& key : evicted) erase(key);
    return true;
}

void BlobCache::shrink() {
    update_limit();
    const std::uint64_t before = size();
    if (before <= limit_) return;
    std::uint64_t kept = before;
    for (const CacheEntry* entry : unused_entries()) {
        if (kept <= limit_) break;
        kept -= entry->directory().id.size;
        erase(entry->directory().id.key());
    }
    if (kept < before)
        log::info("the mirror's cache has shrunk to its limit",
                  {{"freed", std::to_string(before - kept)}, {"limit", std::to_string(limit_)}});
}

daemon::BlobRemoval BlobCache::remove(const std::string& digest) {
    std::vector<std::string> keys;
    for (auto next = entries_.lower_bound(digest);
         next != entries_.end() && next->second.directory().id.digest == digest; ++next) {
        if (next->second.readers() > 0) return daemon::BlobRemoval::kBusy;
        keys.push_back(next->first);
    }
    for (const std::string& key : keys) erase(key);
    return keys.empty() ? daemon::BlobRemoval::kUnknown : daemon::BlobRemoval::kRemoved;
}

bool BlobCache::has_complete(const BlobId& id, TimePoint now) {
    work(now);  // the blob's first reader may have finished before the cache has noticed
    const auto found = entries_.find(id.key());
    return found != entries_.end() && found->second.is_complete();
}

std::vector<daemon::AuditItem> BlobCache::audit_items() {
    std::vector<daemon::AuditItem> items;
    for (const auto& [name, entry] : entries_) {
        if (!entry.is_complete()) continue;
        const auto repair = [this, key = name, path = entry.directory().path](const std::string&) {
            if (!entries_.contains(key) || entries_.at(key).directory().path != path) return false;
            active_.insert(key);
            guarded(key, [&] { entries_.at(key).recheck(); });
            return true;
        };
        const daemon::ContentCheck check{std::bind_front(&BlobDirectory::find_damage, entry.directory()),
                                         repair};
        items.push_back({entry.directory().source, [check] { return check; }});
    }
    return items;
}

void BlobCache::close() {
    active_.clear();
    keys_.clear();
    entries_.clear();
}

void BlobCache::guarded(const std::string& key, const std::function<void()>& step) {
    try {
        step();
    } catch (const std::exception& failure) {
        log::warning("a blob is neither cached nor shared", {{"digest", key}, {"why", failure.what()}});
        erase(key);
    }
}

void BlobCache::erase(const std::string& key) {
    const auto node = entries_.extract(key);
    if (!node) return;
    active_.erase(key);
    keys_.erase(node.mapped().torrent());
    {
        const Lock lock(mutex_);
        opened_.erase(key);
    }
    node.mapped().remove();
}

void BlobCache::handle(const client::Event& event) {
    const auto found = keys_.find(client::torrent_of(event));
    if (found == keys_.end() || found->first == 0) return;
    const std::string key = found->second;
    if (std::holds_alternative<client::TorrentFailed>(event)) active_.insert(key);
    guarded(key, [&] { entries_.at(key).handle(event); });
}

void BlobCache::work(TimePoint now) {
    last_work_ = now;
    context_.wake->take();
    context_.leases.take_answers();
    for (const std::string& key : std::vector(active_.begin(), active_.end()))
        guarded(key, [&] { advance(key, now); });
    if (now < next_check_) return;
    next_check_ = now + std::chrono::seconds(1);
    check_some_files();
    shrink();
    const Lock lock(mutex_);
    opened_.clear();
}

void BlobCache::advance(const std::string& key, TimePoint now) {
    using State = BlobFile::State;
    CacheEntry& entry = entries_.at(key);
    const client::TorrentId torrent = entry.torrent();
    const State state = entry.work(now);
    if (entry.torrent() != torrent) {
        keys_.erase(torrent);
        keys_[entry.torrent()] = key;
    }
    if (state == State::kHashing) return;
    active_.erase(key);
    if (state == State::kVerified) {
        failures_.erase(key);
        return;
    }
    if (state == State::kMismatch) {
        log::error("a blob does not match its digest and is discarded",
                   {{"digest", key}, {"source", entry.directory().source}});
        if (!entry.is_complete()) ++failures_[key];
    }
    erase(key);
}

void BlobCache::erase_if_changed(const std::string& key) {
    if (!entries_.contains(key) || !entries_.at(key).has_changed()) return;
    log::warning("a cached blob was changed or deleted, and is discarded", {{"digest", key}});
    erase(key);
}

void BlobCache::check_some_files() {
    constexpr int kFilesPerSecond = 200;
    for (int count = 0; count < kFilesPerSecond; ++count) {
        const auto next = entries_.upper_bound(last_checked_);
        if (next == entries_.end()) return last_checked_.clear();
        last_checked_ = next->first;
        erase_if_changed(last_checked_);
    }
}

std::vector<int> BlobCache::file_descriptors() const {
    return {context_.wake->file_descriptor(), context_.leases.file_descriptor()};
}

std::optional<TimePoint> BlobCache::deadline() const {
    if (active_.empty()) return std::nullopt;
    return last_work_ + std::chrono::milliseconds(200);
}

std::uint64_t BlobCache::size() const {
    std::uint64_t bytes = 0;
    for (const auto& [key, entry] : entries_) bytes += entry.directory().id.size;
    return bytes;
}

std::vector<daemon::BlobView> BlobCache::views() const {
    std::vector<daemon::BlobView> views;
    for (const auto& [key, entry] : entries_) {
        const BlobDirectory& blob = entry.directory();
        views.push_back({blob.id.digest, blob.id.size, blob.source, entry.is_complete(), entry.readers(),
                         blob.last_used / 1'000'000'000});
    }
    return views;
}

}  // namespace shoal::mirror
