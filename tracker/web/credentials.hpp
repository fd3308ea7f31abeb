#pragma once

#include "common/http/message.hpp"
#include "tracker/channels/channel_view.hpp"

/// What a request can show instead of a token, at a tracker without a fleet.
namespace shoal::tracker {

/// Whether a program on this machine has sent the request for itself, and neither as a reverse proxy nor for
/// a foreign web page. A proxy that adds no header and passes on no name cannot be recognised.
bool is_local_caller(const http::Request& request);

/// Whether the kernel says that root or the tracker's user has sent it. It cannot tell with TLS.
bool is_own_user(const http::Request& request);

/// Whether the request has an access key, valid or not.
bool has_access_keys(const http::Request& request);
/// Whether it has that of one of the channel's roots.
bool has_access_key(const http::Request& request, const ChannelView& channel);

}  // namespace shoal::tracker
