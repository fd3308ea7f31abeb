"""Addresses that the kernel would not choose as a source, and addresses that appear late."""

import layouts
from network_case import MIB, NetworkCase
from shoal_testing import clients
from shoal_testing.processes import run
from shoal_testing.routes import TIMEOUT, GetByDht, GetByTracker
from shoal_testing.tools import tool


def ip(host, words):
    run([tool("ip"), *words.split()], host).check_returncode()


class Addresses(NetworkCase):
    def test_a_dht_node_answers_at_a_second_address_that_it_gets_later(self):
        self.build(layouts.routed(layouts.one_card))
        with GetByDht(self.cluster, MIB) as route:
            node = route.shoal(route.server, "dht-node")
            node.wait_for(f"listening on {route.server.address}:6881", TIMEOUT)
            ip(route.server.link, "address add 10.3.0.99/24 dev eth0")
            node.wait_for("listening on 10.3.0.99:6881", TIMEOUT)
            clients.make_torrent(route.source, route.manifest, "--dht-node", "10.3.0.99:6881")
            route.start_seed()
            self.assertEqual([copy.read_bytes() for copy in route.deliver()], [route.source.read_bytes()])

    def test_a_seed_is_found_at_its_new_address(self):
        self.build(layouts.routed(layouts.one_card))
        with GetByTracker(self.cluster, MIB) as route:
            route.start()
            route.offer()
            for words in ("address flush dev eth0", "address add 10.1.0.77/24 dev eth0", "route add default via 10.1.0.1"):
                ip(route.origin.link, words)
            route.seed.wait_for("listening on 10.1.0.77:6881", TIMEOUT)
            self.assertEqual([copy.read_bytes() for copy in route.deliver()], [route.source.read_bytes()])

    def test_listen_takes_an_address_on_loopback(self):
        self.build(layouts.routed(layouts.address_on_loopback))
        self.check_routes([GetByTracker], ["eth0"], options=lambda host: ["--listen", f"{host.address}:6881"])
