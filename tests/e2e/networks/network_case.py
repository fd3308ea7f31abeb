"""Runs routes on a network, and checks which cards carried the content."""

import contextlib
import tempfile
import unittest

from shoal_testing.content import digest
from shoal_testing.sshd import Cluster

MIB = 1 << 20


class Links:
    """What happens to the links during a route's steps. By default they stay up."""

    def __init__(self, network, route):
        self.network, self.route = network, route

    def while_starting(self):
        return contextlib.nullcontext()

    def deliver(self):
        return self.route.deliver()


class NetworkCase(unittest.TestCase):
    def build(self, layout, receivers=1, **options):
        """The first of the layout's hosts is the origin, and the last one is the server."""
        folder = self.enterContext(tempfile.TemporaryDirectory(prefix="shoal-networks-"))
        self.cluster = self.enterContext(Cluster(folder, receivers + 1, layout=layout, **options))
        self.network = self.cluster.network

    def check_routes(self, kinds, cards, size=2 * MIB, links=Links, **options):
        for kind in kinds:
            with self.subTest(kind.__name__), kind(self.cluster, size, **options) as route:
                self.check_route(route, cards, links)

    def check_route(self, route, cards, links=Links):
        """`cards` are the names of those that are to carry the content."""
        try:
            self._assert_carried(route, cards, self._deliver(route, links(self.network, route)))
        except AssertionError as error:
            raise AssertionError(f"{error}{route.logs()}") from None

    def _deliver(self, route, links):
        """Returns the bytes that each card sent and received meanwhile."""
        with links.while_starting():
            route.start()
        for deliver in (links.deliver, route.deliver, route.deliver):
            route.offer()
            before = self.network.traffic()
            copies = deliver()
            after = self.network.traffic()
            self.assertEqual([digest(copy) for copy in copies], [digest(route.source)] * len(route.receivers))
            if not route.needs_another_attempt():
                return {card: (after[card].sent - before[card].sent, after[card].received - before[card].received) for card in after}
        self.fail("three times, the content came from the upstream instead of a peer")

    def _assert_carried(self, route, cards, traffic):
        hosts = [route.origin, *route.receivers]
        counts = "".join(f"\n{host.name} {card.name}: sent {traffic[card][0]}, received {traffic[card][1]}"
                         for host in hosts for card in host.link.cards)
        for host in hosts:
            right = [traffic[card] for card in host.link.cards if card.name in cards]
            wrong = [traffic[card] for card in host.link.cards if card.name not in cards]
            content = sum(sent if host is route.origin else received for sent, received in right)
            problem = f"{host.name} did not use {' or '.join(cards)} for 95 % of the content:{counts}"
            self.assertGreaterEqual(content, 0.95 * route.size, problem)
            self.assertLessEqual(sum(map(sum, wrong)), 0.05 * sum(map(sum, right + wrong)), problem)
