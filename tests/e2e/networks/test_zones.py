"""Hosts find their zones, and share content within them. How many copies enter a zone depends on scheduling, so the simulator's tests and
zone_traffic.py check those bounds."""

import re
import tempfile
import unittest

from shoal_testing.routes import Channel
from shoal_testing.zones import ColdMirror, GetInPieces, PushWithHostFile, Zones, require_copies

SIZE = 8 << 20
ABOUT_ONE_COPY = 1.7


class ZoneCase(unittest.TestCase):
    def build(self, *sizes):
        folder = self.enterContext(tempfile.TemporaryDirectory(prefix="shoal-zones-"))
        self.zones = self.enterContext(Zones(folder, sizes, rate=24_000_000))

    def count(self, route, prepare=lambda: None):
        """Returns the copies that entered each zone."""
        self.enterContext(route)
        route.start()
        route.offer()
        prepare()
        with self.zones.counting(SIZE) as entered:
            copies = route.deliver()
        require_copies(route, copies)
        return entered

    def assert_entered(self, copies, _on_an_idle_machine):
        self.assertLess(copies, 4, "each of the zone's four hosts has imported its own copy")

    def assert_one_copy(self, route):
        self.assert_entered(max(self.count(route)), ABOUT_ONE_COPY)


class BySubnet(ZoneCase):
    def setUp(self):
        self.build(1, 4)

    def test_a_push_says_how_many_copies_crossed(self):
        route = PushWithHostFile(self.zones, SIZE)
        entered = self.count(route)
        self.assert_entered(max(entered), ABOUT_ONE_COPY)
        reported = float(re.search(r"([\d.]+) copies crossed between 2 zones", route.push.output())[1])
        self.assertGreaterEqual(reported, 1)
        self.assertAlmostEqual(reported, sum(entered), delta=0.3)  # the router also counts headers and ssh

    def test_get_in_the_wan_profile_with_two_threads(self):
        self.assert_one_copy(GetInPieces(self.zones, SIZE, lambda host: ["--profile", "wan", "--network-threads", "2"]))

    def test_a_channel_and_the_metric_of_its_daemons(self):
        route = Channel(self.zones, SIZE)
        self.assert_one_copy(route)
        metric = 'shoal_cross_zone_bytes_total{zone="10.1.1.0/24",direction="received"}'
        received = sum(route.daemons[host].metric(metric) for host in self.zones.members(1))
        self.assertGreaterEqual(received, SIZE)
        self.assert_entered(received / SIZE, ABOUT_ONE_COPY)

    def test_the_mirror(self):
        self.assert_one_copy(ColdMirror(self.zones, SIZE))


class ZonesWithFabrics(Zones):
    """Each zone also has a fast fabric of its own, and all of them have the same subnet."""

    def _layout(self, network):
        super()._layout(network)
        for host, zone in zip(network.hosts, self._numbers):
            host.add_card(f"fabric{zone}", f"192.168.0.{host.number + 2}/24", speed=400_000)


class ByFabric(ZoneCase):
    def test_separate_fabrics_with_one_subnet_are_separate_zones(self):
        self.zones = self.enterContext(ZonesWithFabrics(self.enterContext(tempfile.TemporaryDirectory()), (1, 4)))
        route = Channel(self.zones, SIZE)
        self.count(route)
        metric = 'shoal_cross_zone_bytes_total{zone="192.168.0.0/24",direction="received"}'
        self.assertGreaterEqual(sum(route.daemons[host].metric(metric) for host in self.zones.members(1)), SIZE)


class ByName(ZoneCase):
    """The last four hosts have a subnet each, and only a name tells that they are one zone."""

    def setUp(self):
        self.build(0, 1, 1, 1, 1)

    def test_the_second_column_of_the_host_file(self):
        route = PushWithHostFile(self.zones, SIZE, lambda host: "hall-1")
        self.count(route)
        self.assert_entered(float(re.search(r"([\d.]+) copies crossed between 2 zones", route.push.output())[1]), 2)

    def zones_of_daemons(self, route):
        self.count(route)
        pages = [route.daemons[host].fetch("/metrics").text for host in route.receivers]
        return {re.search(r'shoal_cross_zone_bytes_total\{zone="([^"]*)"', page)[1] for page in pages}

    def test_the_site_of_the_tracker(self):
        route = Channel(self.zones, SIZE)
        route.tracker_options = ["--site", "hall-1=10.1.1.0/24,10.1.2.0/24", "--site", "hall-2=10.1.3.0/24"]
        self.assertEqual(self.zones_of_daemons(route), {"hall-1", "hall-2", "10.1.4.0/24"})

    def test_the_option_and_the_variable_for_a_zone_count_more_than_a_site_and_slurm(self):
        route = Channel(self.zones, SIZE, lambda host: ["--zone", "option"] if host.name == "node1" else [])
        route.tracker_options = ["--site", "hall-1=10.1.0.0/16"]
        route.environment |= {"SHOAL_DAEMON_ZONE": "variable", "SLURM_TOPOLOGY_ADDR": "leaf.node", "SLURM_TOPOLOGY_ADDR_PATTERN": "switch.node"}
        self.assertEqual(self.zones_of_daemons(route), {"option", "variable"})

    def test_the_topology_of_slurm(self):
        route = Channel(self.zones, SIZE)
        route.environment |= {"SLURM_TOPOLOGY_ADDR": "spine.leaf.node", "SLURM_TOPOLOGY_ADDR_PATTERN": "switch.switch.node"}
        self.assertEqual(self.zones_of_daemons(route), {"spine.leaf"})
