#include "client/session/listen_settings.hpp"

#include <gmock/gmock.h>
#include <sys/socket.h>

#include "client/session/internals/unbound_address.hpp"
#include "common/net/socket_address.hpp"
#include "common/posix/file_descriptor.hpp"
#include "common/text/text.hpp"

namespace shoal::client {
namespace {

using testing::ElementsAre;

class ListenSettings : public testing::Test {
  protected:
    /// Returns the IPv4 sockets. One that is bound to no device has a star.
    std::vector<std::string> sockets() {
        set_listening(settings, profile, addresses);
        std::vector<std::string> all;
        for (const auto text :
             split_at(settings.get_str(libtorrent::settings_pack::listen_interfaces), ',')) {
            const Endpoint given = Endpoint::parse(text).value();
            const Endpoint real{internals::without_alias(given.address), given.port};
            if (!real.address.is_v6()) all.push_back(real.to_string() + (real == given ? "" : "*"));
        }
        return all;
    }
    [[nodiscard]] bool reopens() const {
        return settings.get_bool(libtorrent::settings_pack::enable_ip_notifier);
    }
    void add(const char* interface, const char* address) {
        addresses.push_back({interface, IpAddress::parse(address).value(), 24});
    }
    static std::vector<std::string> texts(const std::vector<Listening>& events) {
        std::vector<std::string> all;
        all.reserve(events.size());
        for (const Listening& event : events) all.push_back(event.endpoint.to_string());
        return all;
    }
    void SetUp() override {
        add("lo", "127.0.0.1");
        add("lo", "10.9.0.1");
        add("eth0", "10.1.0.1");
    }

    SessionProfile profile;
    std::vector<InterfaceAddress> addresses;
    libtorrent::settings_pack settings;
};

TEST_F(ListenSettings, GiveOneWildcardSocketExceptOnTheInternet) {
    EXPECT_THAT(sockets(), ElementsAre("0.0.0.0:6881*"));
    EXPECT_FALSE(reopens());
    profile.listen = {Endpoint::parse(":7000").value()};
    EXPECT_THAT(sockets(), ElementsAre("0.0.0.0:7000*"));
    profile.network = Network::kInternet;
    EXPECT_THAT(sockets(), ElementsAre("0.0.0.0:7000"));
    EXPECT_TRUE(reopens());
}

TEST_F(ListenSettings, BindANamedAddressToItsDeviceUnlessThatIsLoopback) {
    profile.listen = {Endpoint::parse("10.1.0.1:1").value(), Endpoint::parse("127.0.0.1:2").value()};
    EXPECT_THAT(sockets(), ElementsAre("10.1.0.1:1", "127.0.0.1:2"));
    EXPECT_TRUE(reopens());
    profile.listen = {Endpoint::parse("10.9.0.1:3").value()};
    EXPECT_THAT(sockets(), ElementsAre("10.9.0.1:3*"));
}

TEST_F(ListenSettings, GiveADhtNodeASocketAtEachAddress) {
    profile.socket_for_each_address = true;
    EXPECT_THAT(sockets(), ElementsAre("127.0.0.1:6881*", "10.9.0.1:6881*", "10.1.0.1:6881*"));
}

TEST_F(ListenSettings, ReportEachAddressOfAWildcardOnce) {
    ListenReports reports;
    add("eth0", "fd00::1");
    EXPECT_THAT(texts(reports.opened(Endpoint::parse(":7000").value(), addresses)),
                ElementsAre("127.0.0.1:7000", "10.9.0.1:7000", "10.1.0.1:7000"));
    EXPECT_THAT(texts(reports.opened(Endpoint::parse("[::]:7001").value(), addresses)),
                ElementsAre("[fd00::1]:7001"));
    add("eth1", "10.2.0.1");
    EXPECT_THAT(texts(reports.changed(addresses)), ElementsAre("10.2.0.1:7000"));
    EXPECT_THAT(texts(reports.changed(addresses)), ElementsAre());
}

TEST(UnboundAlias, IsReplacedWhenASocketIsBound) {
    const IpAddress real = IpAddress::v4({127, 0, 0, 5});
    const FileDescriptor socket(::socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0));
    const SocketAddress alias({internals::unbound_alias(real), 0});
    ASSERT_EQ(::bind(socket.get(), alias.get(), alias.size()), 0);
    EXPECT_EQ(local_endpoint(socket.get()).value().address, real);
}

}  // namespace
}  // namespace shoal::client
