#include "client/session/transport/plain_handshake.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <libtorrent/alert_types.hpp>
#include <libtorrent/pex_flags.hpp>
#include <libtorrent/session_params.hpp>
#include <libtorrent/settings_pack.hpp>
#include <memory>
#include <utility>
#include <vector>

#include "tests/client/session/loopback_swarm.hpp"

namespace shoal::client {
namespace {

using Pack = lt::settings_pack;

/// Whether both find each other, where nobody is dialled again who once failed.
/// @param allowed  what the one that is dialled takes
/// @param known  what is known of it: pex_encryption or nothing
bool try_to_meet(Pack::enc_policy allowed, bool always, lt::pex_flags_t known) {
    const LoopbackContent content;
    lt::session_params dialled = LoopbackHost::params(1);
    dialled.settings.set_int(Pack::in_enc_policy, allowed);
    LoopbackHost origin(1, std::move(dialled));
    origin.add_torrent(content.info(), content.folder_for(1, true), true);
    lt::session_params patient = LoopbackHost::params(2);
    patient.settings.set_int(Pack::min_reconnect_time, 3600);
    patient.settings.set_int(Pack::alert_mask, lt::alert_category::connect);
    LoopbackHost host(2, std::move(patient));
    host.session.add_extension([always](const lt::torrent_handle&, lt::client_data_t) {
        return std::make_shared<PlainHandshake>(always);
    });
    host.add_torrent(content.info(), content.folder_for(2, false), false);
    host.torrent.connect_peer(origin.endpoint(), {}, known);
    std::ptrdiff_t closed = 0;
    // Two that are complete part at once.
    eventually([&] {
        std::vector<lt::alert*> alerts;
        host.session.pop_alerts(&alerts);
        closed += std::ranges::count(alerts, int{lt::peer_disconnected_alert::alert_type}, &lt::alert::type);
        return host.done() || closed > 1;
    });
    EXPECT_TRUE(host.done() || closed > 1) << "it did not connect again";
    return host.done();
}

/// One in 256 encrypted handshakes of libtorrent 2.0.8 can fail, because it does not pad a shared secret that
/// begins with a zero byte.
bool meet(Pack::enc_policy allowed, bool always, lt::pex_flags_t known) {
    for (int attempt = 0; attempt < (allowed == Pack::pe_forced ? 4 : 1); ++attempt)
        if (try_to_meet(allowed, always, known)) return true;
    return false;
}

TEST(PlainHandshake, WhoDemandsEncryptionIsDialledSoAtOnce) {
    EXPECT_TRUE(meet(Pack::pe_forced, true, lt::pex_encryption));
    EXPECT_TRUE(meet(Pack::pe_forced, false, {}));
}

TEST(PlainHandshake, WhoTakesNoEncryptionIsDialledPlain) {
    EXPECT_TRUE(meet(Pack::pe_disabled, true, lt::pex_encryption));
    EXPECT_TRUE(meet(Pack::pe_disabled, false, lt::pex_encryption));
}

}  // namespace
}  // namespace shoal::client
