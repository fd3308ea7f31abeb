#include "tracker/shared/redis_connection.hpp"

#include <fmt/compile.h>
#include <fmt/format.h>
#include <hiredis/hiredis.h>

#include <array>
#include <iterator>
#include <utility>

namespace shoal::tracker {
namespace {

// What commands and replies need is mostly less, and is kept: memory that comes and goes twenty times a
// second costs more than to use it.
constexpr std::size_t kKeptMemory = 64 * 1024;

/// By the first word of an error that Redis replies.
RedisFailure::Kind kind_of(std::string_view error) {
    for (const char* word : {"WRONGPASS", "NOAUTH", "NOPERM", "DENIED", "WRONGTYPE", "ERR invalid password",
                             "ERR DB index", "ERR unknown command", "ERR AUTH", "ERR Client sent AUTH"}) {
        if (error.starts_with(word)) return RedisFailure::Kind::kRefused;
    }
    return RedisFailure::Kind::kAway;
}

void refuse_error(const redisReply& reply) {
    if (reply.type != REDIS_REPLY_ERROR) return;
    const std::string_view error(reply.str, static_cast<std::size_t>(reply.len));
    // The first sentence: Redis' protected mode writes a page.
    throw RedisFailure(kind_of(error), std::string(error.substr(0, error.find(". "))));
}

}  // namespace

void RedisReplyDeleter::operator()(redisReply* reply) const {
    ::freeReplyObject(reply);
}

void RedisConnection::Deleter::operator()(redisReader* reader) const {
    ::redisReaderFree(reader);
}

std::string_view text_of(const redisReply& reply) {
    if (reply.type != REDIS_REPLY_STRING && reply.type != REDIS_REPLY_STATUS)
        throw RedisFailure(RedisFailure::Kind::kAway, "unexpected reply, expected a string");
    return {reply.str, static_cast<std::size_t>(reply.len)};
}

std::int64_t integer_of(const redisReply& reply) {
    if (reply.type != REDIS_REPLY_INTEGER)
        throw RedisFailure(RedisFailure::Kind::kAway, "unexpected reply, expected an integer");
    return reply.integer;
}

std::vector<const redisReply*> list_of(const redisReply& reply) {
    if (reply.type == REDIS_REPLY_NIL) return {};
    if (reply.type != REDIS_REPLY_ARRAY)
        throw RedisFailure(RedisFailure::Kind::kAway, "unexpected reply, expected an array");
    return {reply.element, reply.element + reply.elements};
}

std::vector<std::pair<std::string_view, std::string_view>> pairs_of(const redisReply& reply) {
    const auto elements = list_of(reply);
    std::vector<std::pair<std::string_view, std::string_view>> pairs;
    for (std::size_t i = 0; i + 1 < elements.size(); i += 2)
        pairs.emplace_back(text_of(*elements[i]), text_of(*elements[i + 1]));
    return pairs;
}

RedisConnection::RedisConnection(const RedisNode& node, std::chrono::milliseconds timeout,
                                 const std::optional<RedisTls>& tls)
    : stream_(node, tls, timeout), reader_(::redisReaderCreate()) {
    if (!reader_) throw RedisFailure(RedisFailure::Kind::kAway, "out of memory");
    reader_->maxbuf = kKeptMemory;
}

RedisReply RedisConnection::command(const Arguments& arguments) {
    append(arguments);
    return read();
}

void RedisConnection::append(const Arguments& arguments) {
    const auto head = [this](char kind, std::size_t number) {
        fmt::format_to(std::back_inserter(commands_), FMT_COMPILE("{}{}\r\n"), kind, number);
    };
    head('*', arguments.size());
    for (const std::string_view argument : arguments) {
        head('$', argument.size());
        commands_ += argument;
        commands_ += "\r\n";
    }
}

RedisReply RedisConnection::read() {
    if (!commands_.empty()) {
        stream_.write(commands_);
        commands_.clear();
        if (commands_.capacity() > kKeptMemory) commands_ = {};
    }
    void* raw = nullptr;
    std::array<char, 16 * 1024> part;
    while (::redisReaderGetReply(reader_.get(), &raw) == REDIS_OK && raw == nullptr) {
        const std::size_t size = stream_.read(part.data(), part.size());
        if (::redisReaderFeed(reader_.get(), part.data(), size) != REDIS_OK) break;
    }
    if (raw == nullptr) throw RedisFailure(RedisFailure::Kind::kAway, reader_->errstr);
    RedisReply reply(static_cast<redisReply*>(raw));
    refuse_error(*reply);
    if (reply->type == REDIS_REPLY_ARRAY) {
        for (const redisReply* element : list_of(*reply)) refuse_error(*element);  // EXEC's
    }
    return reply;
}

void scan_keys(RedisConnection& connection, std::string_view prefix,
               const std::function<void(const std::vector<std::string_view>&)>& each) {
    const std::string pattern = std::string(prefix) + "*";
    std::string cursor = "0";
    do {
        const RedisReply reply = connection.command({"SCAN", cursor, "MATCH", pattern, "COUNT", "1000"});
        const auto elements = list_of(*reply);
        if (elements.size() != 2)
            throw RedisFailure(RedisFailure::Kind::kAway, "unexpected reply, expected a cursor");
        cursor = std::string(text_of(*elements[0]));
        std::vector<std::string_view> found;
        for (const redisReply* key : list_of(*elements[1]))
            found.push_back(text_of(*key).substr(prefix.size()));
        each(found);
    } while (cursor != "0");
}

}  // namespace shoal::tracker
