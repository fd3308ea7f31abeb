#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/error.hpp"
#include "common/fetch/http_request.hpp"
#include "sources/content_source.hpp"

/// The requests for a file on a server. Each is repeated after a server error or a broken connection.
namespace shoal::sources {

/// Sends a GET with these headers, and returns and throws as fetch::send().
using SendGet =
    std::function<fetch::HttpHead(const std::vector<std::string>& headers, const fetch::HttpSink&)>;

struct RemoteFile {
    std::string label;  ///< as the user wrote it, for messages
    std::string url;
    std::string no_key_advice{};  ///< for status 401 and 403; may be empty
    /// Adds credentials to each attempt; may be null. If it turns libcurl's redirects off, each redirect
    /// becomes a new request, for which it is called only if the scheme, host and port are those of `url`.
    std::function<void(fetch::HttpRequest&)> authorize{};
    /// Its Version comes from a listing, so only the length and a listed ETag are compared.
    bool listed = false;
    /// Sees the head of each response with content; may be null.
    std::function<void(const fetch::HttpHead&)> on_content{};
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

/// The server has answered with an error status.
class Refused : public Error {
  public:
    /// @param body  of the answer, where an object store names the error
    Refused(const RemoteFile& file, long status, const std::string& reason, const std::string& body);

    /// The same, but it also reads the error name that a Hugging Face hub sends as a header.
    Refused(const RemoteFile& file, const fetch::HttpHead& head, const std::string& body);

    /// "403 Forbidden (AccessDenied)"
    [[nodiscard]] const std::string& answer() const { return answer_; }
    /// Asking again would not help, but asking otherwise may.
    [[nodiscard]] bool is_final() const { return is_final_; }

  private:
    std::string answer_;
    bool is_final_;
};

/// Asks for the first byte. Throws Refused, and Error: kNoPeer if the server is unreachable, kFailed if it
/// cannot be a web seed.
Version look(const RemoteFile& file, const Stopped& stopped);

/// Downloads a listing or another API response into memory. Throws as look().
fetch::HttpAnswer read_document(const RemoteFile& file, const Stopped& stopped);

/// Returns the query of the link to the next page (RFC 8288). Its server is ignored, because another one must
/// not get the credentials.
std::optional<std::string> next_page_query(const fetch::HttpHead& head);

/// Throws Error (kMismatch) where they differ.
void require_same(const RemoteFile& file, const Version& before, const Version& now);

/// Passes each byte from `begin` up to `end` to `take`, once and in order. Throws as the two above.
void download(const RemoteFile& file, const Version& expected, std::uint64_t begin, std::uint64_t end,
              const hashing::ByteSink& take, const Stopped& stopped);

}  // namespace shoal::sources
