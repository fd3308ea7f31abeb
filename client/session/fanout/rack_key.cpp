#include "client/session/fanout/rack_key.hpp"

#include <libtorrent/bdecode.hpp>
#include <libtorrent/entry.hpp>

#include "client/session/wire/wire.hpp"
#include "client/swarm/session_profile.hpp"

namespace shoal::client::rack_key {

void add(libtorrent::entry& shoal, const std::string& rack, std::uint64_t host) {
    if (rack.empty()) return;
    shoal[std::string(wire::kRackKey)] = rack;
    shoal[std::string(wire::kHostKey)] = static_cast<std::int64_t>(host);
}

std::uint64_t host_of(const libtorrent::bdecode_node& shoal) {
    return static_cast<std::uint64_t>(shoal.dict_find_int_value(std::string(wire::kHostKey)));
}

std::string_view of(const libtorrent::bdecode_node& shoal) {
    if (!shoal || shoal.type() != libtorrent::bdecode_node::dict_t) return {};
    const auto rack = shoal.dict_find_string_value(std::string(wire::kRackKey));
    if (rack.size() > kLongestRack) return {};
    return {rack.data(), rack.size()};
}

}  // namespace shoal::client::rack_key
