#include "tracker/shared/redis_stream.hpp"

#include <hiredis/hiredis.h>
#include <openssl/err.h>
#include <openssl/ssl.h>
#include <openssl/x509v3.h>
#include <sys/socket.h>
#include <sys/time.h>

#include <algorithm>
#include <cerrno>
#include <limits>
#include <string>
#include <system_error>
#include <utility>

#include "common/net/ip_address.hpp"
#include "tracker/shared/redis_connection.hpp"

namespace shoal::tracker {
namespace {

using Kind = RedisFailure::Kind;

timeval to_timeval(std::chrono::milliseconds time) {
    return {time.count() / 1000, time.count() % 1000 * 1000};
}

std::string tls_error() {
    const char* reason = ::ERR_reason_error_string(::ERR_peek_last_error());
    return reason == nullptr ? "the server closed the connection" : reason;
}

int to_int(std::size_t size) {
    return static_cast<int>(std::min<std::size_t>(size, std::numeric_limits<int>::max()));
}

}  // namespace

void RedisStream::Deleter::operator()(ssl_st* tls) const {
    ::SSL_free(tls);
}

RedisStream::RedisStream(const RedisNode& node, const std::optional<RedisTls>& tls,
                         std::chrono::milliseconds timeout) {
    const std::unique_ptr<redisContext, void (*)(redisContext*)> context(
        ::redisConnectWithTimeout(node.host.c_str(), node.port, to_timeval(timeout)), &::redisFree);
    if (!context) throw RedisFailure(Kind::kAway, "out of memory");
    if (context->err != 0 || ::redisSetTimeout(context.get(), to_timeval(timeout)) != REDIS_OK)
        throw RedisFailure(Kind::kAway, context->errstr);
    socket_ = FileDescriptor(std::exchange(context->fd, -1));
    if (tls) begin_tls(node, *tls);
}

void RedisStream::begin_tls(const RedisNode& node, const RedisTls& options) {
    ::ERR_clear_error();
    const std::unique_ptr<SSL_CTX, void (*)(SSL_CTX*)> context(::SSL_CTX_new(::TLS_client_method()),
                                                               &::SSL_CTX_free);
    if (!context) throw RedisFailure(Kind::kAway, "out of memory");
    ::SSL_CTX_set_min_proto_version(context.get(), TLS1_2_VERSION);
    ::SSL_CTX_set_verify(context.get(), SSL_VERIFY_PEER, nullptr);
    const int trusted = options.ca_file.empty()
                            ? ::SSL_CTX_set_default_verify_paths(context.get())
                            : ::SSL_CTX_load_verify_file(context.get(), options.ca_file.c_str());
    if (trusted != 1)
        throw RedisFailure(Kind::kRefused,
                           "--shared-ca " + options.ca_file + " contains no certificate: " + tls_error());
    tls_.reset(::SSL_new(context.get()));
    if (!tls_ || ::SSL_set_fd(tls_.get(), socket_.get()) != 1)
        throw RedisFailure(Kind::kAway, "out of memory");
    if (IpAddress::parse(node.host)) {
        ::X509_VERIFY_PARAM_set1_ip_asc(::SSL_get0_param(tls_.get()), node.host.c_str());
    } else {
        ::SSL_set1_host(tls_.get(), node.host.c_str());
        std::string name = node.host;
        // What SSL_set_tlsext_host_name() is, without its cast.
        ::SSL_ctrl(tls_.get(), SSL_CTRL_SET_TLSEXT_HOSTNAME, TLSEXT_NAMETYPE_host_name, name.data());
    }
    const int result = ::SSL_connect(tls_.get());
    if (result == 1) return;
    if (const long verified = ::SSL_get_verify_result(tls_.get()); verified != X509_V_OK)
        throw RedisFailure(Kind::kRefused, std::string("the server's certificate is not trusted: ") +
                                               ::X509_verify_cert_error_string(verified));
    if (::SSL_get_error(tls_.get(), result) == SSL_ERROR_SSL)
        throw RedisFailure(Kind::kRefused, "the TLS handshake failed: " + tls_error());
    // To a Redis without TLS our greeting is a line that has not ended.
    if (errno == EAGAIN)
        throw RedisFailure(Kind::kAway,
                           "the TLS handshake timed out: use redis:// if the server does not use TLS");
    fail(result);
}

void RedisStream::write(std::string_view bytes) {
    while (!bytes.empty()) {
        ::ERR_clear_error();
        const ssize_t size = tls_ ? ::SSL_write(tls_.get(), bytes.data(), to_int(bytes.size()))
                                  : ::send(socket_.get(), bytes.data(), bytes.size(), MSG_NOSIGNAL);
        if (size > 0) {
            bytes.remove_prefix(static_cast<std::size_t>(size));
        } else if (tls_ || errno != EINTR) {
            fail(static_cast<int>(size));
        }
    }
}

std::size_t RedisStream::read(char* to, std::size_t size) {
    for (;;) {
        ::ERR_clear_error();
        errno = 0;
        const ssize_t got =
            tls_ ? ::SSL_read(tls_.get(), to, to_int(size)) : ::recv(socket_.get(), to, size, 0);
        if (got > 0) return static_cast<std::size_t>(got);
        if (tls_ || got == 0 || errno != EINTR) fail(static_cast<int>(got));
    }
}

void RedisStream::fail(int result) const {
    const int error = errno;
    const int kind = tls_ ? ::SSL_get_error(tls_.get(), result) : SSL_ERROR_SYSCALL;
    if (error == EAGAIN && kind != SSL_ERROR_SSL && kind != SSL_ERROR_ZERO_RETURN)
        throw RedisFailure(Kind::kAway, "timed out waiting for a reply");
    if (kind == SSL_ERROR_SSL) throw RedisFailure(Kind::kAway, "the TLS connection failed: " + tls_error());
    if (result == 0 || error == 0) throw RedisFailure(Kind::kAway, "the server closed the connection");
    throw RedisFailure(Kind::kAway, std::generic_category().message(error));
}

}  // namespace shoal::tracker
