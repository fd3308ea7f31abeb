#include "client/mirror/web/blob_response.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>

#include "common/text/text.hpp"

namespace shoal::mirror {
namespace {

using Clock = std::chrono::steady_clock;

/// Clients give up after 10 s of silence. A response therefore keeps some bytes back, and sends one of them
/// at this interval while it waits.
constexpr std::chrono::seconds kKeepAlive{2};
constexpr std::uint64_t kReservedBytes = 4096;

}  // namespace

std::optional<ByteRange> parse_range(std::string_view header, std::uint64_t size) {
    if (take_until(header, '=') != "bytes" || !header.contains('-')) return std::nullopt;
    const std::string_view from = take_until(header, '-');
    const auto first = parse_number<std::uint64_t>(from);
    const auto last = parse_number<std::uint64_t>(header);
    if (from.empty() && last) return ByteRange{size - std::min(size, *last), size};
    if (!first || (!header.empty() && (!last || *last < *first))) return std::nullopt;
    return ByteRange{std::min(*first, size), last && *last < size ? *last + 1 : size};
}

BlobResponse::BlobResponse(Exchange& client, const BlobRequest& request, CacheContext& context)
    : client_(client),
      request_(request),
      id_(request.remote.id),
      context_(context),
      asked_(client.header("if-range").empty() || client.header("if-range") == client.response_headers["etag"]
                 ? parse_range(client.header("range"), id_.size)
                 : std::nullopt),
      range_(asked_.value_or(ByteRange{0, id_.size})),
      position_(range_.begin) {
    if (asked_ && range_.begin == range_.end) {
        client.response_headers["content-range"] = fmt::format("bytes */{}", id_.size);
        throw HttpError(416, "the range is outside the blob");
    }
    require_good_prefix(false);
    client.prepare_head(asked_, id_.size);
}

void BlobResponse::require_good_prefix(bool verified) const {
    if (request_.client_verifies || range_.begin == 0) return;
    const std::set<Prefix> sent = context_.sent.of(id_);
    if (verified ? !sent.empty() : sent.contains(SentPrefixes::wrong(id_)))
        throw HttpError(416, request_.remote.source +
                                 ": an earlier download may have received wrong bytes and cannot be resumed: "
                                 "delete the incomplete file, or use force_download");
}

HttpError BlobResponse::mismatch() const {
    return {502, fmt::format("{}: the content does not match {}", request_.remote.source, id_.digest)};
}

bool BlobResponse::is_excerpt() const {
    // The parts of a parallel download are larger, and must come from the swarm.
    constexpr std::uint64_t kMaxExcerpt = 1 << 20;
    return asked_ && !client_.header("range").ends_with('-') && range_.end - range_.begin <= kMaxExcerpt &&
           id_.size > kMaxExcerpt && !request_.upstream_failed;
}

void BlobResponse::send_excerpt(std::uint64_t end) {
    request_.remote.download(position_, end, *context_.counters, std::bind_front(&Exchange::send, &client_),
                             client_.stopped());
    position_ = end;
}

void BlobResponse::send_checked(const BlobHandle& handle) {
    handle.read(position_, range_.end, *context_.counters, [&](std::string_view bytes) {
        // This saves a copy. The file could still change on the way, which such a client would notice.
        if (request_.client_verifies && client_.has_begun())
            client_.send_file(handle.file->descriptor(), position_, position_ + bytes.size());
        else
            client_.send(bytes);
        position_ += bytes.size();
    });
}

void BlobResponse::send(BlobHandle handle) {
    using State = BlobFile::State;
    // Verifying each of a parallel download's ranges would cost a download of the whole blob.
    // containerd requests its ranges without an end, and disconnects when it has enough.
    const bool is_part = range_.end < id_.size || (range_.begin > 0 && request_.client_verifies);
    if (!handle.file && (is_excerpt() || is_part)) return send_excerpt(range_.end);
    if (handle.check) send_checked(handle);
    if (handle.check && position_ == range_.end) return;
    const State state = handle.file && !handle.check ? send_from_cache(handle) : State::kAbandoned;
    if (state == State::kMismatch && position_ > range_.begin) throw mismatch();
    Verifier verifier =
        handle.file && state == State::kAbandoned ? handle.file->verifier() : Verifier(id_, context_.sent);
    handle = {};
    if (state != State::kVerified) send_from_upstream(verifier);
    require_good_prefix(true);
    client_.send(last_byte_);
}

void BlobResponse::send_cached(const BlobHandle& handle, std::uint64_t end) {
    if (end <= position_) return;
    if (!handle.file->is_unchanged()) return send_excerpt(end);
    client_.send({});
    client_.send_file(handle.file->descriptor(), position_, end);
    if (!handle.file->is_unchanged()) {
        context_.sent.replace(id_, {}, SentPrefixes::wrong(id_));
        throw mismatch();
    }
    if (handle.hit) context_.counters->cache_bytes += end - position_;
    position_ = end;
}

BlobFile::State BlobResponse::send_from_cache(const BlobHandle& handle) {
    using State = BlobFile::State;
    const std::uint64_t last = range_.end - 1;
    BlobFile::Progress progress = handle.file->progress();
    for (TimePoint due = Clock::now() + kKeepAlive; progress.state == State::kHashing;
         progress = handle.file->wait(progress.hashed, due)) {
        const std::uint64_t available = std::min(progress.hashed, last);
        if (available > position_ + kReservedBytes) {
            send_cached(handle, available - kReservedBytes);
        } else if (Clock::now() >= due) {
            if (client_.is_disconnected()) throw Disconnected();
            client_.send({});
            send_cached(handle, std::min(available, position_ + 1));
        } else {
            continue;
        }
        due = Clock::now() + kKeepAlive;
    }
    if (progress.state == State::kMismatch) return progress.state;
    send_cached(handle, std::min(progress.hashed, last));
    if (progress.hashed > last) {
        last_byte_.resize(1);
        if (::pread(handle.file->descriptor(), last_byte_.data(), 1, static_cast<off_t>(last)) != 1 ||
            !handle.file->is_unchanged())
            request_.remote.download(
                last, range_.end, *context_.counters, [this](std::string_view byte) { last_byte_ = byte; },
                client_.stopped());
        if (handle.hit) ++context_.counters->cache_bytes;
    }
    return progress.state;
}

void BlobResponse::send_from_upstream(Verifier& verifier) {
    // The verifier records each update on disk, so it gets batches.
    constexpr std::size_t kBatchBytes = 1 << 20;
    constexpr std::chrono::milliseconds kBatchTime{100};
    std::string batch;
    TimePoint due = Clock::now() + kBatchTime;
    const auto flush = [&] {
        const std::uint64_t offset = verifier.position();
        const std::uint64_t last = range_.end - 1;
        verifier.update(batch);
        if (offset <= last && last < verifier.position()) last_byte_ = batch.substr(last - offset, 1);
        if (verifier.position() == id_.size && !verifier.finish()) {
            ++context_.counters->digest_failures;
            throw mismatch();
        }
        client_.send({});
        if (const std::uint64_t end = std::min(verifier.position(), last); end > position_) {
            client_.send(std::string_view(batch).substr(position_ - offset, end - position_));
            position_ = end;
        }
        batch.clear();
        due = Clock::now() + kBatchTime;
    };
    const auto take = [&](std::string_view bytes) {
        batch += bytes;
        const bool more = verifier.position() + batch.size() < id_.size;
        if (more && (batch.size() >= kBatchBytes || Clock::now() >= due)) flush();
    };
    if (client_.is_disconnected()) throw Disconnected();
    request_.remote.download(verifier.position(), id_.size, *context_.counters, take, client_.stopped());
    flush();
}

}  // namespace shoal::mirror
