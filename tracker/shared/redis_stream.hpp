#pragma once

#include <chrono>
#include <cstddef>
#include <memory>
#include <optional>
#include <string_view>

#include "common/posix/file_descriptor.hpp"
#include "tracker/shared/redis_address.hpp"

struct ssl_st;

namespace shoal::tracker {

/// The bytes to and from one Redis, as they are or over TLS (hiredis 0.14, which Debian 12 has, knows no
/// TLS). Throws RedisFailure.
class RedisStream {
  public:
    /// Connects.
    /// @param timeout  of connecting, and of each call
    RedisStream(const RedisNode& node, const std::optional<RedisTls>& tls, std::chrono::milliseconds timeout);

    void write(std::string_view bytes);
    /// Waits for some bytes.
    /// @return how many came, one at least
    std::size_t read(char* to, std::size_t size);

  private:
    struct Deleter {
        void operator()(ssl_st* tls) const;
    };
    void begin_tls(const RedisNode& node, const RedisTls& options);
    /// @param result  of a call that failed
    [[noreturn]] void fail(int result) const;

    FileDescriptor socket_;
    std::unique_ptr<ssl_st, Deleter> tls_;
};

}  // namespace shoal::tracker
