#include "client/session/fanout/receive_buffer.hpp"

#include <gtest/gtest.h>
#include <sys/socket.h>

#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>

namespace shoal::client {
namespace {

using boost::asio::ip::tcp;

TEST(NearSupplier, GetsASmallReceiveBufferThatTheKernelNoLongerEnlarges) {
    boost::asio::io_context context;
    tcp::socket socket(context, tcp::v4());
    const auto locked = [&socket] {
        int locks = 0;
        socklen_t size = sizeof locks;
        EXPECT_EQ(getsockopt(socket.native_handle(), SOL_SOCKET, SO_BUF_LOCK, &locks, &size), 0);
        return locks != 0;
    };
    ASSERT_FALSE(locked());
    // A busy machine may stretch a handshake, and then the connection counts as distant.
    for (int tries = 0; tries < 1000 && !locked(); ++tries) {
        const tcp::acceptor supplier(context, {boost::asio::ip::address_v4::loopback(), 0});
        socket = tcp::socket(context);
        socket.connect(supplier.local_endpoint());
        limit_receive_buffer(socket.native_handle());
    }
    EXPECT_TRUE(locked());
}

}  // namespace
}  // namespace shoal::client
