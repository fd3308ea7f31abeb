#include "client/send/range_fetcher.hpp"

#include <fcntl.h>
#include <fmt/format.h>

#include <algorithm>
#include <bit>
#include <cerrno>
#include <utility>

#include "common/posix/file_io.hpp"
#include "common/posix/lost_writes.hpp"
#include "hashing/content.hpp"

namespace shoal::client {
namespace {

constexpr std::size_t kParallelRanges = 8;
/// Busy connections can starve another one for many seconds, and nothing after its range can be sent until
/// then.
constexpr int kMaxRangesAhead = 12;
/// A file up to this size takes one request.
constexpr std::uint64_t kMaxUnsplitBytes = 8U << 20;
constexpr std::size_t kFetchBufferBytes = 256U << 10;
constexpr std::chrono::milliseconds kFetchPoll{100};

/// Sending lags behind by the ranges that are under way, so they are a small part of the content.
std::uint64_t range_size_for(std::uint64_t bytes) {
    return std::clamp<std::uint64_t>(std::bit_floor(bytes / (16 * kParallelRanges)), 1U << 20, 64U << 20);
}

/// Only large content is sent while it arrives, and so gains from shorter requests.
int ranges_for_request(std::uint64_t bytes) {
    return bytes >= 32U << 20 ? 4 : 1;
}

}  // namespace

RangeFetcher::RangeFetcher(std::shared_ptr<LocalCopy> copy, SourceCheck check)
    : copy_(std::move(copy)),
      check_(std::move(check)),
      range_size_(range_size_for(copy_->missing_bytes())),
      bytes_done_(copy_->total_bytes() - copy_->missing_bytes()),
      readings_(copy_->files().size()),
      span_(ranges_for_request(copy_->missing_bytes())),
      limit_(kParallelRanges, std::chrono::steady_clock::now()) {
    const std::uint64_t shortest =
        range_size_ / static_cast<unsigned>(ranges_for_request(copy_->missing_bytes()));
    std::uint64_t position = 0;
    for (const LocalCopy::File& file : copy_->files()) {
        const std::size_t index = by_path_[file.on_disk] = progress_.size();
        progress_.push_back(file.stored);
        if (file.stored.verified) continue;
        const std::uint64_t size = file.listed.size;
        const std::uint64_t step = size <= std::max(kMaxUnsplitBytes, range_size_) ? size : shortest;
        std::uint64_t at = file.stored.bytes;
        do {  // an empty range only causes the verification
            ranges_.push_back({index, at, std::min(at + step, size), position});
            position += ranges_.back().end - at;
            at += step;
        } while (at < size);
    }
    const std::size_t count = fetching_ = std::min(kParallelRanges, ranges_.size());
    while (threads_.size() < count) threads_.emplace_back([this] { fetch_ranges(); });
    threads_.emplace_back([this] { store_regularly(); });
}

RangeFetcher::~RangeFetcher() {
    stopping_ = true;
}

RangeFetcher::Request RangeFetcher::claim_request() {
    Lock lock(mutex_);
    for (; next_range_ < ranges_.size() && !stopping_; changed_.wait_for(lock, kFetchPoll)) {
        if (claims_ >= limit_.requests()) continue;
        const Range* const next = &ranges_[next_range_];
        const Range* const oldest = under_way_.empty() ? next : *under_way_.begin();
        if (next - oldest >= kMaxRangesAhead &&
            next->position - oldest->position >= kMaxRangesAhead * range_size_)
            continue;
        std::size_t count = 0;
        const bool takes_rest = copy_->source().has_replicas();
        for (; (takes_rest || std::cmp_less(count, span_.ranges())) && next_range_ < ranges_.size() &&
               ranges_[next_range_].file == next->file;
             ++count)
            under_way_.insert(&ranges_[next_range_++]);
        ++claims_;
        return {next, count};
    }
    return {};
}

void RangeFetcher::fetch_ranges() {
    for (Request claimed = claim_request(); !claimed.empty(); claimed = claim_request()) {
        try {
            if (const Request request = plan_request(claimed); !request.empty()) fetch(request);
        } catch (const Error& error) {
            fail(std::current_exception());
            const Lock lock(mutex_);
            if (error.code() == ExitCode::kMismatch) wrong_files_.push_back(claimed.front().file);
        } catch (...) {
            fail(std::current_exception());
        }
        const Lock lock(mutex_);
        --claims_;
    }
    const Lock lock(mutex_);
    --fetching_;
    changed_.notify_all();
}

RangeFetcher::Request RangeFetcher::plan_request(Request claimed) {
    const Range& range = claimed.front();
    const auto first = std::ranges::lower_bound(ranges_, range.file, {}, &Range::file);
    const auto end = std::ranges::upper_bound(ranges_, range.file, {}, &Range::file);
    if (&range != &*first) {
        Lock lock(mutex_);
        while (readings_[range.file] == Reading::kUndecided && !stopping_)
            changed_.wait_for(lock, kFetchPoll);
        return readings_[range.file] == Reading::kRanges ? claimed : Request();
    }
    const manifest::WalkedFile& file = copy_->files()[range.file].listed;
    sources::FileDigest expected = copy_->source().fetch_digest(file, stopped_);
    const bool streams = end - first > 1 && !copy_->source().accepts_ranges(file, stopped_);
    const Lock lock(mutex_);
    arriving_[range.file].expected = std::move(expected);
    readings_[range.file] = streams ? Reading::kStream : Reading::kRanges;
    changed_.notify_all();
    if (!streams) return claimed;
    for (auto covered = first; covered != end; ++covered) under_way_.insert(&*covered);
    next_range_ = std::max(next_range_, static_cast<std::size_t>(end - ranges_.begin()));
    return {first, end};
}

void RangeFetcher::fetch(Request request) {
    const Range& first = request.front();
    const Range& last = request.back();
    if (first.begin == last.end) return advance(last);
    const LocalCopy::File& file = copy_->files()[first.file];
    const auto begin = static_cast<off_t>(first.begin);
    FileDescriptor out(::open(file.on_disk.c_str(), O_WRONLY | O_NOFOLLOW | O_CLOEXEC));
    if (out.get() < 0 || ::lseek(out.get(), begin, SEEK_SET) < 0) throw file_error(file.on_disk, errno);
    std::string buffer;
    std::uint64_t written = first.begin;
    const Range* current = &first;
    const auto write_buffer = [&] {
        if (const int reason = write_all(out.get(), buffer)) throw file_error(file.on_disk, reason);
        bytes_done_ += buffer.size();
        written += buffer.size();
        buffer.clear();
        for (; current != &last && current->end <= written; ++current) advance(*current);
    };
    const auto start = std::chrono::steady_clock::now();
    std::optional<sources::RequestSpan::Duration> first_byte;
    const auto take = [&](std::string_view bytes) {
        if (!first_byte) first_byte = std::chrono::steady_clock::now() - start;
        bytes_received_ += bytes.size();
        if (buffer.append(bytes).size() >= kFetchBufferBytes) write_buffer();
        copy_->source().rate_limit().wait(bytes.size(), stopped_);
    };
    copy_->source().read(file.listed, first.begin, last.end - first.begin, take, stopped_);
    if (first_byte) {
        const Lock lock(mutex_);
        const auto now = std::chrono::steady_clock::now();
        limit_.observe(*first_byte, bytes_received_, now);
        // The end of a file may be short.
        if (last.end < file.listed.size)
            span_.observe(static_cast<int>(request.size()), *first_byte, now - start);
    }
    write_buffer();
    // Only a hint, which leaves little for the last flush.
    ::sync_file_range(out.get(), begin, static_cast<off_t>(last.end) - begin, SYNC_FILE_RANGE_WRITE);
    close_written(out, file.on_disk);
    advance(last);
}

void RangeFetcher::advance(const Range& range) {
    const LocalCopy::File& file = copy_->files()[range.file];
    Lock lock(mutex_);
    LocalCopy::Progress& progress = progress_[range.file];
    Arriving& arriving = arriving_[range.file];
    under_way_.erase(&range);
    arriving.early[range.begin] = range.end;
    while (const auto adjacent = arriving.early.extract(progress.bytes)) progress.bytes = adjacent.mapped();
    changed_.notify_all();
    if (std::exchange(arriving.claimed, true)) return;
    do {
        const std::uint64_t end = progress.bytes;
        lock.unlock();
        extend_digest(file, arriving, end);
        if (end == file.listed.size) verify(file, arriving);
        lock.lock();
    } while (arriving.digested < progress.bytes);
    arriving.claimed = false;
    if (progress.bytes < file.listed.size) return;
    progress.verified = true;
    arriving_.erase(range.file);
    changed_.notify_all();
}

void RangeFetcher::extend_digest(const LocalCopy::File& file, Arriving& arriving, std::uint64_t end) const {
    std::uint64_t at = std::exchange(arriving.digested, end);
    const sources::FileDigest& expected = arriving.expected;
    if (expected.hex.empty()) return;
    if (!arriving.digester) arriving.digester.emplace(expected.kind, file.listed.size);
    if (at == end) return;
    const hashing::Content content({{file.on_disk, file.listed.size}});
    hashing::ReadPolicy policy;
    hashing::ContentReader reader(content, policy);
    reader.seek(at);
    for (std::string part; at < end; at += part.size()) {
        if (stopping_) throw Error(ExitCode::kInterrupted, file.listed.path, "interrupted");
        part.resize(std::min<std::uint64_t>(end - at, kFetchBufferBytes));
        reader.read(reinterpret_cast<std::byte*>(part.data()), part.size());
        arriving.digester->add(part);
    }
}

void RangeFetcher::verify(const LocalCopy::File& file, Arriving& arriving) const {
    const sources::FileDigest& expected = arriving.expected;
    const bool is_etag = expected.kind == sources::FileDigest::Kind::kMd5;
    const std::string found = arriving.digester ? arriving.digester->finish() : "";
    if (found != expected.hex && (!is_etag || copy_->source().confirm_digest(file.listed, stopped_)))
        throw Error(
            ExitCode::kMismatch, file.listed.path,
            fmt::format("the download has the digest {}, but the server lists {}", found, expected.hex),
            is_etag ? "try again, or add --s3-no-md5 if the store's ETags are not MD5 digests"
                    : "run the same command to download that file again");
    manifest::WalkedFile local = file.listed;
    local.on_disk = file.on_disk;
    check_.refuse_secret(local);
    restore_time(file);
}

void RangeFetcher::store_regularly() try {
    constexpr std::size_t kRecordsPerSecond = 10'000;  // the whole state is written each time
    const std::chrono::seconds interval(1 + copy_->files().size() / kRecordsPerSecond);
    Lock lock(mutex_);
    while (!stored_) {
        const auto due = std::chrono::steady_clock::now() + interval;
        while (fetching_ > 0 && changed_.wait_until(lock, due)) {
        }
        const bool last = fetching_ == 0;
        std::vector<LocalCopy::Progress> progress = progress_;
        for (const std::size_t file : wrong_files_) progress[file] = {};
        lock.unlock();
        copy_->store(progress);
        lock.lock();
        stored_ = last;
    }
    changed_.notify_all();
} catch (...) {
    fail(std::current_exception());
}

void RangeFetcher::fail(std::exception_ptr failure) {
    const Lock lock(mutex_);
    if (!stopping_.exchange(true)) failure_ = std::move(failure);
    changed_.notify_all();
}

bool RangeFetcher::has(const std::string& on_disk, std::uint64_t end) {
    const std::size_t file = by_path_.at(on_disk);
    const bool large = copy_->files()[file].listed.size > kMaxUnsplitBytes;
    const auto deadline = std::chrono::steady_clock::now() + kFetchPoll;
    Lock lock(mutex_);
    do {
        if (failure_) std::rethrow_exception(failure_);
        if (large ? progress_[file].bytes >= end : progress_[file].verified) return true;
    } while (changed_.wait_until(lock, deadline));
    return false;
}

void RangeFetcher::finish(const manifest::CreateProgressFunction& progress,
                          const std::function<void(const std::string&)>& warn) {
    for (const std::uint64_t total = copy_->total_bytes(); progress({bytes_done_, total});) {
        if (warn) std::ranges::for_each(copy_->source().take_notices(), warn);
        Lock lock(mutex_);
        if (!stored_ && !failure_) changed_.wait_for(lock, kFetchPoll);
        if (failure_) std::rethrow_exception(failure_);
        if (stored_) return;
    }
    throw Error(ExitCode::kInterrupted, copy_->source().name(), "interrupted",
                "run the same command again to resume");
}

}  // namespace shoal::client
