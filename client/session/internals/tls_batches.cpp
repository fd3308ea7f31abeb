#include "client/session/internals/tls_batches.hpp"

#include <openssl/bio.h>
#include <openssl/ssl.h>

#include <algorithm>
#include <boost/variant/get.hpp>
#include <libtorrent/aux_/socket_type.hpp>
#include <libtorrent/peer_connection.hpp>
#include <libtorrent/peer_connection_handle.hpp>
#include <utility>
#include <vector>

namespace shoal::client::internals {
namespace {

using TlsCore = boost::asio::ssl::detail::stream_core;

constexpr int kMaxRecord = TlsCore::max_tls_record_size;
/// Four full records.
constexpr int kTlsBuffer = 4 * (SSL3_RT_MAX_PLAIN_LENGTH + 32);
/// The joined messages should still be in the processor's cache when they are encrypted.
constexpr int kMaxJoined = 16 * SSL3_RT_MAX_PLAIN_LENGTH;

struct JoinedMessages {
    std::unique_ptr<char[]> bytes;
    int length;

    [[nodiscard]] char* data() const { return bytes.get(); }
    [[nodiscard]] int size() const { return length; }
};

/// Replaces the first buffers with one, because a write takes at most 8 KiB of several. No write may be
/// pending.
void join_front(lt::aux::chained_buffer& queue) {
    int count = 0;
    int length = 0;
    for (const auto& part : queue.m_vec) {
        if (length + part.used_size > kMaxJoined) break;
        length += part.used_size;
        ++count;
    }
    if (count < 2) return;
    JoinedMessages joined{std::make_unique_for_overwrite<char[]>(static_cast<std::size_t>(length)), length};
    for (char* end = joined.data(); count > 0; --count) {
        auto& part = queue.m_vec.front();
        end = std::copy_n(part.buf, part.used_size, end);
        // The library does not export chained_buffer::pop_front.
        queue.m_bytes -= part.used_size;
        queue.m_capacity -= part.size;
        part.destruct_holder(&part.holder);
        queue.m_vec.pop_front();
    }
    queue.prepend_buffer(std::move(joined), length);
}

/// The connection owns this plugin and the stream.
class BatchedPeer : public lt::peer_plugin {
  public:
    BatchedPeer(lt::peer_connection& peer, TlsCore& core) : peer_(peer), core_(core) {}

    bool on_piece(const lt::peer_request&, lt::span<const char>) override {
        if (core_.input_buffer_.size() < kTlsBuffer && is_idle(core_.pending_read_)) enlarge_input();
        return false;
    }

    /// A write has just ended, and the next one follows this call.
    void sent_payload(int) override {
        join_front(peer_.m_send_buffer);
        if (core_.output_buffer_.size() < kTlsBuffer && is_idle(core_.pending_write_)) enlarge_output();
    }

  private:
    static bool is_idle(const decltype(TlsCore::pending_read_)& operation) {
        return TlsCore::expiry(operation) == TlsCore::neg_infin();
    }

    void enlarge_input() {
        std::vector<unsigned char> space(kTlsBuffer);
        const std::size_t unread = boost::asio::buffer_copy(boost::asio::buffer(space), core_.input_);
        core_.input_buffer_space_.swap(space);
        core_.input_buffer_ = boost::asio::buffer(core_.input_buffer_space_);
        core_.input_ = boost::asio::buffer(core_.input_buffer_, unread);
        SSL_clear_mode(core_.engine_.native_handle(), SSL_MODE_RELEASE_BUFFERS);
    }

    /// Replaces the pair of buffers between OpenSSL and Asio, if both are empty.
    void enlarge_output() {
        SSL* const ssl = core_.engine_.native_handle();
        BIO*& outer = core_.engine_.ext_bio_;
        if (BIO_ctrl_pending(outer) != 0 || BIO_ctrl_wpending(outer) != 0) return;
        core_.output_buffer_space_.resize(kTlsBuffer);
        core_.output_buffer_ = boost::asio::buffer(core_.output_buffer_space_);
        BIO* new_inner = nullptr;
        BIO* new_outer = nullptr;
        if (BIO_new_bio_pair(&new_inner, kTlsBuffer, &new_outer, kMaxRecord) != 1) return;
        BIO_free(std::exchange(outer, new_outer));
        SSL_set_bio(ssl, new_inner, new_inner);
        SSL_clear_mode(ssl, SSL_MODE_RELEASE_BUFFERS | SSL_MODE_ENABLE_PARTIAL_WRITE);
    }

    lt::peer_connection& peer_;
    TlsCore& core_;
};

}  // namespace

std::shared_ptr<lt::peer_plugin> TlsBatches::new_connection(const lt::peer_connection_handle& connection) {
    const auto native = connection.native_handle();
    auto* const stream = boost::get<lt::ssl_stream<lt::tcp::socket>>(&native->get_socket());
    if (stream == nullptr || connection.type() != lt::connection_type::bittorrent) return nullptr;
    return std::make_shared<BatchedPeer>(*native, stream->m_sock->core_);
}

}  // namespace shoal::client::internals
