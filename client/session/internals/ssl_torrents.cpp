#include "client/session/internals/ssl_torrents.hpp"

#include <exception>
#include <libtorrent/aux_/session_impl.hpp>
#include <libtorrent/extensions.hpp>
#include <utility>
#include <vector>

#include "client/session/internals/native_types.hpp"
#include "common/base/mutex.hpp"

namespace shoal::client::internals {

/// A torrent ends on the thread that holds its last reference.
struct SslTorrents::SpareContexts {
    Mutex mutex;
    std::vector<std::unique_ptr<lt_private::ssl::context>> contexts SHOAL_GUARDED_BY(mutex);
};

/// Takes the context back when the torrent ends, because its last announce may still be queued with a pointer
/// to it. A torrent destroys its plugins before its context.
class SslTorrents::ContextLoan : public lt::torrent_plugin {
  public:
    ContextLoan(std::unique_ptr<lt_private::ssl::context>& slot, SSL_CTX* shared,
                std::shared_ptr<SpareContexts> spare)
        : slot_(slot), spare_(std::move(spare)) {
        const Lock lock(spare_->mutex);
        if (spare_->contexts.empty()) {
            slot_ = std::make_unique<lt_private::ssl::context>(shared);
            SSL_CTX_up_ref(shared);
        } else {
            slot_ = std::move(spare_->contexts.back());
            spare_->contexts.pop_back();
        }
        lent_ = slot_.get();
    }
    ~ContextLoan() override {
        // A magnet link may have led to a manifest with an authority, and so to another context.
        if (slot_.get() != lent_) return;
        const Lock lock(spare_->mutex);
        spare_->contexts.push_back(std::move(slot_));
    }

  private:
    std::unique_ptr<lt_private::ssl::context>& slot_;
    std::shared_ptr<SpareContexts> spare_;
    const lt_private::ssl::context* lent_ = nullptr;
};

SslTorrents::SslTorrents(lt::session_handle session, std::function<void(SSL*)> prepare)
    : session_(std::move(session)),
      prepare_(std::move(prepare)),
      context_(session_.native_handle()->m_ssl_ctx.native_handle()),
      spare_(std::make_shared<SpareContexts>()) {
    SSL_CTX_set_client_hello_cb(session_.native_handle()->m_peer_ssl_ctx.native_handle(), on_client_hello,
                                this);
}

int SslTorrents::on_client_hello(SSL* connection, int* alert, void* self) {
    const auto& torrents = *static_cast<const SslTorrents*>(self);
    *alert = SSL_AD_INTERNAL_ERROR;
    // libtorrent would look for the torrent by the server name, which misses dormant torrents. It installs
    // that callback after the plugins, so the constructor cannot remove it.
    SSL_CTX_callback_ctrl(SSL_get_SSL_CTX(connection), SSL_CTRL_SET_TLSEXT_SERVERNAME_CB, nullptr);
    try {
        // A torrent accepts only connections that have its context.
        if (SSL_set_SSL_CTX(connection, torrents.context_) == nullptr) return SSL_CLIENT_HELLO_ERROR;
        torrents.prepare_(connection);
        return SSL_CLIENT_HELLO_SUCCESS;
    } catch (const std::exception&) {
        return SSL_CLIENT_HELLO_ERROR;
    }
}

void SslTorrents::set_ssl(const lt::torrent_handle& torrent, bool ssl) {
    const auto native = torrent.native_handle();
    if (native == nullptr) return;
    if (native->m_ssl_ctx == nullptr)
        native->m_extensions.push_back(std::make_shared<ContextLoan>(native->m_ssl_ctx, context_, spare_));
    native->m_ssl_torrent = ssl;
#if LIBTORRENT_VERSION_NUM >= 20100
    // Each tracker would otherwise keep the listening sockets that it chose for the other kind.
    for (auto& tracker : native->m_trackers) tracker.listen_socket_version = 0;
#endif
}

void SslTorrents::expire_handshakes(Clock::time_point now, Clock::duration limit) {
    auto before = std::exchange(handshakes_, {});
    for (const auto& socket : session_.native_handle()->m_incoming_sockets) {
        // uTP has a timeout of its own, and holds no descriptor.
        auto* const stream = stream_of<lt_private::ssl_stream<lt::tcp::socket>>(socket.get());
        if (stream == nullptr) continue;
        lt::error_code gone;
        const lt::tcp::endpoint peer = stream->remote_endpoint(gone);
        const Clock::time_point since = handshakes_[peer] = before.try_emplace(peer, now).first->second;
        if (now - since >= limit) stream->next_layer().shutdown(lt::tcp::socket::shutdown_both, gone);
    }
}

}  // namespace shoal::client::internals
