"""The fast network is there, but does not work as it seems to, or stops working."""

from network_case import MIB, NetworkCase
from shoal_testing.processes import run
from shoal_testing.routes import TIMEOUT, Channel, GetInClosedFleet, Push
from shoal_testing.tools import tool
from test_fast_card import SLOW, two_cards

# The origin dials in a push, and the receiver dials in `get`.
ROUTES = [Push, GetInClosedFleet]


def drop_on_fast_card(host, condition):
    run([tool("nft"), "add table inet fault; flush table inet fault; add chain inet fault in { type filter hook input priority 0; }; "
                      f"add rule inet fault in iifname eth1 {condition} drop"], host).check_returncode()


class FastPathFaults(NetworkCase):
    def test_the_slow_card_takes_over_in_the_middle_of_a_transfer(self):
        self.build(two_cards(rate=40_000_000))
        receiver = self.network.hosts[1]
        # A push could also open a tunnel, if the machine is busy.
        for kind in (GetInClosedFleet, Channel):
            with self.subTest(kind.__name__), kind(self.cluster, 8 * MIB) as route:
                drop_on_fast_card(receiver, "quota over 4 mbytes")
                route.start()
                route.offer()
                before = self.network.traffic()
                copy, = route.deliver()
                after = self.network.traffic()
                self.assertEqual(copy.read_bytes(), route.source.read_bytes())
                for card in receiver.cards:
                    self.assertGreater(after[card].received - before[card].received, 3 * MIB, card.name)

    def test_a_fast_network_that_drops_jumbo_frames_is_not_used(self):
        self.build(two_cards(rate=8_000_000), mtu=9000)
        for host in self.network.hosts[:-1]:
            drop_on_fast_card(host, "meta length > 1500")
        self.check_routes(ROUTES, SLOW)

    def test_another_machine_has_the_same_address_on_this_fast_network(self):
        def layout(network):
            origin, receiver, server = network.hosts
            for n, host in enumerate(network.hosts, 1):
                host.add_card("management", f"10.1.0.{n}/24", speed=1000, rate=8_000_000)
            origin.add_card("first", "10.99.0.1/24", speed=100_000)
            server.add_card("first", "10.99.0.2/24", speed=100_000)
            receiver.add_card("second", "10.99.0.2/24", speed=100_000)

        self.build(layout)
        with Push(self.cluster, 2 * MIB) as route:
            route.shoal(route.server, "dht-node").wait_for("listening on 10.99.0.2:6881", TIMEOUT)
            self.check_route(route, SLOW)
