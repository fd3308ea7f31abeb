#pragma once

#include <libtorrent/fwd.hpp>
#include <optional>
#include <string>

/// Inside client/session only: mutable items of the DHT (BEP 44) as Swarm has them, a dictionary with k,
/// salt, seq, sig and v, from and to libtorrent's pieces of them.
namespace shoal::client {

/// Where the DHT has a newer one, that one is stored again. Throws Error (kFailed) for what is no item.
void put_item(libtorrent::session& session, const std::string& item);

/// Nothing where the DHT has none.
std::optional<std::string> item_of(const libtorrent::dht_mutable_item_alert& alert);

}  // namespace shoal::client
