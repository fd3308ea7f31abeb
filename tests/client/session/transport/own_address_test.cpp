#include "client/session/transport/own_address.hpp"

#include <gtest/gtest.h>

#include <libtorrent/alert_types.hpp>
#include <libtorrent/error_code.hpp>
#include <memory>
#include <utility>
#include <vector>

#include "tests/client/session/loopback_swarm.hpp"

namespace shoal::client {
namespace {

TEST(OwnAddress, HangsUpWhereAHostDialledItself) {
    const LoopbackContent content;
    lt::session_params params = LoopbackHost::params(1);
    params.settings.set_int(lt::settings_pack::alert_mask,
                            lt::alert_category::status | lt::alert_category::connect);
    params.extensions.push_back(std::make_shared<OwnAddress>());
    LoopbackHost host(1, std::move(params));
    host.add_torrent(content.info(), content.folder_for(1, false), false);
    host.dial(host);
    // At the end that dialled: the other one always knows, and hangs up after the handshake.
    const auto hung_up = [&] {
        std::vector<lt::alert*> alerts;
        host.session.pop_alerts(&alerts);
        for (const lt::alert* const one : alerts) {
            const auto* const end = lt::alert_cast<lt::peer_disconnected_alert>(one);
            if (end != nullptr && end->endpoint == host.endpoint())
                return end->error == lt::errors::self_connection;
        }
        return false;
    };
    EXPECT_TRUE(eventually(hung_up));
}

TEST(OwnAddress, DialsOthersWithTheSamePort) {
    const LoopbackContent content;
    lt::session_params params = LoopbackHost::params(1);
    params.extensions.push_back(std::make_shared<OwnAddress>());
    LoopbackHost host(1, std::move(params));
    lt::session_params same_port = LoopbackHost::params(2);
    same_port.settings.set_str(lt::settings_pack::listen_interfaces,
                               "127.7.0.2:" + std::to_string(host.session.listen_port()));
    LoopbackHost seed(2, std::move(same_port));
    ASSERT_EQ(seed.session.listen_port(), host.session.listen_port());
    seed.add_torrent(content.info(), content.folder_for(2, true), true);
    host.add_torrent(content.info(), content.folder_for(1, false), false);
    host.dial(seed);
    EXPECT_TRUE(eventually([&] { return host.done(); }));
}

TEST(OwnAddress, DialsOthersAtAPortThatItHasLeft) {
    const LoopbackContent content;
    lt::session_params params = LoopbackHost::params(1);
    params.extensions.push_back(std::make_shared<OwnAddress>());
    LoopbackHost host(1, std::move(params));
    const auto old_port = host.session.listen_port();
    lt::settings_pack moved;
    moved.set_str(lt::settings_pack::listen_interfaces, "");
    host.session.apply_settings(moved);
    ASSERT_FALSE(host.session.is_listening());
    lt::session_params successor = LoopbackHost::params(1);
    successor.settings.set_str(lt::settings_pack::listen_interfaces, "127.7.0.1:" + std::to_string(old_port));
    LoopbackHost seed(1, std::move(successor));
    ASSERT_EQ(seed.session.listen_port(), old_port);
    moved.set_str(lt::settings_pack::listen_interfaces, "127.7.0.1:0");
    host.session.apply_settings(moved);
    seed.add_torrent(content.info(), content.folder_for(2, true), true);
    host.add_torrent(content.info(), content.folder_for(1, false), false);
    host.dial(seed);
    EXPECT_TRUE(eventually([&] { return host.done(); }));
}

}  // namespace
}  // namespace shoal::client
