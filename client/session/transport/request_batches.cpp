#include "client/session/transport/request_batches.hpp"

#include <algorithm>
#include <boost/asio/post.hpp>
#include <utility>

#include "client/session/internals/connection_state.hpp"
#include "client/session/internals/send_hold.hpp"
#include "client/session/internals/tls_connection.hpp"

namespace shoal::client {
namespace {

class RequestBatch : public lt::peer_plugin, public std::enable_shared_from_this<RequestBatch> {
  public:
    explicit RequestBatch(const lt::peer_connection_handle& connection)
        : connection_(connection), requests_(connection) {}

    bool on_piece(const lt::peer_request&, lt::span<const char>) override {
        // Most of the requests must stay with the peer, or it would run out of work.
        if (++blocks_ >= std::min(kMaxBlocks, internals::request_depth(connection_) / 4)) {
            release();
        } else {
            requests_.hold();
            if (std::exchange(turns_left_, kTurnsPerBlock) == 0) await_end_of_burst();
        }
        return false;
    }

  private:
    static constexpr int kMaxBlocks = 32;
    /// A block that has arrived is read within so many turns of the event loop.
    static constexpr int kTurnsPerBlock = 4;

    void await_end_of_burst() {
        lt::tcp::socket* const socket = internals::tcp_socket(connection_);
        if (socket == nullptr) return;
        boost::asio::post(socket->get_executor(), [self = shared_from_this()] {
            --self->turns_left_ > 0 ? self->await_end_of_burst() : self->release();
        });
    }

    void release() {
        blocks_ = 0;
        requests_.release();
    }

    lt::peer_connection_handle connection_;
    SendHold requests_;
    int blocks_ = 0;
    int turns_left_ = 0;
};

}  // namespace

std::shared_ptr<lt::peer_plugin> RequestBatches::new_connection(
    const lt::peer_connection_handle& connection) {
    if (connection.type() != lt::connection_type::bittorrent ||
        internals::tcp_socket(connection) == nullptr || internals::tls_connection(connection) == nullptr)
        return nullptr;
    return std::make_shared<RequestBatch>(connection);
}

}  // namespace shoal::client
