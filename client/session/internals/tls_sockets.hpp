#pragma once

#include <openssl/ssl.h>

#include <boost/asio/ssl/context.hpp>
#include <chrono>
#include <functional>
#include <libtorrent/peer_connection_handle.hpp>
#include <libtorrent/session_handle.hpp>
#include <libtorrent/socket.hpp>
#include <list>
#include <memory>
#include <vector>

/// TLS for the peer connections of ordinary torrents. libtorrent has it only for a manifest with `ssl-cert`,
/// which changes the info-hash, rules out magnet links, and takes a port of its own. Everything here belongs
/// to the network thread.
namespace shoal::client::internals {

/// The context of the session's HTTPS trackers and web seeds.
SSL_CTX* https_context(const lt::session_handle& session);

/// Gives a new outgoing TCP connection a TLS socket. Call it from the first plugin's new_connection().
void dial_with_tls(const lt::peer_connection_handle& connection, boost::asio::ssl::context& context);

/// Accepts the connections to a session's plain TCP ports in its place. It passes on those that begin with a
/// TLS handshake once that has succeeded, and the others as they are.
class TlsListener : public std::enable_shared_from_this<TlsListener> {
  public:
    struct Owner {
        std::function<bool(const lt::address&)> accepts_plain;
        /// @param error  of the handshake, or none if the peer has not begun one
        std::function<void(const lt::tcp::endpoint&, const lt::error_code& error)> on_refusal;
    };

    /// @param context  must outlive the session's connections
    TlsListener(const lt::session_handle& session, boost::asio::ssl::context& context, Owner owner);

    /// Takes over the ports that the session has opened since the last call.
    void take_ports();
    /// Closes the connections that have waited so long for their first bytes or for their handshake.
    void close_older_than(std::chrono::steady_clock::duration age);

  private:
    struct Caller;
    using Port = std::shared_ptr<lt::tcp::acceptor>;

    void accept(const Port& port);
    /// Keeps the session's limit on connections. Those that have waited longest go, so that idle ones cannot
    /// keep members out.
    void make_room();
    void await_first_bytes(const std::shared_ptr<Caller>& caller);
    void shake_hands(const std::shared_ptr<Caller>& caller);

    lt::aux::session_impl& session_;
    boost::asio::ssl::context& context_;
    Owner owner_;
    std::vector<std::weak_ptr<lt::tcp::acceptor>> ports_;
    std::list<std::weak_ptr<Caller>> callers_;  ///< the oldest first
};

}  // namespace shoal::client::internals
