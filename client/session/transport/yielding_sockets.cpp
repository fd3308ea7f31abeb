#include "client/session/transport/yielding_sockets.hpp"

#include <sys/socket.h>

#include <boost/asio/steady_timer.hpp>
#include <libtorrent/peer_connection_handle.hpp>

#include "client/policy/yielding_rate.hpp"
#include "client/session/internals/connection_state.hpp"
#include "client/session/wire/tcp_state.hpp"

namespace shoal::client {

namespace lt = libtorrent;

class YieldingSockets::Peer : public lt::peer_plugin, public std::enable_shared_from_this<Peer> {
  public:
    Peer(lt::peer_connection_handle connection, lt::tcp::socket& socket,
         std::shared_ptr<YieldingSockets> host)
        : connection_(std::move(connection)), host_(std::move(host)), timer_(socket.get_executor()) {}

    void sent_payload(int bytes) override {
        if (bytes == 0 || is_sending_) return;
        set_sending(true);
        adjust();
    }
    void on_disconnect(const lt::error_code&) override { set_sending(false); }

  private:
    void set_sending(bool sending) {
        if (std::exchange(is_sending_, sending) != sending) host_->senders_ += sending ? 1 : -1;
    }

    void adjust() {
        lt::tcp::socket* const socket = is_sending_ ? internals::tcp_socket(connection_) : nullptr;
        const auto state = socket != nullptr ? tcp_state(socket->native_handle()) : std::nullopt;
        if (!state) return set_sending(false);
        // Without an acknowledgement there is no new measurement.
        if (const auto bytes =
                state->acknowledged_bytes - std::exchange(acknowledged_, state->acknowledged_bytes);
            bytes > 0) {
            // Bursts delay each other, which raises the average on an idle link too. Single packets do not,
            // and the kernel's tick is too long to measure the short queue that they wait in.
            constexpr std::uint64_t kBurstBytes = 8 << 10;
            const auto delay = (bytes >= kBurstBytes ? state->recent_round_trip : state->round_trip) -
                               host_->base_delay(connection_.remote().address(), state->min_round_trip);
            const double window_rate = static_cast<double>(state->window_bytes) /
                                       std::chrono::duration<double>(state->round_trip).count();
            const auto rate = static_cast<std::uint64_t>(rate_.update(delay, window_rate, host_->senders_));
            ::setsockopt(socket->native_handle(), SOL_SOCKET, SO_MAX_PACING_RATE, &rate, sizeof rate);
        }
        if (!state->is_sending) return set_sending(false);
        timer_.expires_after(std::max<policy::Duration>(policy::YieldingRate::kInterval, state->round_trip));
        timer_.async_wait([weak = weak_from_this()](const lt::error_code& cancelled) {
            if (const auto self = weak.lock(); self && !cancelled) self->adjust();
        });
    }

    lt::peer_connection_handle connection_;
    std::shared_ptr<YieldingSockets> host_;
    boost::asio::steady_timer timer_;
    policy::YieldingRate rate_;
    std::uint64_t acknowledged_ = 0;
    bool is_sending_ = false;
};

std::shared_ptr<lt::peer_plugin> YieldingSockets::new_connection(
    const lt::peer_connection_handle& connection) {
    // uTP uses LEDBAT already.
    lt::tcp::socket* const socket =
        connection.type() == lt::connection_type::bittorrent ? internals::tcp_socket(connection) : nullptr;
    return socket == nullptr ? nullptr : std::make_shared<Peer>(connection, *socket, shared_from_this());
}

policy::Duration YieldingSockets::base_delay(const lt::address& address, policy::Duration measured) {
    constexpr std::size_t kMaxAddresses = 10'000;
    const policy::TimePoint now = policy::TimePoint::clock::now();
    const Lock lock(mutex_);
    if (minima_.size() > kMaxAddresses) minima_.clear();
    Minimum& known = minima_.try_emplace(address, Minimum{measured, now}).first->second;
    if (measured <= known.round_trip || now - known.measured > std::chrono::hours(1)) known = {measured, now};
    return known.round_trip;
}

}  // namespace shoal::client
