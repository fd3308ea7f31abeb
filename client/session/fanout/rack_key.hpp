#pragma once

#include <cstdint>
#include <libtorrent/fwd.hpp>
#include <string>
#include <string_view>

/// A host's rack in the "shoal" dictionary of its extended handshake.
namespace shoal::client::rack_key {

/// Nothing where `rack` is empty. @param host  below 2^63; by it the hosts of a rack divide the pieces
void add(libtorrent::entry& shoal, const std::string& rack, std::uint64_t host);
/// Empty where the peer names none, or one longer than any that we send. Points into the message.
std::string_view of(const libtorrent::bdecode_node& shoal);
/// Of a peer that names a rack.
std::uint64_t host_of(const libtorrent::bdecode_node& shoal);

}  // namespace shoal::client::rack_key
