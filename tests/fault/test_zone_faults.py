"""A zone gets its content although its importers die, freeze or are slow, and although it is split or wrongly named."""

import os
import signal
import tempfile
import unittest

from shoal_testing.network import switch_qdisc
from shoal_testing.processes import run, wait_until
from shoal_testing.tools import tool
from shoal_testing.zones import GetInPieces, Zones, require_copies

SIZE = 8 << 20
CRAWL = "2kB/s"  # a host with this limit would need minutes for its share


class ZoneFaults(unittest.TestCase):
    def setUp(self):
        folder = self.enterContext(tempfile.TemporaryDirectory(prefix="shoal-zone-faults-"))
        self.zones = self.enterContext(Zones(folder, (0, 5), rate=16_000_000))
        self.hosts = self.zones.members(1)

    def start(self, options=lambda host: ()):
        self.route = self.enterContext(GetInPieces(self.zones, SIZE, options))
        # From a plain seed, every piece enters the zone by a grant.
        self.route.options = lambda host: ["--profile", "internet", "--zone", "origin"] if host is self.route.origin else options(host)
        self.route.start()
        self.route.offer()

    def await_part(self, share):
        uplink = self.zones.uplinks[1]
        wait_until(lambda: self.zones.network.traffic()[uplink].sent > share * SIZE, "a part of the content has entered the zone")

    def assert_complete(self, hosts):
        require_copies(self.route, self.route.await_copies(hosts))

    def test_four_of_five_are_killed_one_after_another(self):
        self.start()
        gets = self.route.start_gets()
        for number, host in enumerate(self.hosts[:4], 1):
            self.await_part(number / 6)
            gets[host].kill()
        self.assert_complete(self.hosts[4:])

    def test_three_of_five_freeze(self):
        self.start()
        gets = self.route.start_gets()
        self.await_part(0.2)
        for host in self.hosts[:3]:
            gets[host].freeze()
            # nsenter stops with its program, and continues it.
            self.addCleanup(os.kill, gets[host].process.pid, signal.SIGCONT)
        self.assert_complete(self.hosts[3:])

    def test_one_downloads_slowly_and_one_uploads_slowly(self):
        limits = {self.hosts[0]: ["--limit-down", CRAWL], self.hosts[1]: ["--limit-up", CRAWL]}
        self.start(lambda host: limits.get(host, []))
        self.route.start_gets()
        self.assert_complete(self.hosts[2:])

    def test_the_link_of_one_becomes_slow(self):
        self.start()
        self.route.start_gets()
        self.await_part(0.2)
        self.zones.network.shape(self.hosts[0].link, switch_qdisc(16_000), switch_qdisc(16_000))
        self.assert_complete(self.hosts[1:])

    def test_the_zone_is_split(self):
        for one in self.hosts[:2]:
            for other in self.hosts[2:]:
                run([tool("ip"), "route", "add", "blackhole", other.address], one.link).check_returncode()
        self.start()
        self.route.start_gets()
        self.assert_complete(self.hosts)

    def test_a_host_has_the_name_of_the_other_zone(self):
        self.start(lambda host: ["--zone", "origin"] if host is self.hosts[0] else [])
        self.route.start_gets()
        self.assert_complete(self.hosts)
