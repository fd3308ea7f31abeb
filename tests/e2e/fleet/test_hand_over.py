"""Which local daemon gets a release from `publish`, and what becomes of the command's options."""

import json

from client_support import random_file
from fleet_support import FleetCase


class HandOver(FleetCase):
    def setUp(self):
        super().setUp()
        self.start_tracker(self.fleet)
        for action in ("create", "register"):
            self.shoal(self.origin, "channel", action, "llm/prod", fleet=self.fleet)
        self.start_daemon(self.member, self.fleet)
        self.shoal(self.member, "follow", "llm/prod", fleet=self.fleet)
        self.content = random_file(self.folder / "source" / "model", 100_000)

    def publish(self, *options):
        """Returns the command's output, and the number of torrents in the local daemon afterwards."""
        self.shoal(self.origin, "publish", "llm/prod", self.content, "--wait", *options, fleet=self.fleet)
        return self.outputs[-1], len(json.loads(self.shoal(self.origin, "list", "--json")))

    def assert_serves_itself(self, why, *options):
        output, torrents = self.publish(*options)
        self.assertIn(why, output)
        self.assertEqual(torrents, 0)
        self.wait_for_release(self.member, 1)

    def test_a_daemon_without_a_fleet_gets_nothing(self):
        self.start_daemon(self.origin, "none")
        self.assert_serves_itself("does not belong to this fleet")

    def test_a_daemon_of_another_fleet_gets_nothing(self):
        self.start_daemon(self.origin, self.new_fleet("other"))
        self.assert_serves_itself("does not belong to this fleet")

    def test_a_daemon_that_admits_other_peers_gets_nothing(self):
        self.start_daemon(self.origin, self.fleet)
        self.assert_serves_itself("does not have the same --peers-from", "--peers-from", f"{self.member.address}/32")

    def test_a_member_gets_the_limit_and_ignored_options_are_named(self):
        daemon = self.start_daemon(self.origin, self.fleet, "--zone", "a")
        output, torrents = self.publish("--limit-up", "2MB/s", "--zone", "a", "--no-pex", "--profile", "wan")
        self.assertIn("ignores --no-pex, --profile:", output)
        self.assertEqual(torrents, 1)
        self.assertEqual(daemon.rpc("torrent-get", fields=["uploadLimit", "uploadLimited"])["torrents"], [{"uploadLimit": 2000, "uploadLimited": True}])
        self.assertNotIn("warning", self.publish()[0])
        self.assert_no_secret_leaked(self.fleet)
