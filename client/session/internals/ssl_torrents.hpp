#pragma once

#include <openssl/ssl.h>

#include <chrono>
#include <functional>
#include <libtorrent/session_handle.hpp>
#include <libtorrent/socket.hpp>
#include <libtorrent/torrent_handle.hpp>
#include <map>
#include <memory>

namespace shoal::client::internals {

/// Makes ordinary torrents SSL torrents. libtorrent 2.0 does that only for a manifest with `ssl-cert`, which
/// changes the info-hash, rules out magnet links, and replaces the authorities of HTTPS trackers and web
/// seeds. These torrents share the session's HTTPS context instead, so the owner must give each peer
/// connection its credentials. Belongs to the network thread.
class SslTorrents {
  public:
    using Clock = std::chrono::steady_clock;

    /// @param prepare  is called for each incoming connection before its handshake; an exception refuses it
    SslTorrents(lt::session_handle session, std::function<void(SSL*)> prepare);
    SslTorrents(const SslTorrents&) = delete;
    SslTorrents& operator=(const SslTorrents&) = delete;

    /// Affects new connections and announces.
    void set_ssl(const lt::torrent_handle& torrent, bool ssl);

    /// Closes incoming connections whose handshake a call at least `limit` ago has seen. libtorrent would
    /// wait for them without a limit.
    void expire_handshakes(Clock::time_point now, Clock::duration limit);

  private:
    struct SpareContexts;
    class ContextLoan;

    static int on_client_hello(SSL* connection, int* alert, void* self);

    lt::session_handle session_;
    std::function<void(SSL*)> prepare_;
    SSL_CTX* context_;
    std::shared_ptr<SpareContexts> spare_;
    std::map<lt::tcp::endpoint, Clock::time_point> handshakes_;
};

}  // namespace shoal::client::internals
