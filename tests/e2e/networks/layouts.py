"""The kinds of network in a data centre. Each function connects host number `n` to the router.

Every host has subnets of its own, so that neither multicast nor a shared subnet can hide a fault in routing."""

_LOOSE, _STRICT = 2, 1  # rp_filter: the source of a packet must be reachable through any card, or through the one where it arrived


def routed(connect):
    """The layout in which the server is an ordinary host, and `connect` attaches all the others."""
    def layout(network):
        router = network.add_router()
        for node in (router, *network.hosts):
            node.settings |= {"net/ipv4/conf/all/rp_filter": _LOOSE, "net/ipv4/conf/default/rp_filter": 0}
        for n, host in enumerate(network.hosts, 1):
            (one_card if host is network.hosts[-1] else connect)(host, router, n)
    return layout


def _subnet(host, router, prefix, **properties):
    """Gives the host a card with the address PREFIX.2, and the router one with PREFIX.1."""
    router.add_card(prefix, f"{prefix}.1/24")
    return host.add_card(prefix, f"{prefix}.2/24", **properties)


def _check_sources(router):
    router.settings["net/ipv4/conf/all/rp_filter"] = _STRICT


def one_card(host, router, n, **properties):
    _subnet(host, router, f"10.{n}.0", **properties)
    host.setup.append(f"route add default via 10.{n}.0.1")


def two_gateways(host, router, n):
    _subnet(host, router, f"10.{n}.0")
    _subnet(host, router, f"10.{n}.1")
    host.setup.append(f"route add default nexthop via 10.{n}.0.1 nexthop via 10.{n}.1.1")


def _data_card(host, router, n):
    host.address = _subnet(host, router, f"10.{n}.0").address
    host.setup += [f"route add default via 192.168.{n}.1", f"route add 10.0.0.0/8 via 10.{n}.0.1"]


def isolated_management(host, router, n):
    """The default gateway is on a management network from which nothing is reachable."""
    host.add_card(f"office{n}", f"192.168.{n}.2/24")
    _data_card(host, router, n)


def connected_management(host, router, n):
    _subnet(host, router, f"192.168.{n}")
    _data_card(host, router, n)


def source_rules(host, router, n):
    """The main table has no gateway. Each address has a table of its own, and a socket without an address gets that of eth1."""
    for table, prefix in enumerate((f"192.168.{n}", f"10.{n}.0"), 100):
        host.address = _subnet(host, router, prefix).address
        host.setup += [f"route add default via {prefix}.1 table {table}", f"rule add from {prefix}.2 table {table}"]
    host.setup.append("rule add priority 40000 table 101")
    _check_sources(router)


def address_on_loopback(host, router, n):
    """Routing on the host: the address of its card is only for the link, and the router forwards nothing to it."""
    _subnet(host, router, f"172.31.{n}")
    host.address = f"10.{n}.0.2"
    host.add_address("lo", f"{host.address}/32")
    host.setup.append(f"route add default via 172.31.{n}.1 src {host.address}")
    router.setup += [f"route add {host.address} via 172.31.{n}.2", f"rule add to 172.31.{n}.0/24 blackhole",
                     f"rule add to 172.31.{n}.0/24 iif lo table main"]


def _address_above_card(host, router, n, commands):
    router.add_card(f"zone{n}", f"10.{n}.0.1/24")
    host.add_card(f"zone{n}")
    host.address = f"10.{n}.0.2"
    host.setup += [*commands, "link set upper0 up", f"addr add {host.address}/24 dev upper0", f"route add default via 10.{n}.0.1"]


def master_device(host, router, n):
    """As with a bond, the address is on the master of two cards. It is a bridge, because not every kernel has bonds. eth1 is the standby."""
    _address_above_card(host, router, n, ["link add upper0 type bridge", "link set eth0 master upper0", "link set eth1 master upper0"])
    host.add_card(f"standby{n}")


def stacked_device(host, router, n):
    """As with a VLAN, the address is on a device above the card. It is a macvlan, because not every kernel has VLANs."""
    _address_above_card(host, router, n, ["link add upper0 link eth0 type macvlan"])


def two_cards_in_one_subnet(host, router, n):
    """As on a node of EKS: eth1 is only for its own address, and the network drops a packet whose source belongs to another card."""
    for last in (2, 3):
        port = router.add_card(f"zone{n}-{last}", f"10.{n}.0.1/32")
        card = host.add_card(port.bridge, f"10.{n}.0.{last}/24")
        router.setup.append(f"route add {card.address} dev {port.name}")
    host.setup += [f"route add default via 10.{n}.0.1 dev eth0", f"route add default via 10.{n}.0.1 dev eth1 table 2",
                   f"route del 10.{n}.0.0/24 dev eth1", f"rule add from 10.{n}.0.3 table 2"]
    _check_sources(router)


def container_bridge(host, router, n):
    """Every host has the same address on docker0. With a container attached, that bridge reports ten times the speed of the card."""
    one_card(host, router, n, speed=1000)
    host.setup += ["link add docker0 up type bridge", "link add veth0 master docker0 up type veth peer name veth1", "link set veth1 up"]
    host.add_address("docker0", "172.17.0.1/16")
