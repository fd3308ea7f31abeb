"""The test network itself, with a router and two cards for each host. Needs root."""

import socket
import unittest

from shoal_testing import namespaces
from shoal_testing.network import Network
from shoal_testing.processes import PATIENCE, run, wait_until
from shoal_testing.tools import tool


def layout(network):
    router = network.add_router()
    for n, host in enumerate(network.hosts):
        router.add_card(f"zone{n}", f"10.{n}.0.1/24", rate=80_000_000)
        host.add_card(f"zone{n}", f"10.{n}.0.2/24", speed=1000)
        host.add_card("data", f"10.9.0.{n + 1}/24", speed=100_000, mtu=9000)
        host.setup.append(f"route add default via 10.{n}.0.1")


class RoutedNetwork(unittest.TestCase):
    def carriers(self, network, address):
        """Sends 32 KiB from the first host to an address of the second, and returns the cards that sent it and those that received it."""
        before = network.traffic()
        with namespaces.inside(network.hosts[1].namespace):
            server = socket.create_server((address, 0))
        with server, namespaces.inside(network.hosts[0].namespace), socket.create_connection(server.getsockname(), PATIENCE) as client:
            client.sendall(bytes(1 << 15))
            with server.accept()[0] as peer:
                self.assertEqual(len(peer.recv(1 << 15, socket.MSG_WAITALL)), 1 << 15)
        after = network.traffic()
        return [{card for card in after if after[card][way] - before[card][way] > 1 << 15} for way in (0, 1)]

    def test_bytes_are_counted_on_the_cards_that_carry_them(self):
        for silent in (False, True):
            with self.subTest(silent=silent), Network(2, layout=layout, silent=silent) as network:
                one, two, router = (node.cards for node in network.hosts + network.routers)
                self.assertEqual(self.carriers(network, two[0].address), [{one[0], router[1]}, {router[0], two[0]}])
                self.assertEqual(self.carriers(network, two[1].address), [{one[1]}, {two[1]}])

    def test_each_card_has_its_own_properties_and_cable(self):
        network = self.enterContext(Network(2, layout=layout))
        host = network.hosts[0]

        def reported(name):
            return run(["cat", *(f"/sys/class/net/{card.name}/{name}" for card in host.cards)], host).stdout.split()

        self.assertEqual(reported("speed"), ["1000", "100000"])
        self.assertEqual(reported("mtu"), ["1500", "9000"])
        self.assertIn("rate 80Mbit", run([tool("tc"), "qdisc", "show", "dev", "eth1"], network.routers[0]).stdout)
        network.unplug(host.cards[1])
        wait_until(lambda: reported("carrier") == ["1", "0"], "the second card loses its link")
        network.plug(host.cards[1])
        wait_until(lambda: reported("carrier") == ["1", "1"], "the link returns")
