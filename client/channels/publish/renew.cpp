#include "client/channels/publish/renew.hpp"

#include <fmt/format.h>

#include <ctime>

#include "channel/expiry.hpp"
#include "client/channels/publish/channel_state.hpp"
#include "client/channels/publish/fleet_channels.hpp"
#include "common/base/error.hpp"
#include "common/posix/secret_file.hpp"

namespace shoal::client {

Renewed renew_channel(const PublisherOptions& signer, RootOptions root, const StopSignal& stop,
                      const Warn& warn) {
    Renewed renewed{load_newest_channel(root.name, root.fleet, warn).root.root, false, {}};
    const auto notice = channel::expiry_notice(renewed.root.expires, 0, 0, std::time(nullptr));
    root.renews = !root.roots.empty() || (notice && !with_fleet_root(root).roots.empty());
    if (root.renews) {
        renewed.root = change_channel_settings(root, warn).draft.root();
        renewed.root_is_new = true;
    } else if (notice) {
        const std::string advice = "pass the root key with --root to renew it";
        if (notice->expired) throw Error(ExitCode::kRefused, renewed.root.name, notice->text, advice);
        warn(fmt::format("{}: {}", notice->text, advice));
    }
    // An earlier renewal may have failed to reach a tracker.
    if (root.renews || a_tracker_lacks(renewed.root, root.fleet)) {
        const auto token = token_file_or_default(signer.token, root.fleet);
        register_channel(
            root.name, root.fleet, token.empty() ? std::string() : read_secret(token),
            [](const std::string&) {}, warn);
    }
    if (root.renews && signer.keys.empty() && !has_operator_key(root.fleet)) {
        warn("the head was not renewed: pass a head key with --key for that");
        return renewed;
    }
    const Publisher publisher(with_operator_keys(signer), Signs::kHeads, warn);
    const ChannelState state = read_state(publisher, stop, warn);
    if (root.renews && !state.current) return renewed;
    if (!state.current || state.is_superseded())
        throw Error(ExitCode::kRefused, renewed.root.name,
                    state.current ? "hosts have a later release than the trackers" : "has no current release",
                    "publish one with 'shoal publish'");
    const channel::Head& head = state.current->said.head.head;
    const channel::SignedHead next =
        publisher.sign(state.next_sequence(), head.newest(), head.wave, head.info_hash);
    publisher.point(next);
    renewed.head = next.head;
    return renewed;
}

}  // namespace shoal::client
