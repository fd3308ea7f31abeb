#include "client/session/paths/path_probe.hpp"

#include <boost/asio/steady_timer.hpp>
#include <boost/asio/write.hpp>
#include <chrono>
#include <memory>
#include <string>
#include <utility>

#include "client/session/wire/endpoint.hpp"

namespace shoal::client {
namespace {

class PathProbe : public std::enable_shared_from_this<PathProbe> {
  public:
    PathProbe(libtorrent::io_context& context, std::function<void(bool)> done)
        : socket_(context), timeout_(context), done_(std::move(done)) {
        constexpr std::size_t kJumboFrame = 9216;
        message_.resize(kJumboFrame);
    }

    void start(const Endpoint& peer) {
        timeout_.expires_after(std::chrono::seconds(1));
        timeout_.async_wait([self = shared_from_this()](const Code&) { self->finish(false); });
        socket_.async_connect(to_libtorrent(peer), [self = shared_from_this()](const Code& error) {
            error ? self->finish(false) : self->send();
        });
    }

  private:
    using Code = boost::system::error_code;

    void send() {
        boost::asio::async_write(socket_, boost::asio::buffer(message_),
                                 [self = shared_from_this()](const Code&, std::size_t) {});
        // An answer, the end of the stream and a reset all show that the first segment has arrived.
        socket_.async_wait(libtorrent::tcp::socket::wait_read,
                           [self = shared_from_this()](const Code& error) { self->finish(!error); });
    }

    void finish(bool works) {
        if (!done_) return;
        Code ignored;
        socket_.close(ignored);
        timeout_.cancel();
        std::exchange(done_, nullptr)(works);
    }

    libtorrent::tcp::socket socket_;
    boost::asio::steady_timer timeout_;
    std::string message_ = "\023BitTorrent protocol";
    std::function<void(bool)> done_;
};

}  // namespace

void probe_path(libtorrent::io_context& context, const Endpoint& peer, std::function<void(bool)> done) {
    std::make_shared<PathProbe>(context, std::move(done))->start(peer);
}

}  // namespace shoal::client
