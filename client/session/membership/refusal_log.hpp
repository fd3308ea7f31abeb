#pragma once

#include <libtorrent/error_code.hpp>

#include "common/net/ip_address.hpp"

/// Logs why a peer is not accepted as a member. Each cause gets at most one line a minute, so that an
/// outsider cannot fill the log. Thread-safe.
namespace shoal::client {

enum class TlsFailure { kNone, kNoTls, kOtherSecret };

/// @return kNone also for a connection that merely broke off
TlsFailure tls_failure(const libtorrent::error_code& error);

/// @param why  a literal
void log_refusal(const Endpoint& peer, const char* why);
/// Does nothing for kNone.
void log_refusal(const Endpoint& peer, TlsFailure failure);

}  // namespace shoal::client
