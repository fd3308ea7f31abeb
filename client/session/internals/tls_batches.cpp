#include "client/session/internals/tls_batches.hpp"

#include <openssl/bio.h>
#include <openssl/ssl.h>

#include <algorithm>
#include <boost/asio/buffers_iterator.hpp>
#include <boost/version.hpp>
#include <chrono>
#include <libtorrent/peer_connection_handle.hpp>
#include <memory>
#include <string>
#include <utility>

#include "client/session/internals/library_version.hpp"
#include "client/session/internals/native_types.hpp"

namespace shoal::client::internals {
namespace {

using TlsStream = boost::asio::ssl::stream<lt::tcp::socket>;

/// Up to Boost 1.91, each of Asio's two buffers is a vector with a view of it.
template <typename Stream>
concept HasBufferVectors = requires(Stream& stream) {
    stream.core_.input_buffer_ = boost::asio::buffer(stream.core_.input_buffer_space_);
    stream.core_.output_buffer_ = boost::asio::buffer(stream.core_.output_buffer_space_);
    stream.core_.input_buffer_space_.resize(0);
};

/// In Boost 1.92, each is an array with its size.
template <typename Stream>
concept HasBufferArrays = requires(Stream& stream) {
    stream.core_.input_buffer_size_ = stream.core_.output_buffer_size_;
    stream.core_.input_buffer_space_ = std::make_unique<unsigned char[]>(0);
    stream.core_.output_buffer_space_ = std::make_unique<unsigned char[]>(0);
};

/// With any other private members, the buffers keep their size, and only the messages are joined.
template <typename Stream>
concept HasKnownBuffers = requires(Stream& stream, BIO* bio) {
    requires HasBufferVectors<Stream> || HasBufferArrays<Stream>;
    stream.core_.input_ = boost::asio::const_buffer();
    stream.core_.engine_.ext_bio_ = bio;
    stream.core_.expiry(stream.core_.pending_read_) == stream.core_.neg_infin();
    stream.core_.expiry(stream.core_.pending_write_) == stream.core_.neg_infin();
};
static_assert(HasKnownBuffers<TlsStream> || BOOST_VERSION >= 109300);

/// The size of Asio's own buffers.
constexpr int kMaxRecord = 17 * 1024;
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

/// Detects one direction of a connection that is fast enough for its system calls to matter. The library's
/// rates are a second old, and a transfer on a fast link may be over by then.
class FastFlow {
  public:
    /// Returns whether the flow has been fast at any time.
    bool count(int bytes) {
        if (bytes_ >= kMinBytes) return true;
        if (const auto now = std::chrono::steady_clock::now(); now - start_ > kInterval) {
            start_ = now;
            bytes_ = 0;
        }
        bytes_ += bytes;
        return false;
    }

  private:
    // 20 Mbit/s, at which the small buffers cost about 250 more calls in a second.
    static constexpr int kMinBytes = 256 * 1024;
    static constexpr std::chrono::milliseconds kInterval{100};

    std::chrono::steady_clock::time_point start_;
    int bytes_ = 0;
};

/// The connection owns this plugin and the stream.
template <typename Stream>
class BatchedPeer : public lt::peer_plugin {
  public:
    BatchedPeer(lt_private::peer_connection& peer, Stream& stream) : peer_(peer), stream_(stream) {}

    bool on_piece(const lt::peer_request& block, lt::span<const char>) override {
        if constexpr (HasKnownBuffers<Stream>) {
            if (!has_large_input_ && input_.count(block.length) && is_idle(stream_.core_.pending_read_))
                enlarge_input();
        }
        return false;
    }

    /// A write has just ended, and the next one follows this call.
    void sent_payload(int bytes) override {
        join_front(peer_.m_send_buffer);
        if constexpr (HasKnownBuffers<Stream>) {
            if (!has_large_output_ && output_.count(bytes) && is_idle(stream_.core_.pending_write_))
                enlarge_output();
        }
    }

  private:
    [[nodiscard]] bool is_idle(const auto& operation) const {
        return stream_.core_.expiry(operation) == stream_.core_.neg_infin();
    }

    void enlarge_input() {
        auto& core = stream_.core_;
        const std::string unread(boost::asio::buffers_begin(core.input_),
                                 boost::asio::buffers_end(core.input_));
        if constexpr (HasBufferVectors<Stream>) {
            core.input_buffer_space_.resize(kTlsBuffer);
            core.input_buffer_ = boost::asio::buffer(core.input_buffer_space_);
        } else {
            core.input_buffer_space_ = std::make_unique<unsigned char[]>(kTlsBuffer);
            core.input_buffer_size_ = kTlsBuffer;
        }
        unsigned char* const space = &core.input_buffer_space_[0];
        std::copy(unread.begin(), unread.end(), space);
        core.input_ = boost::asio::const_buffer(space, unread.size());
        has_large_input_ = true;
        SSL_clear_mode(stream_.native_handle(), SSL_MODE_RELEASE_BUFFERS);
    }

    /// Replaces the pair of buffers between OpenSSL and Asio, if both are empty.
    void enlarge_output() {
        auto& core = stream_.core_;
        SSL* const ssl = stream_.native_handle();
        BIO*& outer = core.engine_.ext_bio_;
        if (BIO_ctrl_pending(outer) != 0 || BIO_ctrl_wpending(outer) != 0) return;
        if constexpr (HasBufferVectors<Stream>) {
            core.output_buffer_space_.resize(kTlsBuffer);
            core.output_buffer_ = boost::asio::buffer(core.output_buffer_space_);
        } else {
            core.output_buffer_space_ = std::make_unique<unsigned char[]>(kTlsBuffer);
            core.output_buffer_size_ = kTlsBuffer;
        }
        has_large_output_ = true;
        BIO* new_inner = nullptr;
        BIO* new_outer = nullptr;
        if (BIO_new_bio_pair(&new_inner, kTlsBuffer, &new_outer, kMaxRecord) != 1) return;
        BIO_free(std::exchange(outer, new_outer));
        SSL_set_bio(ssl, new_inner, new_inner);
        SSL_clear_mode(ssl, SSL_MODE_RELEASE_BUFFERS | SSL_MODE_ENABLE_PARTIAL_WRITE);
    }

    lt_private::peer_connection& peer_;
    Stream& stream_;
    FastFlow input_;
    FastFlow output_;
    bool has_large_input_ = false;
    bool has_large_output_ = false;
};

}  // namespace

std::shared_ptr<lt::peer_plugin> TlsBatches::new_connection(const lt::peer_connection_handle& connection) {
    const auto native = connection.native_handle();
    auto* const stream = stream_of<lt_private::ssl_stream<lt::tcp::socket>>(&native->get_socket());
    if (stream == nullptr || connection.type() != lt::connection_type::bittorrent || !is_known_build())
        return nullptr;
    return std::make_shared<BatchedPeer<TlsStream>>(*native, *stream->m_sock);
}

}  // namespace shoal::client::internals
