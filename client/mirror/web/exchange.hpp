#pragma once

#include <atomic>
#include <map>
#include <optional>
#include <stdexcept>
#include <string>
#include <vector>

#include "common/http/message.hpp"
#include "common/posix/file_descriptor.hpp"

namespace shoal::mirror {

using Headers = std::map<std::string, std::string>;  ///< by lower-case name

/// An error with the status that the client gets, if the response has not begun.
struct HttpError : std::runtime_error {
    HttpError(long code, const std::string& message) : std::runtime_error(message), status(code) {}
    long status;
};

/// The client has disconnected, or the daemon is stopping.
struct Disconnected : std::runtime_error {
    Disconnected() : std::runtime_error("the client has disconnected") {}
};

/// One request of a client and its response, on a thread that may block. The connection is closed afterwards.
/// The sending functions throw Disconnected.
class Exchange {
  public:
    Exchange(const http::Request& request, const std::atomic<bool>& stopping);
    void attach(FileDescriptor socket) { socket_ = std::move(socket); }

    const std::string method;
    const std::string path;  ///< still escaped, like the query
    const std::string query;
    const std::string body;
    /// Repeated headers are joined by commas. Returns an empty string for a missing one.
    [[nodiscard]] std::string header(const std::string& name) const;
    /// Returns the decoded value, or an empty string.
    [[nodiscard]] std::string parameter(std::string_view name) const;
    /// "http://HOST:PORT", as the client has addressed the mirror.
    [[nodiscard]] std::string origin() const { return "http://" + header("host"); }

    /// Sent with any response.
    Headers response_headers;
    [[nodiscard]] bool has_begun() const { return begun_; }
    [[nodiscard]] bool is_disconnected() const;
    void send_head(long status, std::optional<std::uint64_t> length);
    void send(std::string_view bytes);
    void send_file(int file, std::uint64_t begin, std::uint64_t end);
    /// Sends a whole response.
    void respond(long status, std::string_view content);
    /// Sends an error in a form that both kinds of client show.
    void refuse(long status, const std::string& message);

  private:
    /// Takes the result of a write. Waits if the socket was full, and returns the number of bytes written.
    std::size_t written(ssize_t result) const;

    Headers headers_;
    const std::atomic<bool>& stopping_;
    FileDescriptor socket_;
    bool begun_ = false;
};

}  // namespace shoal::mirror
