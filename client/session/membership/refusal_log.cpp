#include "client/session/membership/refusal_log.hpp"

#include <openssl/err.h>
#include <openssl/ssl.h>

#include <boost/asio/ssl/error.hpp>
#include <chrono>
#include <map>
#include <string_view>

#include "common/base/log.hpp"
#include "common/base/mutex.hpp"

namespace shoal::client {

TlsFailure tls_failure(const libtorrent::error_code& error) {
    if (error.category() != boost::asio::error::get_ssl_category()) return TlsFailure::kNone;
    switch (ERR_GET_REASON(static_cast<unsigned long>(error.value()))) {
        case SSL_R_WRONG_VERSION_NUMBER:
        case SSL_R_PACKET_LENGTH_TOO_LONG:
        case SSL_R_UNEXPECTED_RECORD:
            return TlsFailure::kNoTls;
        default:
            return TlsFailure::kOtherSecret;
    }
}

void log_refusal(const Endpoint& peer, const char* why) {
    using Clock = std::chrono::steady_clock;
    static Mutex mutex;
    static std::map<std::string_view, Clock::time_point> next_line;
    const Lock lock(mutex);
    const Clock::time_point now = Clock::now();
    if (now < next_line[why]) return;
    next_line[why] = now + std::chrono::minutes(1);
    log::warning("refused a peer that is not a member", {{"peer", peer.to_string()}, {"why", why}});
}

void log_refusal(const Endpoint& peer, TlsFailure failure) {
    if (failure == TlsFailure::kNoTls)
        log_refusal(
            peer,
            "it does not use TLS: it is a standard client that is not admitted, another program, or a "
            "host with an old version or fleet file");
    else if (failure == TlsFailure::kOtherSecret)
        log_refusal(peer,
                    "the TLS handshake failed: it has a different secret, or is not shoal; copy the current "
                    "fleet file to both hosts");
}

}  // namespace shoal::client
