#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "sources/remote_file.hpp"

namespace shoal::sources {

/// One request for a RemoteFile with all its attempts: it authorizes them, follows redirects, and retries.
class RemoteRequest {
  public:
    /// What a request asks for, and what becomes of the content. Each attempt uses it anew.
    class Reader {
      public:
        virtual ~Reader() = default;
        /// Begins an attempt.
        virtual std::vector<std::string> headers() = 0;
        /// Of a response with status 200 or 206.
        virtual void take_head(const fetch::HttpHead&) {}
        /// Returns whether more is wanted.
        virtual bool take_body(std::string_view bytes) = 0;
        /// This attempt has brought bytes that the next one will not ask for.
        [[nodiscard]] virtual bool has_advanced() const { return false; }
        /// Nothing is missing, even if the connection broke.
        [[nodiscard]] virtual bool is_complete() const { return false; }
        /// Throws Error (kNoPeer) if a response that has ended properly was too short.
        virtual void require_complete() const {}
    };
    enum class Kind : std::uint8_t {
        kHead,       ///< see read_head()
        kDocument,   ///< gives up soon on an unreachable server, because most often the address is wrong
        kBeginning,  ///< the same, for a file's content
        kContent
    };

    RemoteRequest(const RemoteFile& file, Kind kind, Reader& reader, const Stopped& stopped);

    /// Returns the head of the last response. Throws Refused, Error, and what the reader throws.
    fetch::HttpHead run();
    /// Closes the calling thread's idle connections, so that a load balancer chooses a server again.
    static void close_idle_connections();

  private:
    /// Makes one attempt, with its redirects. The answer has a body only if it is an error.
    fetch::HttpAnswer send(std::string url);
    fetch::HttpHead send_reusing_connection(const fetch::HttpRequest& request,
                                            const fetch::HttpSink& sink) const;
    /// Returns the URL with which an attempt continues after this response, or an empty string.
    std::string next_url(const fetch::HttpRequest& request, const fetch::HttpHead& head);
    [[nodiscard]] bool is_own(const std::string& url) const;
    /// Each returns whether to make another attempt.
    bool retries(RequestGate::Attempt& attempt, const Error& failure, bool is_outage) const;
    bool retries(RequestGate::Attempt& attempt, const Refused& refused, const std::string& url);

    const RemoteFile& file_;
    const Kind kind_;
    Reader& reader_;
    const Stopped& stopped_;
    bool uses_redirect_ = true;
    bool accepts_gzip_ = false;
    bool has_content_ = false;  ///< the response of this attempt
    bool in_reader_ = false;    ///< what is thrown there is no failure of the connection
};

}  // namespace shoal::sources
