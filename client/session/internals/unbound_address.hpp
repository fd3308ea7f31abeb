#pragma once

#include "common/net/ip_address.hpp"

/// Makes libtorrent open a socket that is bound to an address, but to no device.
///
/// libtorrent replaces a wildcard address by one socket for each interface, and binds every socket to the
/// device in whose subnet its address lies. Such a socket ignores the kernel's routes, and no setting turns
/// this off. So the setting `listen_interfaces` gets an alias that lies in no subnet, and this program has
/// its own bind(2), which the dynamic linker prefers to the C library's and which replaces the alias.
/// libtorrent then asks the socket for its address, and continues with the real one.
///
/// libtorrent would take each such socket for a changed one and open it again whenever an address of the
/// machine changes, so `enable_ip_notifier` must be off.
namespace shoal::client::internals {

/// Returns an address in 0.0.0.0/16 or 100::/112, neither of which an interface can have (RFC 6890).
IpAddress unbound_alias(const IpAddress& address);

/// Returns the address for which `alias` stands, or the argument if it is no alias.
IpAddress without_alias(const IpAddress& alias);

}  // namespace shoal::client::internals
