#pragma once

#include <atomic>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "client/mirror/web/failure.hpp"
#include "common/http/message.hpp"
#include "common/posix/file_descriptor.hpp"

namespace shoal::mirror {

using Headers = std::map<std::string, std::string>;  ///< by lower-case name

struct ByteRange {
    std::uint64_t begin = 0;
    std::uint64_t end = 0;
    bool operator==(const ByteRange&) const = default;
};

/// The decoded fields of a query or form, in their order.
std::vector<std::pair<std::string, std::string>> parse_query(std::string query);

inline constexpr const char* kReadOnly = "the mirror is read-only: write to the upstream itself";

/// The body of an error response of S3.
std::string s3_error_document(std::string_view code, std::string_view message);

/// One request of a client and its response, on a thread that may block.
/// The sending functions throw Disconnected.
class Exchange {
  public:
    Exchange(const http::Request& request, const std::atomic<bool>& stopping);
    void attach(FileDescriptor socket) { socket_ = std::move(socket); }
    [[nodiscard]] int socket() const { return socket_.get(); }
    /// Returns the socket if the response is complete, and the client may send another request.
    std::optional<FileDescriptor> take_idle_socket();

    const std::string method;
    const std::string path;  ///< still escaped, like the query
    const std::string query;
    const std::string body;
    const Endpoint remote;  ///< of the client
    /// Repeated headers are joined by commas. Returns an empty string for a missing one.
    [[nodiscard]] std::string header(const std::string& name) const;
    [[nodiscard]] const Headers& headers() const { return headers_; }
    /// Returns the decoded value, or an empty string.
    [[nodiscard]] std::string parameter(std::string_view name) const;
    /// The same for a form in the body.
    [[nodiscard]] std::string form_field(std::string_view name) const;
    /// Whether it asks for the API's version, as podman and Docker do at the start of a pull.
    [[nodiscard]] bool is_ping() const { return path == "/v2" || path == "/v2/"; }
    [[nodiscard]] bool is_ollama() const { return header("user-agent").starts_with("ollama/"); }
    /// Only containerd names the registry in `ns`. It repeats any failed request with its next host.
    [[nodiscard]] bool is_containerd() const { return !parameter("ns").empty(); }
    /// "http://HOST:PORT", as the client has addressed the mirror.
    [[nodiscard]] std::string origin() const { return "http://" + header("host"); }

    /// The label under which a failure is counted.
    std::string upstream;
    /// If it is set, refuse() sends an error of S3 with this code.
    std::string s3_error;
    /// Sent with any response, except that WWW-Authenticate needs the status 401.
    Headers response_headers;
    [[nodiscard]] bool has_begun() const { return status_ != 0; }
    /// 0 until the response has begun.
    [[nodiscard]] long status() const { return status_; }
    [[nodiscard]] bool is_disconnected() const;
    [[nodiscard]] std::function<bool()> stopped() const {
        return [this] { return is_disconnected(); };
    }
    /// @param start  of the body, which goes into the same packet
    void send_head(long status, std::optional<std::uint64_t> length, std::string_view start = {});
    /// Prepares the head for a range of some content, or for all of it. The next send() begins with that
    /// head, so that a failure before it still has a status.
    void prepare_head(std::optional<ByteRange> range, std::uint64_t size);
    void send(std::string_view bytes);
    void send_file(int file, std::uint64_t begin, std::uint64_t end);
    /// Sends a whole response.
    void respond(long status, std::string_view content);
    /// Sends an error in a form that the client shows.
    void refuse(long status, const std::string& message);

  private:
    /// @param flags  of send(2)
    void write(std::string_view bytes, int flags);
    /// Takes the result of a write. Waits if the socket was full, and returns the number of bytes written.
    std::size_t written(ssize_t result) const;

    Headers headers_;
    const std::atomic<bool>& stopping_;
    FileDescriptor socket_;
    bool keeps_alive_;
    std::optional<ByteRange> range_;  ///< this and the next: of prepare_head()
    std::uint64_t size_ = 0;
    std::uint64_t unsent_ = 0;  ///< of the body
    long status_ = 0;
    std::string reason_;  ///< replaces the usual phrase after the status
};

}  // namespace shoal::mirror
