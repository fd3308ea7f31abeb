#pragma once

#include <libtorrent/extensions.hpp>
#include <memory>

namespace shoal::client::internals {

/// Returns a plugin that keeps the sockets of incoming TLS handshakes until those have ended. libtorrent
/// frees them when it begins to stop, and their handlers then use that memory.
std::shared_ptr<lt::plugin> keep_pending_handshakes();

}  // namespace shoal::client::internals
