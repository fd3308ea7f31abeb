#include "client/session/internals/tls_sockets.hpp"

#include <algorithm>
#include <array>
#include <libtorrent/aux_/session_impl.hpp>
#include <optional>
#include <utility>

#include "client/session/internals/native_types.hpp"

namespace shoal::client::internals {
namespace {

using Clock = std::chrono::steady_clock;
using TlsSocket = lt_private::ssl_stream<lt::tcp::socket>;

/// Makes the session treat a socket as one that it has accepted itself. The library exports neither the
/// function for that nor the destructor of its argument, but its uTP sockets arrive through the same one.
template <typename Socket>
void hand_over(lt::aux::session_impl& session, Socket socket) {
    union Argument {
        explicit Argument(Socket&& own) { std::construct_at(&any, std::move(own)); }
        ~Argument() { std::destroy_at(stream_of<Socket>(&any)); }
        lt::aux::socket_type any;
    } argument(std::move(socket));
    const auto& incoming_connection = session.m_utp_socket_manager.m_cb;
    incoming_connection._M_invoker(incoming_connection._M_functor, std::move(argument.any));
}

/// A client's first record has the type 22 and a version from 3.1. An obfuscated BitTorrent handshake begins
/// with random bytes.
bool begins_tls(std::string_view received) {
    constexpr std::string_view kHandshake = "\x16\x03\x01";
    return kHandshake.starts_with(received.substr(0, 2)) && (received.size() < 3 || (received[2] & ~3) == 0);
}

}  // namespace

SSL_CTX* https_context(const lt::session_handle& session) {
    return session.native_handle()->m_ssl_ctx.native_handle();
}

void dial_with_tls(const lt::peer_connection_handle& connection, boost::asio::ssl::context& context) {
    lt::aux::socket_type& socket = connection.native_handle()->get_socket();
    auto* const plain = stream_of<lt::tcp::socket>(&socket);
    if (plain == nullptr) return;
    TlsSocket tls(std::move(*plain), context);
    std::destroy_at(plain);
    std::construct_at(&socket, std::move(tls));
}

struct TlsListener::Caller {
    explicit Caller(lt::tcp::socket accepted) : plain(std::move(accepted)) {}

    void close() {
        lt::error_code ignored;
        (tls ? tls->next_layer() : plain).close(ignored);
    }

    lt::tcp::socket plain;
    std::optional<TlsSocket> tls;
    lt::tcp::endpoint remote;
    std::array<char, 3> first{};
    const Clock::time_point since = Clock::now();
};

TlsListener::TlsListener(const lt::session_handle& session, boost::asio::ssl::context& context, Owner owner)
    : session_(*session.native_handle()), context_(context), owner_(std::move(owner)) {}

void TlsListener::take_ports() {
    std::erase_if(ports_, [](const auto& port) { return port.expired(); });
    for (const auto& listening : session_.m_listen_sockets) {
        Port& port = listening->sock;
        if (port == nullptr || listening->ssl == lt::aux::transport::ssl ||
            std::ranges::any_of(ports_, [&](const auto& own) { return own.lock() == port; }))
            continue;
        // libtorrent stops accepting when the object that it waits on is gone, and closes the new one.
        port = std::make_shared<lt::tcp::acceptor>(std::move(*port));
        lt::error_code ignored;
        port->cancel(ignored);
        ports_.push_back(port);
        accept(port);
    }
}

void TlsListener::accept(const Port& port) {
    port->async_accept([self = shared_from_this(), weak = std::weak_ptr(port)](
                           const lt::error_code& error, boost::asio::ip::tcp::socket accepted) {
        const Port open = weak.lock();
        if (open == nullptr || !open->is_open() || self->session_.m_abort) return;
        if (error) {
            // Descriptors may be short. The next call of take_ports() tries again.
            std::erase_if(self->ports_, [&](const auto& own) { return own.lock() == open; });
            return;
        }
        self->accept(open);
        self->await_first_bytes(std::make_shared<Caller>(lt::tcp::socket(std::move(accepted))));
    });
}

void TlsListener::make_room() {
    // As in session_impl::incoming_connection(), which sees a connection only after its handshake.
    const int factor = session_.m_classes.m_peer_classes.front().connection_limit_factor;
    const std::int64_t limit =
        std::int64_t{session_.m_settings.get_int(lt::settings_pack::connections_limit)} * 100 / factor +
        session_.m_settings.get_int(lt::settings_pack::connections_slack);
    const auto full = [&] { return std::ssize(callers_) + std::ssize(session_.m_connections) >= limit; };
    if (full()) std::erase_if(callers_, [](const auto& entry) { return entry.expired(); });
    for (; !callers_.empty() && full(); callers_.pop_front()) callers_.front().lock()->close();
}

void TlsListener::await_first_bytes(const std::shared_ptr<Caller>& caller) {
    lt::error_code gone;
    caller->remote = caller->plain.remote_endpoint(gone);
    if (gone) return;
    make_room();
    callers_.push_back(caller);
    caller->plain.async_receive(
        boost::asio::buffer(caller->first), lt::tcp::socket::message_peek,
        [self = shared_from_this(), caller](const lt::error_code& error, std::size_t received) {
            if (error || !caller->plain.is_open()) return;
            if (begins_tls({caller->first.data(), received}))
                self->shake_hands(caller);
            else if (self->owner_.accepts_plain(caller->remote.address()))
                hand_over(self->session_, std::move(caller->plain));
            else
                self->owner_.on_refusal(caller->remote, {});
        });
}

void TlsListener::shake_hands(const std::shared_ptr<Caller>& caller) {
    caller->tls.emplace(std::move(caller->plain), context_);
    caller->tls->m_sock->async_handshake(boost::asio::ssl::stream_base::server,
                                         [self = shared_from_this(), caller](const lt::error_code& error) {
                                             if (!caller->tls->is_open()) return;
                                             if (error)
                                                 self->owner_.on_refusal(caller->remote, error);
                                             else
                                                 hand_over(self->session_, std::move(*caller->tls));
                                         });
}

void TlsListener::close_older_than(Clock::duration age) {
    const Clock::time_point limit = Clock::now() - age;
    std::erase_if(callers_, [&](const std::weak_ptr<Caller>& entry) {
        const auto caller = entry.lock();
        if (caller != nullptr && caller->since <= limit) caller->close();
        return caller == nullptr;
    });
}

}  // namespace shoal::client::internals
