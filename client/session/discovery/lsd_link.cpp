#include "client/session/discovery/lsd_link.hpp"

#include <net/if.h>

#include <boost/asio/ip/multicast.hpp>
#include <utility>

#include "client/session/wire/endpoint.hpp"

namespace shoal::client {

LsdLink::LsdLink(boost::asio::io_context& context, const InterfaceAddress& own)
    : subnet_(own.subnet()), receiver_(context), sender_(context) {
    namespace multicast = boost::asio::ip::multicast;
    constexpr int kHops = 32;  // as libtorrent
    const auto address = to_libtorrent({own.address, 0}).address();
    const auto group = to_libtorrent(lsd_group(address.is_v6()));
    group_ = {group.address(), group.port()};
    receiver_.open(group_.protocol());
    receiver_.set_option(Udp::socket::reuse_address(true));
    receiver_.bind(group_);
    sender_.open(group_.protocol());
    sender_.set_option(Udp::socket::reuse_address(true));
    sender_.bind({address, group_.port()});  // so that no further port is open
    sender_.non_blocking(true);
    sender_.set_option(multicast::hops(kHops));
    if (address.is_v6()) {
        const unsigned index = ::if_nametoindex(own.interface.c_str());
        receiver_.set_option(multicast::join_group(group.address().to_v6(), index));
        sender_.set_option(multicast::outbound_interface(index));
    } else {
        receiver_.set_option(multicast::join_group(group.address().to_v4(), address.to_v4()));
        sender_.set_option(multicast::outbound_interface(address.to_v4()));
    }
}

void LsdLink::receive(Handler handler) {
    receiver_.async_receive_from(boost::asio::buffer(buffer_), from_,
                                 [this, self = shared_from_this(), handler = std::move(handler)](
                                     const boost::system::error_code& error, std::size_t size) mutable {
                                     if (!receiver_.is_open()) return;
                                     const IpAddress sender = from_libtorrent(from_.address(), 0).address;
                                     if (!error && subnet_.contains(sender))
                                         if (const auto message = parse_lsd({buffer_.data(), size}))
                                             handler(sender, *message);
                                     receive(std::move(handler));
                                 });
}

void LsdLink::send(const LsdMessage& message) {
    boost::system::error_code ignored;  // announces are repeated, and not every interface carries multicast
    sender_.send_to(boost::asio::buffer(encode_lsd(message, group_.address().is_v6())), group_, 0, ignored);
}

void LsdLink::close() {
    receiver_.close();
    sender_.close();
}

}  // namespace shoal::client
