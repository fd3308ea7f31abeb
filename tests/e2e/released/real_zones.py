"""Zones in which some hosts run the release in SHOAL_RELEASED_BIN. run.sh runs these tests."""

import os
import tempfile
import unittest

from shoal_testing.zones import GetInPieces, Zones, require_copies

RELEASED_SHOAL = os.path.join(os.environ["SHOAL_RELEASED_BIN"], "shoal")


class MixedGet(GetInPieces):
    def __init__(self, zones, old_hosts, *options):
        super().__init__(zones, 8 << 20, lambda host: options)
        self.old_hosts = old_hosts

    def shoal(self, host, *words):
        return self.spawn(host, RELEASED_SHOAL, *words) if host in self.old_hosts else super().shoal(host, *words)


class MixedZones(unittest.TestCase):
    def setUp(self):
        folder = self.enterContext(tempfile.TemporaryDirectory(prefix="shoal-mixed-zones-"))
        self.zones = self.enterContext(Zones(folder, (3, 3, 3), rate=24_000_000))
        self.one_of_each = [self.zones.members(zone)[0] for zone in range(3)]

    def assert_complete(self, route):
        with route:
            route.start()
            route.offer()
            require_copies(route, route.deliver())

    def test_an_old_host_in_each_zone(self):
        self.assert_complete(MixedGet(self.zones, self.one_of_each))

    def test_old_and_current_hosts_name_the_same_rack(self):
        self.assert_complete(MixedGet(self.zones, self.one_of_each, "--rack", "hall"))

    def test_an_old_origin(self):
        route = MixedGet(self.zones, [])
        route.old_hosts.append(route.origin)
        self.assert_complete(route)
