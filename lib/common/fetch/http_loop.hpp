#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "common/base/error.hpp"
#include "common/fetch/http_request.hpp"

namespace shoal::fetch {

/// Requests whose answers come later, as news that names the request.
class HttpRequests {
  public:
    using Id = std::uint64_t;

    virtual ~HttpRequests() = default;
    /// Its one piece of news is the answer, with a body of at most `most` bytes.
    virtual Id ask(HttpRequest request, std::size_t most) = 0;
    /// Gives the body as it comes, where the status is 200. A server may be silent for ever: the caller
    /// knows how long is too long.
    virtual Id listen(HttpRequest request) = 0;
    /// There is no news of it any more.
    virtual void cancel(Id id) = 0;
};

/// Requests side by side on one thread, for an event loop that must not wait for any of them. Hundreds that
/// wait for a server's next event cost nothing. Used from one thread.
class HttpLoop final : public HttpRequests {
  public:
    struct News {
        Id id = 0;
        std::string body;  ///< of a stream what came since the last news, else all of it
        bool over = false;
        HttpHead head;               ///< of an answer that is over
        std::optional<Error> error;  ///< why there is none; with what send() throws
    };

    /// @param connections  to one server at a time, what is asked beyond waits; 0: as many as are asked for
    /// @param authorize  is called on the loop's thread as each request starts
    explicit HttpLoop(long connections = 0, Authorize authorize = {});
    HttpLoop(const HttpLoop&) = delete;
    HttpLoop& operator=(const HttpLoop&) = delete;
    ~HttpLoop() override;  ///< abandons what is under way

    Id ask(HttpRequest request, std::size_t most) override;
    Id listen(HttpRequest request) override;
    void cancel(Id id) override;

    /// Readable while there is news.
    [[nodiscard]] int file_descriptor() const;
    std::vector<News> take();

  private:
    class Worker;
    std::unique_ptr<Worker> worker_;
    Id last_ = 0;
};

}  // namespace shoal::fetch
