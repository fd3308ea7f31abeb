#pragma once

#include <atomic>
#include <exception>
#include <map>
#include <set>
#include <span>
#include <thread>

#include "client/send/local_copy.hpp"
#include "client/send/source_check.hpp"
#include "common/base/mutex.hpp"
#include "manifest/create.hpp"
#include "sources/request_limit.hpp"
#include "sources/request_span.hpp"

namespace shoal::client {

/// Fills a LocalCopy in the order of its files, with several ranges at a time, and checks the server's
/// digests. A file is read as one stream if its server has no ranges, or has replicas that differ. It starts
/// at once. For any thread.
class RangeFetcher {
  public:
    /// @param copy  is laid out, and is not used otherwise until finish() returns or this is destroyed
    RangeFetcher(std::shared_ptr<LocalCopy> copy, SourceCheck check);
    RangeFetcher(const RangeFetcher&) = delete;
    RangeFetcher& operator=(const RangeFetcher&) = delete;
    /// Stops, and records what has arrived.
    ~RangeFetcher();

    /// Waits briefly for a file's bytes up to `end`, and returns whether they can be read. A file that is
    /// small enough to be a secret has been checked by then. Throws the Error that has ended the download.
    bool has(const std::string& on_disk, std::uint64_t end);
    /// Returns when all files are verified and stored. Throws Error: kMismatch for a wrong digest.
    /// @param warn  gets the source's notices; if it is null, the caller takes them
    void finish(const manifest::CreateProgressFunction& progress,
                const std::function<void(const std::string&)>& warn = nullptr);

  private:
    struct Range {
        std::size_t file = 0;
        std::uint64_t begin = 0;
        std::uint64_t end = 0;
        std::uint64_t position = 0;  ///< the bytes of all earlier ranges
    };
    /// Adjacent ranges of one file.
    using Request = std::span<const Range>;
    enum class Reading : std::uint8_t { kUndecided, kRanges, kStream };
    struct Arriving {
        sources::FileDigest expected;
        std::map<std::uint64_t, std::uint64_t>
            early;             ///< the ends of ranges after a gap, by their beginnings
        bool claimed = false;  ///< one thread is using the members below
        std::optional<sources::FileDigester> digester;
        std::uint64_t digested = 0;
    };

    /// Waits while enough requests are running, or the next range is too far ahead of the oldest one. Is
    /// empty at the end.
    Request claim_request();
    void fetch_ranges();
    /// Returns what to read for a claim: all of a file that is one stream, and nothing if another thread
    /// reads that. The thread with a file's first range asks the source how to read it, and the others wait
    /// for that.
    Request plan_request(Request claimed);
    void fetch(Request request);
    /// Records a range, extends the file's digest if no other thread is doing so, and verifies a complete
    /// file.
    void advance(const Range& range);
    void extend_digest(const LocalCopy::File& file, Arriving& arriving, std::uint64_t end) const;
    void verify(const LocalCopy::File& file, Arriving& arriving) const;
    void store_regularly();
    void fail(std::exception_ptr failure);

    const std::shared_ptr<LocalCopy> copy_;
    const SourceCheck check_;
    const std::uint64_t range_size_;  ///< of the longest request
    std::vector<Range> ranges_;
    std::map<std::string_view, std::size_t> by_path_;
    std::atomic<std::uint64_t> bytes_done_;
    std::atomic<std::uint64_t> bytes_received_ = 0;  ///< in this run, including those not yet written
    std::atomic<bool> stopping_ = false;
    const sources::Stopped stopped_ = [this] { return stopping_.load(); };

    Mutex mutex_;
    Condition changed_;
    std::size_t next_range_ SHOAL_GUARDED_BY(mutex_) = 0;
    std::set<const Range*> under_way_ SHOAL_GUARDED_BY(mutex_);
    std::vector<LocalCopy::Progress> progress_ SHOAL_GUARDED_BY(mutex_);
    std::vector<Reading> readings_ SHOAL_GUARDED_BY(mutex_);  ///< by file
    sources::RequestSpan span_ SHOAL_GUARDED_BY(mutex_);
    sources::RequestLimit limit_ SHOAL_GUARDED_BY(mutex_);
    std::size_t claims_ SHOAL_GUARDED_BY(mutex_) = 0;  ///< requests that a thread is working on
    std::map<std::size_t, Arriving> arriving_ SHOAL_GUARDED_BY(mutex_);
    std::vector<std::size_t> wrong_files_ SHOAL_GUARDED_BY(mutex_);
    std::size_t fetching_ SHOAL_GUARDED_BY(mutex_) = 0;  ///< threads
    bool stored_ SHOAL_GUARDED_BY(mutex_) = false;
    std::exception_ptr failure_ SHOAL_GUARDED_BY(mutex_);
    std::vector<std::jthread> threads_;
};

}  // namespace shoal::client
