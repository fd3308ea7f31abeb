#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "tracker/shared/redis_address.hpp"
#include "tracker/shared/redis_stream.hpp"

struct redisReader;
struct redisReply;

namespace shoal::tracker {

/// Redis did not do what it was asked.
class RedisFailure : public std::runtime_error {
  public:
    /// Whether waiting may help. It does not against a wrong password, other data, or an old version.
    enum class Kind { kAway, kRefused };
    RedisFailure(Kind kind, const std::string& why) : std::runtime_error(why), kind_(kind) {}
    [[nodiscard]] Kind kind() const { return kind_; }

  private:
    Kind kind_;
};

struct RedisReplyDeleter {
    void operator()(redisReply* reply) const;
};
using RedisReply = std::unique_ptr<redisReply, RedisReplyDeleter>;

/// What a strict reader accepts of a reply; each throws RedisFailure (kAway) for another type.
std::string_view text_of(const redisReply& reply);
std::int64_t integer_of(const redisReply& reply);
/// The elements of a list; none for nil.
std::vector<const redisReply*> list_of(const redisReply& reply);
/// The fields of a hash, with their values.
std::vector<std::pair<std::string_view, std::string_view>> pairs_of(const redisReply& reply);

/// One connection, with calls that block; hiredis reads the replies.
///
/// Two threads have nothing to do but to wait for Redis (see RedisStore, Follower), so an event loop would
/// only add states to them; and hiredis 0.14, which Debian 12 has, brings no adapter for Asio.
/// Used from one thread at a time. After a RedisFailure it is of no more use.
class RedisConnection {
  public:
    using Arguments = std::vector<std::string_view>;

    /// Connects. Throws RedisFailure.
    /// @param timeout  of connecting and of each reply
    RedisConnection(const RedisNode& node, std::chrono::milliseconds timeout,
                    const std::optional<RedisTls>& tls = std::nullopt);

    /// One command and its reply. Throws RedisFailure, also for an error that Redis replies.
    RedisReply command(const Arguments& arguments);
    /// Several commands in one go: each append() is answered by one read(), in order.
    void append(const Arguments& arguments);
    RedisReply read();

  private:
    struct Deleter {
        void operator()(redisReader* reader) const;
    };

    RedisStream stream_;
    std::unique_ptr<redisReader, Deleter> reader_;
    std::string commands_;  ///< that wait for the next read()
};

/// Calls `each` with what follows `prefix` in the name of every key that begins with it, in parts. Redis may
/// name one twice. Throws RedisFailure.
void scan_keys(RedisConnection& connection, std::string_view prefix,
               const std::function<void(const std::vector<std::string_view>&)>& each);

}  // namespace shoal::tracker
