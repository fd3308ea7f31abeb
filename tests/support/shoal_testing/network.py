"""Test hosts with addresses of their own: network namespaces whose cards lead to bridges. The bridges are in a namespace too, so that
nothing of the machine's own network is touched.

    def two_subnets(network):
        router = network.add_router()
        for n, host in enumerate(network.hosts):
            router.add_card(f"zone{n}", f"10.{n}.0.1/24", rate=8_000_000)
            host.add_card(f"zone{n}", f"10.{n}.0.2/24", speed=1000)
            host.setup.append(f"route add default via 10.{n}.0.1")

    with Network(2, layout=two_subnets) as network:
        ...
        sent, received = network.traffic()[network.routers[0].cards[1]]"""

import collections
import dataclasses
import itertools
import os
import subprocess

from . import namespaces
from .tools import tool

_serial = itertools.count()

# Linux's BR_MAX_PORTS, less port 0.
_MAX_PORTS = 1023

Traffic = collections.namedtuple("Traffic", "sent received")

# A veth has no `device` and a fixed `speed`, so this covers its directory with one that links to its other files.
# `ip netns exec` gives each command a /sys of its own.
_REPORT_SPEED = """
card=/sys/devices/virtual/net/{card.name}
mount -n -t tmpfs -o mode=755 card $card; mkdir $card/device $card/.sys; mount -n -t sysfs none $card/.sys
ln -s $card/.sys/devices/virtual/net/{card.name}/* $card; rm $card/speed; echo {card.speed} >$card/speed
"""


def host_qdisc(rate, mtu=1500, burst=None):
    """The tc qdisc for what a host sends at `rate` bits a second. An ordinary machine's own queue (Linux's txqueuelen, 1,000 packets)
    never overflows: TCP keeps a few packets of each connection there and the rest in the socket. A smaller one refuses packets
    locally, which the kernel counts as probes without an answer: it ends such a connection after 8 s."""
    return switch_qdisc(rate, mtu, burst, queue=1000 * 1514)


