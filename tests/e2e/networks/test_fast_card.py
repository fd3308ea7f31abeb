"""Hosts with a management card, which ssh and the tracker use, and a faster card in a subnet that the server is not in."""

import json

from fleet_support import REFUSED_PEER
from network_case import MIB, NetworkCase
from shoal_testing.processes import Background, run
from shoal_testing.routes import TIMEOUT, Channel, GetByTracker, GetInClosedFleet, Mirror, Push
from shoal_testing.sshd import DISK
from shoal_testing.tools import program, tool

# Without a fleet file, hosts also find each other by multicast on every card.
ROUTES = [Push, GetByTracker, GetInClosedFleet, Channel, Mirror]
SLOW, FAST = ["eth0"], ["eth1"]
TIMED_OUT = 4


def two_cards(fast="10.99.0", speed=100_000, rate=None):
    """`rate` is that of the slow card, and the fast one carries ten times as much."""
    def layout(network):
        for n, host in enumerate(network.hosts, 1):
            host.add_card("management", f"10.1.0.{n}/24", speed=1000, rate=rate)
            if host is not network.hosts[-1]:
                host.add_card("data", f"{fast}.{n}/24", speed=speed, rate=rate and 10 * rate)
    return layout


def listen_on_slow_card(name):
    return lambda host: ["--listen", f"{host.address}:6881"] if host.name == name else []


class FastCard(NetworkCase):
    def check_fast(self, speed, receivers):
        # Without limits, the slow card would carry all of the content while the hosts still connect through the fast one.
        self.build(two_cards(speed=speed, rate=8_000_000), receivers)
        self.check_routes(ROUTES, FAST, size=8 * MIB)

    def test_a_card_of_100_gbit_carries_the_content_between_all_hosts(self):
        self.check_fast(100_000, receivers=2)

    def test_a_card_of_10_gbit_carries_the_content(self):
        self.check_fast(10_000, receivers=1)

    def test_additional_network_threads_use_the_fast_card(self):
        self.build(two_cards(rate=8_000_000), receivers=2)
        self.check_routes([Push], FAST, size=16 * MIB, options=lambda host: ["--network-threads", "2"])

    def test_the_summaries_and_the_status_name_the_network(self):
        self.build(two_cards(rate=8_000_000))
        fast = "eth1 (10.99.0.0/24, 100 Gbit/s)"

        def output(route, host, *words):
            process = route.shoal(host, *words)
            route.finish(process)
            return process.output()

        with Push(self.cluster, 8 * MIB) as route:
            self.assertIn(f"the origin used {fast}", output(route, route.origin, "push", route.source, "--to", DISK, "--hosts", "node1"))
        with GetInClosedFleet(self.cluster, 8 * MIB) as route:
            route.start()
            self.assertIn(f"the transfer used {fast}", output(route, route.receivers[0], "get", route.manifest, "-o", route.folder / "copy"))
        with Channel(self.cluster, 8 * MIB) as route:
            self.check_route(route, FAST)
            self.assertRegex(output(route, route.receivers[0], "status"), r"network +eth1 \(10\.99\.0\.0/24, 100 Gbit/s\)")
            network = json.loads(output(route, route.receivers[0], "status", "--json"))["networks"][0]
            self.assertEqual([network["interface"], network["network"], network["link_mbit"]], ["eth1", "10.99.0.0/24", 100_000])
            self.assertAlmostEqual(network["received"] / route.size, 1, delta=0.05)

    def test_peers_from_with_the_fast_network_finds_the_peers(self):
        self.build(two_cards())
        self.check_routes(ROUTES, FAST, options=lambda host: ["--peers-from", "10.99.0.0/24"])

    def test_the_slow_card_takes_over_if_the_fast_network_drops_everything(self):
        self.build(two_cards())
        for host in self.network.hosts[:-1]:
            run([tool("nft"), "add table inet blocked; add chain inet blocked in { type filter hook input priority 0; }; "
                              "add rule inet blocked in iifname eth1 drop"], host).check_returncode()
        self.check_routes(ROUTES, SLOW)

    def check_slow(self, routes, fast="10.99.0", **options):
        # The limits leave the hosts time to move to the fast card, if they wrongly want to.
        self.build(two_cards(fast, rate=8_000_000))
        self.check_routes(routes, SLOW, **options)

    def test_a_public_address_is_not_preferred_to_a_private_one(self):
        self.check_slow(ROUTES, fast="11.0.0")

    def test_listen_on_the_origin_keeps_the_content_on_the_slow_card(self):
        self.check_slow(ROUTES, options=listen_on_slow_card("control"))

    def test_listen_on_a_receiver_keeps_the_content_on_the_slow_card(self):
        self.check_slow([kind for kind in ROUTES if kind is not Push], options=listen_on_slow_card("node1"))

    def test_a_closed_fleet_is_closed_on_every_card(self):
        self.build(two_cards())
        for card in self.cluster.control.link.cards:
            # A seed logs only its first refusal, so each card gets a new one.
            with self.subTest(card.name), GetInClosedFleet(self.cluster, 2 * MIB) as route:
                route.start()
                outsider, loot = route.receivers[0], route.folder / "loot"
                words = [program("shoal"), "get", route.manifest, "-o", loot, "--peer", f"{card.address}:6881"]
                before = self.network.traffic()
                with Background([*words, "--fleet", "none", "--timeout", "3s"], route.folder / "outsider.log", outsider) as attempt:
                    self.assertEqual(attempt.wait(), TIMED_OUT, attempt.output())
                route.seed.wait_for(REFUSED_PEER, TIMEOUT)
                after = self.network.traffic()
                self.assertLess(sum(after[own].received - before[own].received for own in outsider.link.cards), 16384, "less than one block")
                # The same command succeeds with the fleet file.
                route.finish(route.spawn(outsider, *words))
                self.assertEqual((loot / route.source.name).read_bytes(), route.source.read_bytes())
