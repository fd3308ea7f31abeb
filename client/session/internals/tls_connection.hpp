#pragma once

#include <openssl/ssl.h>

#include <libtorrent/peer_connection_handle.hpp>

namespace shoal::client::internals {

/// Returns null for a connection that has ended or does not use TLS. For the network thread.
SSL* tls_connection(const lt::peer_connection_handle& connection);

}  // namespace shoal::client::internals