def switch_qdisc(rate, mtu=1500, burst=None, queue=None):
    """The tc qdisc for what a switch sends at `rate`, to a host or to another switch. This queue does overflow."""
    # The bucket lets `burst` bytes pass at once: too small and the kernel cuts every segment up, too large and it is a
    # gift; 50 ms is the compromise.
    burst = burst or min(max(rate // 8 // 20, 4 << 10, 2 * mtu), 128 << 10)
    return f"tbf rate {rate}bit burst {burst}b limit {queue or max(rate // 8 // 10, 48 << 10)}b"


@dataclasses.dataclass(eq=False)
class Card:
    """An interface of a host or router, and its cable to a bridge."""
    name: str
    port: str  # the other end of its cable, at the switch
    mac: str
    namespace: str
    bridge: str
    address: str | None
    rate: int | None = None  # bits a second that it carries in each direction
    speed: int | None = None  # Mbit/s that it reports as a physical card, to programs that `Host.command` starts
    mtu: int | None = None  # None: the network's


class Host:
    """One namespace. `address` is its first address, and `port` that of its first card. In the flat layout, `address6` is its IPv6 address.
    A layout may add `ip` commands to `setup`, which run once the cards are up, and files below /proc/sys to `settings`."""

    def __init__(self, namespace, number, rack=None):
        self.namespace = namespace
        self.number = number
        self.rack = rack
        self.address = self.address6 = self.port = None
        self.cards = []
        self.setup = []
        self.settings = {}

    def add_card(self, bridge, address=None, **properties):
        """Adds eth0, eth1 and so on. Cards that name the same bridge share a switch. `address` includes the length of its prefix."""
        index = len(self.cards)
        mac = (0x0277 << 32 | index << 16 | self.number).to_bytes(6, "big").hex(":")
        port = f"port{self.number}" + (f"-{index}" if index else "")
        card = Card(f"eth{index}", port, mac, self.namespace, bridge, address and address.partition("/")[0], **properties)
        self.cards.append(card)
        self.address, self.port = self.address or card.address, self.port or port
        if address:
            self.add_address(card.name, address)
        return card

    def add_address(self, interface, address):
        # Without nodad an IPv6 address is unusable for the second that duplicate detection takes.
        self.setup.append(f"addr add {address} dev {interface}" + (" nodad" if ":" in address else ""))

    def command(self, args):
        script = "".join(_REPORT_SPEED.format(card=card) for card in self.cards if card.speed)
        wrapper = [tool("sh"), "-ec", script + 'exec "$@"', "sh"] if script else []
        return [tool("ip"), "netns", "exec", self.namespace, *wrapper, *args]

    def popen(self, args, **options):
        return subprocess.Popen(self.command(args), **options)

    def run(self, args, **options):
        return subprocess.run(self.command(args), **options)


def flat(network):
    """The default layout: one subnet, in which every host reaches every other by IPv4 and IPv6."""
    for host in network.hosts:
        host.add_card("bridge0" if host.rack is None else f"rack{host.rack}", f"10.77.{host.number // 250}.{host.number % 250 + 1}/16")
        host.address6 = f"fd77::{host.number + 1:x}"
        if not network.silent:
            host.add_address("eth0", f"{host.address6}/64")
        # Multicast (LSD) needs a route. There is no default one: what is not here fails at once.
        host.setup.append("route add 224.0.0.0/4 dev eth0")


class Network:
    """`count` hosts; a context manager that ends what still runs in them and removes them.

    `layout` is a function that gives the hosts their cards and routes, and adds routers, before anything is created.

    `racks`, where given, holds a rack's number or None for each host: the hosts of a rack share a bridge, whose one
    uplink leads to bridge0, where the others are.

    `silent` is for hundreds of hosts: IPv4 only, and the switch answers ARP itself from a fixed table and floods nothing,
    because a broadcast to 1,000 ports is 1,000 packets, and every new pair of peers would send one."""

    def __init__(self, count, prefix="shoal", racks=None, silent=False, mtu=1500, layout=flat):
        if os.geteuid() != 0:
            raise AssertionError("network namespaces need root: run this as root")
        self._ip = tool("ip")
        # The process id keeps parallel tests apart and tells whose a leftover is.
        self._stem = f"{prefix}-{os.getpid()}-{next(_serial)}"
        self.switch = f"{self._stem}-switch"
        racks = racks or [None] * count
        self.hosts = [Host(f"{self._stem}-{n}", n, racks[n]) for n in range(count)]
        self.routers = []
        self.racks = sorted({rack for rack in racks if rack is not None})
        self.silent = silent
        self._mtu = mtu
        layout(self)
        self._nodes = self.hosts + self.routers
        self._cards = [card for node in self._nodes for card in node.cards]
        self._bridge_of = {card.port: card.bridge for card in self._cards}
        for rack in self.racks:
            self._bridge_of |= {f"rack{rack}up": f"rack{rack}", f"rack{rack}down": "bridge0"}
        self._bridges = collections.Counter(self._bridge_of.values())
        for ports in self._bridges.values():
            if ports > _MAX_PORTS:
                raise AssertionError(f"{ports} ports on one bridge, which holds {_MAX_PORTS}: use racks")

    def add_router(self):
        """For a layout: returns a host that forwards packets, and is listed in `routers` instead of `hosts`."""
        number = len(self.hosts) + len(self.routers)
        router = Host(f"{self._stem}-{number}", number)
        router.settings = {"net/ipv4/ip_forward": 1, "net/ipv6/conf/all/forwarding": 1}
        self.routers.append(router)
        return router

    def __enter__(self):
        try:
            self._build()
        except BaseException:
            self._remove()
            raise
        return self

    def __exit__(self, *_):
        self._remove()

    def shape(self, link, up, down):
        """Limits the cable of a card, or of a host's first card. `up` and `down` are the arguments of one tc qdisc each
        (`tbf rate 20mbit ...`)."""
        self.shape_all([(link, up, down)])

    def shape_all(self, shapes):
        """`shape` for many links at once."""
        for link, up, _ in shapes:
            self._tc([f"qdisc replace dev {link.name if isinstance(link, Card) else 'eth0'} root {up}"], link.namespace)
        self._tc([f"qdisc replace dev {link.port} root {down}" for link, _, down in shapes], self.switch)

    def shape_uplinks(self, qdisc):
        """Limits each rack's uplink, both ways."""
        self._tc([f"qdisc replace dev {end} root {qdisc}"
                  for rack in self.racks for end in (f"rack{rack}up", f"rack{rack}down")], self.switch)

    def use_congestion_control(self, name):
        """TCP's, on all hosts. They begin with this machine's, and may choose among its `tcp_allowed_congestion_control`."""
        for host in self.hosts:
            self._write(host.namespace, "net/ipv4/tcp_congestion_control", name)

    def flood(self):
        """Lets a silent switch pass multicast and broadcast to every host."""
        self._batch([f"link set {port} type bridge_slave proxy_arp off mcast_flood on bcast_flood on" for port in self._bridge_of], self.switch)

    def unplug(self, link):
        """Pulls the cable of a card, or of a host's first card: nothing in or out from now on, and no goodbye."""
        self._batch([f"link set {link.port} down"], self.switch)

    def plug(self, link):
        """Puts its cable in again."""
        self._batch([f"link set {link.port} up"], self.switch)

    def traffic(self):
        """The bytes that each card of the hosts and routers has sent and received, with headers, as the switch counts them."""
        with namespaces.inside(self.switch), open("/proc/thread-self/net/dev", encoding="ascii") as file:
            rows = [line.replace(":", " ").split() for line in file.readlines()[2:]]
        by_port = {row[0]: Traffic(sent=int(row[1]), received=int(row[9])) for row in rows}
        return {card: by_port[card.port] for card in self._cards}

    def _tc(self, lines, namespace):
        self._run_batch([tool("tc"), "-n", namespace, "-batch", "-"], lines)

    def _batch(self, lines, namespace=None):
        self._run_batch([self._ip, *(["-n", namespace] if namespace else []), "-batch", "-"], lines)

    def _run_batch(self, command, lines, **options):
        done = subprocess.run(command, input="\n".join(lines) + "\n", text=True, capture_output=True, timeout=300,
                              **options)
        if done.returncode != 0:
            raise AssertionError(f"{' '.join(command)} failed: {done.stderr.strip()}")

    def _build(self):
        self._batch([f"netns add {self.switch}"])
        # Where the machine has a firewall, each frame of a bridge would pass it too, which no switch does.
        for family in ("arptables", "iptables", "ip6tables"):
            if os.path.exists(f"/proc/sys/net/bridge/bridge-nf-call-{family}"):
                self._write(self.switch, f"net/bridge/bridge-nf-call-{family}", "0")
        if self.silent:
            # Otherwise all namespaces share the machine's table of connections, and each look at one host's walks it all.
            # Namespaces take the setting of the one that they are made in.
            self._write(self.switch, "net/ipv4/tcp_child_ehash_entries", "1024")
        self._run_batch([self._ip, "-batch", "-"], [f"netns add {node.namespace}" for node in self._nodes],
                        preexec_fn=lambda: namespaces.enter(self.switch))
        self._batch(
            [f"link add {card.port} netns {self.switch} mtu {card.mtu or self._mtu} type veth peer name {card.name} address {card.mac}"
             f" netns {card.namespace} mtu {card.mtu or self._mtu}" for card in self._cards])
        # With an address of its own: else a bridge takes its lowest port's, and forgets its neighbours when that changes.
        self._batch(
            [f"link add name {bridge} address 02:77:ff:00:{n >> 8:02x}:{n & 255:02x} type bridge mcast_snooping 0"
             for n, bridge in enumerate(self._bridges)]
            + [f"link set dev {bridge} up" for bridge in self._bridges]
            + [f"link add rack{rack}up mtu {self._mtu} type veth peer name rack{rack}down mtu {self._mtu}" for rack in self.racks]
            + [line for port, bridge in self._bridge_of.items() for line in (f"link set {port} master {bridge}", f"link set {port} up")],
            self.switch)
        if self.silent:
            self._fix_neighbours()
        for node in self._nodes:
            if self.silent:
                self._write(node.namespace, "net/ipv6/conf/all/disable_ipv6", "1")
            for setting, value in node.settings.items():
                self._write(node.namespace, setting, str(value))
            self._batch(["link set lo up", *(f"link set {card.name} up" for card in node.cards), *node.setup], node.namespace)
        for card in self._cards:
            if card.rate:
                self.shape(card, host_qdisc(card.rate, card.mtu or self._mtu), switch_qdisc(card.rate, card.mtu or self._mtu))

    def _fix_neighbours(self):
        def leads_to(card, bridge):
            if card.bridge == bridge:
                return card.port
            return f"{card.bridge}down" if bridge == "bridge0" else f"{bridge}up"

        joined = {"bridge0", *(f"rack{rack}" for rack in self.racks)}
        pairs = [(card, bridge) for bridge in self._bridges for card in self._cards if card.bridge == bridge or {card.bridge, bridge} <= joined]
        self._batch(
            [f"neigh add {card.address} lladdr {card.mac} dev {bridge} nud permanent" for card, bridge in pairs]
            + [f"link set {port} type bridge_slave proxy_arp on learning off flood off mcast_flood off bcast_flood off"
               for port in self._bridge_of],
            self.switch)
        self._run_batch(
            [tool("bridge"), "-n", self.switch, "-batch", "-"],
            [f"fdb replace {card.mac} dev {leads_to(card, bridge)} master static" for card, bridge in pairs])

    @staticmethod
    def _write(namespace, setting, value):
        with namespaces.inside(namespace):
            with open(f"/proc/sys/{setting}", "w", encoding="ascii") as file:
                file.write(value)

    def _remove(self):
        namespaces.remove([self.switch, *(node.namespace for node in self._nodes)])
