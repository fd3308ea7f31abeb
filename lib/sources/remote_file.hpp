#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/error.hpp"
#include "common/fetch/http_request.hpp"
#include "sources/content_source.hpp"
#include "sources/refusal.hpp"
#include "sources/request_gate.hpp"

/// The requests for a file on a server. Each is repeated after a server error or a broken connection, as
/// RetryRule decides.
namespace shoal::sources {

/// Where the URL of a file has redirected to. For any thread.
class Redirect {
  public:
    /// Empty while it is unknown.
    [[nodiscard]] std::string target() const {
        const Lock lock(mutex_);
        return target_;
    }
    void set_target(std::string url) {
        const Lock lock(mutex_);
        target_ = std::move(url);
    }

  private:
    mutable Mutex mutex_;
    std::string target_ SHOAL_GUARDED_BY(mutex_);
};

/// Sends a GET with these headers, and returns and throws as fetch::send().
using SendGet =
    std::function<fetch::HttpHead(const std::vector<std::string>& headers, const fetch::HttpSink&)>;

struct RemoteFile {
    std::string label;  ///< as the user wrote it, for messages
    std::string url;
    std::string no_key_advice{};  ///< for status 401 and 403; may be empty
    /// Adds credentials to each attempt; may be null. It is called only if the scheme, host and port are
    /// those of `url`. If it turns libcurl's redirects off, each redirect becomes a new request.
    std::function<void(fetch::HttpRequest&)> authorize{};
    /// Runs before each attempt, to renew credentials that are about to expire; may be null.
    std::function<void(const Stopped&)> renew{};
    /// Its Version comes from a listing, so only the length and a listed ETag are compared.
    bool listed = false;
    /// It is in an object store, which may decompress it unless the request accepts gzip.
    bool is_object = false;
    /// Sees the head of each response with content; may be null.
    std::function<void(const fetch::HttpHead&)> on_content{};
    /// Requests go to its target instead of `url`. A target that refuses them is forgotten. May be null.
    std::shared_ptr<Redirect> redirect{};
    /// Is shared with the other files of the source. If it is null, a request has five retries of its own.
    std::shared_ptr<RequestGate> gate{};
    std::shared_ptr<const Authorities> authorities{};  ///< null: those of the environment
    fetch::Route route = fetch::Route::kFile;
    /// Makes each attempt in place of `url` and `authorize`; may be null.
    SendGet send{};
};

/// A URL for messages, since its query may hold a signature.
inline std::string without_query(const std::string& url) {
    return url.substr(0, url.find('?'));
}

/// What a server tells one content from another by.
struct Version {
    std::uint64_t length = 0;
    std::string etag;
    std::string last_modified;

    [[nodiscard]] std::string text() const { return etag + last_modified; }
};

/// The server has sent another version of the file, or has refused the expected one. The exit code is
/// kMismatch.
struct OtherVersion : Error {
    OtherVersion(const RemoteFile& file, const std::string& why)
        : Error(ExitCode::kMismatch, file.label, why, "try again when nothing is writing to it") {}
};

/// Asks for the first bytes of a file. The response has status 200 or 206, and its body may be longer or
/// shorter. Throws Refused, and Error: kNoPeer if the server is unreachable, kFailed if the file is empty.
fetch::HttpAnswer read_beginning(const RemoteFile& file, const Stopped& stopped, std::size_t bytes = 1);

/// Returns an empty string if the response is no redirect to an HTTP URL.
std::string redirect_target(const fetch::HttpHead& head);

/// Whether a response with content is a part of the file. Some servers send one with status 200.
bool is_partial(const fetch::HttpHead& head);

/// Of a response with content. Throws Error (kFailed) if that does not have the file's size.
Version version_of(const RemoteFile& file, const fetch::HttpHead& head);

/// Sends a HEAD request, and returns the first response that is successful or redirects to another server.
/// Its `url` is then the target of that redirect. Throws Refused, and Error (kNoPeer).
fetch::HttpHead read_head(const RemoteFile& file, const std::vector<std::string>& headers,
                          const Stopped& stopped);

/// Downloads a listing or another API response into memory. Throws as read_head().
fetch::HttpAnswer read_document(const RemoteFile& file, const Stopped& stopped);

/// Returns the query of the link to the next page (RFC 8288). Its server is ignored, because another one must
/// not get the credentials.
std::optional<std::string> next_page_query(const fetch::HttpHead& head);

/// Throws OtherVersion where they differ.
void require_same(const RemoteFile& file, const Version& before, const Version& now);

/// Passes each byte from `begin` up to `end` to `take`, once and in order. Throws as read_head() and
/// require_same(). `take` must send no request through the same gate.
void download(const RemoteFile& file, const Version& expected, std::uint64_t begin, std::uint64_t end,
              const hashing::ByteSink& take, const Stopped& stopped);

}  // namespace shoal::sources
