#pragma once

#include <libtorrent/session_params.hpp>
#include <memory>

#include "client/session/membership/member_keys.hpp"

namespace shoal::client {

/// Makes a session talk only to members and to admitted addresses. Each side sends its proof
/// (member_proof.hpp) in the extended handshake. Any other message before a valid proof closes the
/// connection, and neither libtorrent nor another plugin sees it. So does the removal of the peer's key.
void require_membership(libtorrent::session_params& params, std::shared_ptr<const MemberKeys> keys);

}  // namespace shoal::client
