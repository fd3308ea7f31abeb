#pragma once

#include <array>
#include <cstddef>
#include <exception>
#include <memory>
#include <string>
#include <vector>

#include "common/fetch/http_request.hpp"
#include "common/net/fleet_tls.hpp"
#include "common/net/libcurl.hpp"

namespace shoal::fetch {

/// A new handle. Throws Error (kFailed) about `url` if libcurl does not start.
std::shared_ptr<CURL> open_curl(const std::string& url);

/// One request with its answer, as libcurl's handle: whoever performs that tells finish() how it ended.
class Exchange {
  public:
    Exchange(HttpRequest request, HttpSink sink, std::shared_ptr<CURL> curl);
    Exchange(const Exchange&) = delete;
    Exchange& operator=(const Exchange&) = delete;
    /// Leaves the handle with its connections, for another request.
    ~Exchange() { libcurl().easy_reset(curl_.get()); }

    [[nodiscard]] CURL* handle() const { return curl_.get(); }
    /// Returns and throws as send().
    HttpHead finish(CURLcode result);

  private:
    void require_fleet_tracker();
    void add_header(const std::string& header);
    /// True where the body is wanted.
    bool give_head();
    [[nodiscard]] std::string last_url() const;
    static std::size_t take_header(const char* data, std::size_t, std::size_t size, void* self);
    static std::size_t take_body(const char* data, std::size_t, std::size_t size, void* self);
    static int check_stop(void* self, curl_off_t, curl_off_t, curl_off_t, curl_off_t);
    static curl_socket_t open_socket(void* self, curlsocktype, curl_sockaddr* to);
    static int watch_handshake(CURL*, curl_infotype type, char* data, std::size_t size, void* self);
    static int note_socket(void* self, curl_socket_t socket, curlsocktype);
    static int check_server(void* self, char* address, char*, int, int local_port);

    HttpRequest request_;
    HttpSink sink_;
    std::shared_ptr<CURL> curl_;
    std::unique_ptr<curl_slist, decltype(&curl_slist_free_all)> headers_{nullptr, libcurl().slist_free_all};
    std::array<char, CURL_ERROR_SIZE> detail_{};
    HttpHead head_;
    std::vector<curl_socket_t> new_sockets_;                 ///< libcurl may try several addresses at once
    const fleet_tls::Failure* handshake_failure_ = nullptr;  ///< applies if the handshake fails
    bool head_given_ = false;
    bool enough_ = false;        ///< the sink wants no more
    std::exception_ptr failed_;  ///< of the sink: libcurl is C, and must not be thrown through
};

}  // namespace shoal::fetch
