"""Members use the trackers that the fleet file lists now, and the operator's keys renew a channel."""

import json
import unittest

from client_support import random_file
from fleet_support import FleetCase
from shoal_testing.processes import wait_until
from shoal_testing.programs import Tracker


class TrackerMove(FleetCase):
    def tracker(self, port):
        return self.keep(Tracker("--interval", "5s", listen=[f"{self.origin.address}:{port}"], db="tracker.db", host=self.origin,
                                 **self.next_options(self.fleet)))

    def follow(self, host):
        self.start_daemon(host, self.fleet)
        self.shoal(host, "follow", "cam", "--to", self.folder / f"to{host.number}", fleet=self.fleet)

    def publish(self, seed):
        return self.shoal(self.origin, "publish", "cam", random_file(self.folder / "clip", 300_000, seed=seed), fleet=self.fleet)

    def create(self, *words):
        self.shoal(self.origin, "channel", "create", "cam", "-o", self.operator / "cam.channel", *words, fleet=self.fleet)
        self.shoal(self.origin, "channel", "register", "cam", fleet=self.fleet)

    def test_old_and_new_releases_arrive_without_a_new_root(self):
        tracker = self.tracker(6969)
        self.create()
        self.follow(self.member)
        self.publish(1)
        tracker.stop()
        moved = self.fleet.with_name("next")
        moved.write_text(self.fleet.read_text().replace(":6969/", ":7070/"))
        moved.chmod(0o600)
        moved.rename(self.fleet)
        self.tracker(7070)
        self.follow(self.outsider)
        self.wait_for_release(self.outsider, 1)
        wait_until(lambda: "2 of 2 hosts healthy" in self.shoal(self.origin, "channel", "status", "cam", fleet=self.fleet), "both reports")
        self.assertIn("release 2: 2 of 2 healthy", self.publish(2))

    def test_renew_needs_no_option_and_renews_only_a_root_that_is_due(self):
        self.tracker(6969)
        self.create("--root-expires", "10d")
        self.shoal(self.origin, "publish", "cam", random_file(self.folder / "clip", 1000), "--seed-for", "0s", fleet=self.fleet)
        self.assertRegex(self.shoal(self.origin, "doctor", fleet=self.fleet), "channel cam.*the root expires in")
        for _ in range(2):
            renewed = json.loads(self.shoal(self.origin, "channel", "renew", "cam", "--json", fleet=self.fleet))
            self.assertEqual((renewed["root_version"], renewed["release"]), (2, 1))
        self.assertNotIn("channel cam", self.shoal(self.origin, "doctor", fleet=self.fleet))


if __name__ == "__main__":
    unittest.main()
