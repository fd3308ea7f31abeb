#include "client/session/transport/socket_tuning.hpp"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>

#include <algorithm>
#include <boost/asio/post.hpp>
#include <chrono>
#include <libtorrent/error_code.hpp>
#include <optional>
#include <utility>

#include "client/session/internals/connection_state.hpp"
#include "client/session/internals/send_hold.hpp"
#include "client/session/internals/tls_connection.hpp"
#include "client/session/wire/connection.hpp"

namespace shoal::client {
namespace lt = libtorrent;

namespace {

class SocketPeer : public lt::peer_plugin, public std::enable_shared_from_this<SocketPeer> {
  public:
    SocketPeer(const lt::peer_connection_handle& connection, int traffic_class)
        : connection_(connection),
          traffic_class_(traffic_class),
          has_tls_(internals::tls_connection(connection) != nullptr),
          answers_(connection),
          requests_(connection) {}

    /// Only for a socket that dials. libtorrent 2.0.11 and 2.1.0 apply `peer_dscp` before they open the
    /// socket, which has no effect.
    void on_connected() override {
        disable_nagle();
        if (traffic_class_ == 0) return;
        const bool is_v6 = connection_.remote().address().is_v6();
        set_option(is_v6 ? IPPROTO_IPV6 : IPPROTO_IP, is_v6 ? IPV6_TCLASS : IP_TOS, traffic_class_);
    }

    bool on_handshake(lt::span<const char>) override {
        if (!connection_.is_outgoing()) disable_nagle();
        return true;
    }

    /// Without Nagle's algorithm each write is a packet, and libtorrent writes the 13 bytes before a block by
    /// themselves. So the answers to the requests of one read leave in one write.
    bool on_request(const lt::peer_request&) override {
        // Blocks that are in memory are posted to this thread after this call. The second post comes behind
        // them, and does not wait for a block that has to come from the disk.
        if (internals::tcp_socket(connection_) != nullptr && answers_.hold())
            post([](SocketPeer& peer) { peer.post([](SocketPeer& same) { same.answers_.release(); }); });
        return false;
    }

    /// libtorrent sends the requests that follow the blocks of one read together, but with TLS a read returns
    /// only one record. Each block would cost a packet with one request, and a write of one block.
    bool on_piece(const lt::peer_request&, lt::span<const char>) override {
        if (!has_tls_ || internals::tcp_socket(connection_) == nullptr) return false;
        // Most of the requests must stay with the peer, or it would run out of work.
        if (++blocks_ >= std::min(kMaxBlocks, internals::request_depth(connection_) / 4)) {
            send_requests();
        } else {
            requests_.hold();
            if (std::exchange(turns_left_, kTurnsPerBlock) == 0) await_end_of_burst();
        }
        return false;
    }

    /// The end that has accepted a useless connection closes it, because the first to close keeps its port
    /// for a minute (TIME_WAIT). libtorrent binds each connection before it dials, and with 14,000 such ports
    /// Linux takes 2 ms to find a free one. Thousands of small torrents get there in a minute.
    bool can_disconnect(const lt::error_code& why) override {
        const bool is_useless = why == lt::errors::torrent_finished ||
                                why == lt::errors::upload_upload_connection ||
                                why == lt::errors::uninteresting_upload_peer;
        if (!is_useless || !connection_.is_outgoing()) return true;
        if (!useless_since_) useless_since_ = Clock::now();
        return false;
    }

    /// Other clients may keep a useless connection.
    void tick() override {
        if (!useless_since_ || Clock::now() - *useless_since_ < std::chrono::seconds(10)) return;
        // Files that were chosen meanwhile may have given it a use.
        if (connection_.is_interesting() || !connection_.upload_only())
            useless_since_.reset();
        else
            hang_up(connection_, lt::errors::upload_upload_connection);
    }

  private:
    using Clock = std::chrono::steady_clock;

    static constexpr int kMaxBlocks = 32;
    /// A block that has arrived is read within so many turns of the event loop.
    static constexpr int kTurnsPerBlock = 4;

    void set_option(int level, int name, int value) const {
        if (lt::tcp::socket* const socket = internals::tcp_socket(connection_))
            ::setsockopt(socket->native_handle(), level, name, &value, sizeof value);
    }

    /// libtorrent has no setting for this. The end of each piece and each HAVE would wait for an
    /// acknowledgement, which a peer with nothing to send delays by 40 ms.
    void disable_nagle() const { set_option(IPPROTO_TCP, TCP_NODELAY, 1); }

    void post(void (*step)(SocketPeer&)) {
        if (lt::tcp::socket* const socket = internals::tcp_socket(connection_))
            boost::asio::post(socket->get_executor(), [self = shared_from_this(), step] { step(*self); });
    }

    void await_end_of_burst() {
        post([](SocketPeer& peer) {
            --peer.turns_left_ > 0 ? peer.await_end_of_burst() : peer.send_requests();
        });
    }

    void send_requests() {
        blocks_ = 0;
        requests_.release();
    }

    lt::peer_connection_handle connection_;
    const int traffic_class_;
    const bool has_tls_;
    SendHold answers_;
    SendHold requests_;
    int blocks_ = 0;
    int turns_left_ = 0;
    std::optional<Clock::time_point> useless_since_;
};

}  // namespace

std::shared_ptr<lt::peer_plugin> SocketTuning::new_connection(const lt::peer_connection_handle& connection) {
    if (connection.type() != lt::connection_type::bittorrent) return nullptr;
    return std::make_shared<SocketPeer>(connection, traffic_class_);
}

}  // namespace shoal::client
