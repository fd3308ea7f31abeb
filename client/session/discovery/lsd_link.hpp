#pragma once

#include <array>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/udp.hpp>
#include <functional>
#include <memory>

#include "client/session/discovery/lsd_message.hpp"
#include "common/net/interface_addresses.hpp"

namespace shoal::client {

/// The sockets of local service discovery for one address of this machine.
class LsdLink : public std::enable_shared_from_this<LsdLink> {
  public:
    using Handler = std::function<void(const IpAddress& sender, const LsdMessage&)>;

    /// Joins the group. Throws boost::system::system_error.
    LsdLink(boost::asio::io_context& context, const InterfaceAddress& own);

    /// Passes on the announces from the address's subnet until close().
    void receive(Handler handler);
    /// Drops the message if it cannot be sent at once.
    void send(const LsdMessage& message);
    void close();

  private:
    using Udp = boost::asio::ip::udp;

    const IpNetwork subnet_;
    Udp::endpoint group_;
    Udp::socket receiver_;  ///< bound to the group, so that it receives nothing else
    Udp::socket sender_;    ///< bound to the address, to which peers will connect
    Udp::endpoint from_;
    std::array<char, LsdMessage::kMaxBytes> buffer_{};
};

}  // namespace shoal::client
