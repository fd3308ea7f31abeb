#include "client/session/transport/socket_tuning.hpp"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <fstream>
#include <memory>
#include <sstream>
#include <string>

#include "tests/client/session/loopback_swarm.hpp"

namespace shoal::client {
namespace {

struct Connections {
    int open = 0;
    int closed_by_who_dialled = 0;  ///< first, within the last minute
};

/// Those to this host. Not its port alone: thousands of others end on this machine in a minute, and one of
/// them may have had that port elsewhere.
Connections connections_to(const lt::tcp::endpoint& host) {
    // As the kernel writes it: the address as a number of this machine, which is little-endian.
    auto address = host.address().to_v4().to_bytes();
    std::reverse(address.begin(), address.end());
    const std::string end = fmt::format("{:08X}:{:04X}", lt::address_v4(address).to_uint(), host.port());
    Connections count;
    std::ifstream table("/proc/net/tcp");
    std::string line;
    std::getline(table, line);
    while (std::getline(table, line)) {
        std::istringstream columns(line);
        std::string number;
        std::string here;
        std::string there;
        std::string state;
        columns >> number >> here >> there >> state;
        constexpr const char* kTimeWait = "06";
        constexpr const char* kListen = "0A";
        if ((here != end && there != end) || state == kListen) continue;
        if (state != kTimeWait)
            ++count.open;
        else if (there == end)
            ++count.closed_by_who_dialled;
    }
    return count;
}

TEST(PassiveClose, LeavesNoPortBusyWhereAFinishedHostDialled) {
    const LoopbackContent content;
    LoopbackHost seed(1);
    LoopbackHost host(2);
    for (LoopbackHost* const each : {&seed, &host})
        each->session.add_extension(
            [](const lt::torrent_handle&, lt::client_data_t) { return std::make_shared<SocketTuning>(); });
    seed.add_torrent(content.info(), content.folder_for(1, true), true);
    host.add_torrent(content.info(), content.folder_for(2, false), false);
    host.dial(seed);
    ASSERT_TRUE(eventually([&] { return host.done() && host.peers().empty() && seed.peers().empty(); }));
    // The peers know that it is over before the last packets have crossed.
    ASSERT_TRUE(eventually([&] { return connections_to(seed.endpoint()).open == 0; }));
    // The seed's own port is busy, or none where something that it never read was on its way.
    EXPECT_EQ(connections_to(seed.endpoint()).closed_by_who_dialled, 0);
}

}  // namespace
}  // namespace shoal::client
