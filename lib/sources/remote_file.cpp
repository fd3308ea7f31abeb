#include "sources/remote_file.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>
#include <vector>

#include "common/net/url.hpp"
#include "common/text/printable.hpp"
#include "common/text/text.hpp"
#include "sources/remote_request.hpp"

namespace shoal::sources {
namespace {

constexpr long kPreconditionFailed = 412;
constexpr long kNoRange = 416;

/// Keeps a response in memory, and cuts it off once it has `max_bytes`.
class MemoryReader final : public RemoteRequest::Reader {
  public:
    MemoryReader(std::vector<std::string> headers, std::size_t max_bytes)
        : headers_(std::move(headers)), max_bytes_(max_bytes) {}

    fetch::HttpAnswer read(const RemoteFile& file, RemoteRequest::Kind kind, const Stopped& stopped) {
        fetch::HttpHead head = RemoteRequest(file, kind, *this, stopped).run();
        return {std::move(head), std::move(body_)};
    }

  private:
    std::vector<std::string> headers() override {
        body_.clear();
        return headers_;
    }
    bool take_body(std::string_view bytes) override { return body_.append(bytes).size() < max_bytes_; }

    std::vector<std::string> headers_;
    std::size_t max_bytes_;
    std::string body_;
};

/// Passes on a range of one version of a file. Each attempt asks for what is still missing.
class RangeReader final : public RemoteRequest::Reader {
  public:
    RangeReader(const RemoteFile& file, const Version& expected, std::uint64_t begin, std::uint64_t end,
                const hashing::ByteSink& take)
        : file_(file), expected_(expected), begin_(begin), end_(end), take_(take), next_(begin) {}

    std::vector<std::string> headers() override {
        asked_from_ = next_;
        if (next_ == 0 && !is_bounded()) return {};
        std::vector headers{
            fmt::format("Range: bytes={}-{}", next_, is_bounded() ? std::to_string(end_ - 1) : "")};
        // A weak ETag matches nothing (RFC 9110, 13.1.1).
        if (expected_.etag.starts_with('"')) headers.push_back("If-Match: " + expected_.etag);
        return headers;
    }

    void take_head(const fetch::HttpHead& head) override {
        const bool partial = is_partial(head);
        require_same(file_, expected_,
                     partial || head.length ? version_of(file_, head)
                                            : Version{expected_.length, head.etag, head.last_modified});
        repeated_ = partial ? 0 : next_;
        if (partial && !head.content_range.starts_with(fmt::format("bytes {}-", next_)))
            throw Error(ExitCode::kFailed, file_.label,
                        fmt::format("requested the range from byte {}, but the server sent '{}'", next_,
                                    head.content_range),
                        "use another server, or download the file first");
    }

    bool take_body(std::string_view bytes) override {
        const std::uint64_t skipped = std::min<std::uint64_t>(repeated_, bytes.size());
        repeated_ -= skipped;
        bytes.remove_prefix(skipped);
        // Ending a response early closes its connection.
        const bool excess = bytes.size() > end_ - next_;
        if (excess && !is_bounded())
            throw Error(ExitCode::kMismatch, file_.label,
                        fmt::format("the server sent more than the {} bytes that it had announced", end_));
        bytes = bytes.substr(0, end_ - next_);
        next_ += bytes.size();
        if (!bytes.empty()) take_(bytes);
        return !excess;
    }

    [[nodiscard]] bool has_advanced() const override { return next_ > asked_from_; }
    [[nodiscard]] bool is_complete() const override { return next_ == end_; }
    void require_complete() const override {
        if (is_complete()) return;
        throw Error(ExitCode::kNoPeer, file_.label,
                    fmt::format("received only {} of {} bytes", next_ - begin_, end_ - begin_), "try again");
    }

  private:
    [[nodiscard]] bool is_bounded() const { return end_ < expected_.length; }

