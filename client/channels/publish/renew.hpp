#pragma once

#include <optional>

#include "client/channels/publish/channel_root.hpp"
#include "client/channels/publish/publisher.hpp"
#include "common/posix/stop_signal.hpp"

namespace shoal::client {

struct Renewed {
    channel::Root root;
    bool root_is_new = false;
    std::optional<channel::Head> head;  ///< none: only the root was renewed
};

/// Signs a channel's current head again. Before that, it signs and registers the next root if root keys were
/// given, or if the root expires soon and the operator's root key is on this host. Throws Error.
Renewed renew_channel(const PublisherOptions& signer, RootOptions root, const StopSignal& stop,
                      const Warn& warn);

}  // namespace shoal::client
