#pragma once

#include <libtorrent/extensions.hpp>
#include <memory>
#include <string>
#include <string_view>

#include "client/session/paths/host_cards.hpp"

/// Finds the address that a peer has in the networks of --peers-from.
///
/// A tracker lists a host under the address from which it announces. If that is on another network, the
/// filter forbids the connection in whose handshake the host would list its cards. So they are requested with
/// one UDP packet to the host's port: a uTP SYN (BEP 29), followed by "shoal_cards" and padding. UtpRefusal
/// appends the list to its RESET, and the answer is never longer than the request.
namespace shoal::client {

/// For the main session, after DialNow.
std::shared_ptr<libtorrent::plugin> allowed_addresses(const SessionProfile& profile,
                                                      std::shared_ptr<const HostCards> cards);

/// Returns what to append to the RESET, given the bytes that follow the header of a SYN.
std::string answer_card_request(std::string_view request, const IpAddress& from,
                                const std::vector<Card>& own);

}  // namespace shoal::client