    const RemoteFile& file_;
    const Version& expected_;
    const std::uint64_t begin_;
    const std::uint64_t end_;
    const hashing::ByteSink& take_;
    std::uint64_t next_;
    std::uint64_t asked_from_ = 0;
    std::uint64_t repeated_ = 0;  ///< bytes that come again, from a server that has ignored the range
};

}  // namespace

std::string redirect_target(const fetch::HttpHead& head) {
    const std::string location = head.field("location");
    if (head.status / 100 != 3 || location.empty()) return {};
    const UrlText from = split_url(head.url).value_or(UrlText{});
    if (location.starts_with("//")) return fmt::format("{}:{}", from.scheme, location);
    if (location.starts_with('/')) return fmt::format("{}{}", from.server, location);
    if (location.find(':') < location.find_first_of("/?")) return fetch::is_http(location) ? location : "";
    const std::string base = without_query(head.url);
    return (location.starts_with('?') ? base : base.substr(0, base.rfind('/') + 1)) + location;
}

bool is_partial(const fetch::HttpHead& head) {
    constexpr long kPartialContent = 206;
    return head.status == kPartialContent || !head.content_range.empty();
}

Version version_of(const RemoteFile& file, const fetch::HttpHead& head) {
    const std::string& range = head.content_range;
    const auto length =
        is_partial(head) ? parse_number<std::uint64_t>(range.substr(range.rfind('/') + 1)) : head.length;
    if (!length)
        throw Error(ExitCode::kFailed, file.label, "the server does not report the file's size",
                    "download the file first");
    return {*length, head.etag, head.last_modified};
}

fetch::HttpAnswer read_beginning(const RemoteFile& file, const Stopped& stopped, std::size_t bytes) try {
    // One more byte is accepted, so that a proper response keeps its connection.
    return MemoryReader({fmt::format("Range: bytes=0-{}", bytes - 1)}, bytes + 1)
        .read(file, RemoteRequest::Kind::kBeginning, stopped);
} catch (const Refused& refused) {
    if (refused.status() != kNoRange) throw;
    throw Error(ExitCode::kFailed, file.label,
                "the file is empty, or the server does not support Range requests",
                "pass the URL of a file with at least one byte");
}

fetch::HttpHead read_head(const RemoteFile& file, const std::vector<std::string>& headers,
                          const Stopped& stopped) {
    return MemoryReader(headers, 0).read(file, RemoteRequest::Kind::kHead, stopped).head;
}

fetch::HttpAnswer read_document(const RemoteFile& file, const Stopped& stopped) {
    constexpr std::size_t kMaxBytes = 64U << 20;
    fetch::HttpAnswer answer =
        MemoryReader({}, kMaxBytes).read(file, RemoteRequest::Kind::kDocument, stopped);
    if (answer.body.size() >= kMaxBytes)
        throw Error(ExitCode::kFailed, file.label, "the server's response is too large");
    return answer;
}

std::optional<std::string> next_page_query(const fetch::HttpHead& head) {
    const std::string links = head.field("link");
    for (std::string_view link : split_at(links, '<')) {
        std::string_view url = take_until(link, '>');
        take_until(url, '?');
        if (link.contains("next")) return std::string(url);
    }
    return std::nullopt;
}

void require_same(const RemoteFile& file, const Version& before, const Version& now) {
    const auto changed = [&](const std::string& what, const std::string& old, const std::string& other) {
        throw OtherVersion(file, fmt::format("the file changed while it was read: {} was {} and is now {}",
                                             what, printable(old), printable(other)));
    };
    if (before.length != now.length)
        changed("its length", std::to_string(before.length), std::to_string(now.length));
    if (file.listed && before.etag.empty()) return;
    if (before.etag != now.etag) changed("its ETag", before.etag, now.etag);
    if (!file.listed && before.last_modified != now.last_modified)
        changed("Last-Modified", before.last_modified, now.last_modified);
}

void download(const RemoteFile& file, const Version& expected, std::uint64_t begin, std::uint64_t end,
              const hashing::ByteSink& take, const Stopped& stopped) try {
    RangeReader reader(file, expected, begin, end, take);
    RemoteRequest(file, RemoteRequest::Kind::kContent, reader, stopped).run();
} catch (const Refused& refused) {
    if (refused.status() != kPreconditionFailed && refused.status() != kNoRange) throw;
    throw OtherVersion(file, "the file changed while it was read");
}

}  // namespace shoal::sources
