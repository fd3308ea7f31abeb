"""Measures the copies that enter a zone of four hosts, which would be three without zones: `tests/run.sh --slow zone-traffic`.

It needs an idle machine. A busy one delays a host's answers, and its zone then imports some pieces again.
"""

import unittest

import test_zones
from shoal_testing.zones import GetInPieces


class Measured:
    def assert_entered(self, copies, on_an_idle_machine):
        print(f"{self.id()}: {copies:.2f} copies")
        self.assertLess(copies, on_an_idle_machine)


class BySubnet(Measured, test_zones.BySubnet):
    def test_get_of_one_piece(self):
        route = GetInPieces(self.zones, test_zones.SIZE)
        route.pieces = 1
        self.assert_entered(self.count(route)[1], 2.5)

    def test_a_zone_with_a_seed_imports_almost_nothing(self):
        route = GetInPieces(self.zones, test_zones.SIZE)
        self.assert_entered(max(self.count(route, lambda: route.add_seeds(self.zones.members(1)[:1]))), 0.5)


class ByName(Measured, test_zones.ByName):
    pass


if __name__ == "__main__":
    unittest.main()
