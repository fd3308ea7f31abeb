#include "client/session/internals/send_hold.hpp"

#include <libtorrent/peer_info.hpp>

#include "client/session/internals/native_types.hpp"

namespace shoal::client {
namespace lt = libtorrent;

namespace {

constexpr int kUpload = internals::lt_private::peer_connection::upload_channel;

struct SendQuota : internals::lt_private::peer_connection {
    static constexpr auto kBytes = &SendQuota::m_quota;
};

}  // namespace

bool SendHold::hold() {
    const auto native = connection_.native_handle();
    if (native == nullptr || native->send_buffer_size() != 0) return false;
    auto& state = native->m_channel_state[kUpload];
    if (state & lt::peer_info::bw_limit) return false;
    state |= lt::peer_info::bw_limit;
    quota_ = std::exchange((native.get()->*SendQuota::kBytes)[kUpload], 0);
    return true;
}

void SendHold::release() {
    const auto quota = std::exchange(quota_, std::nullopt);
    if (!quota) return;
    if (const auto native = connection_.native_handle()) native->assign_bandwidth(kUpload, *quota);
}

}  // namespace shoal::client
