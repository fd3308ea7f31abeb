"""What keeps a fleet's channels running unattended: unregistered releases, heartbeats, settings and removal."""

import json
import signal
import unittest

from client_support import random_file
from fleet_support import FleetCase, derived
from shoal_testing.processes import wait_until
from shoal_testing.programs import Tracker
from shoal_testing.web import bearer

USAGE = 2
REFUSED = 9


class ChannelUpkeep(FleetCase):
    def operate(self, *words, code=0):
        return self.shoal(self.origin, *words, fleet=self.fleet, code=code)

    def get(self, path):
        return self.request(self.origin, path, headers=bearer(self.token("read")))[1].decode()

    def send(self, method, path, body, token=None):
        return self.request(self.origin, f"/api/v1/{path}", method=method, body=json.dumps(body), headers=bearer(token or self.token("admin")))[0]

    def status(self, channel="cam"):
        return json.loads(self.get(f"/api/v1/channels/{channel}?status"))

    def publish(self, number, channel="cam"):
        clip = self.folder / f"clip{number}"
        clip.write_text(f"clip {number}")
        self.operate("publish", channel, clip, "--seed-for", "1ms")
        return self.status(channel)["release"]["info_hash"]

    def swarms(self):
        return {one["info_hash"]: one["name"] for one in json.loads(self.get("/api/v1/torrents"))["torrents"]}

    def peer(self, info_hash, left, event):
        escaped = "".join(f"%{byte:02x}" for byte in bytes.fromhex(info_hash))
        query = f"info_hash={escaped}&peer_id=-XX0000-000000000000&port=1&uploaded=0&downloaded=0&left={left}&event={event}"
        self.assertNotIn(b"failure", self.request(self.member, f"/announce/{derived(self.fleet, 'announce')}?{query}")[1])

    def test_only_unused_releases_are_forgotten_also_after_a_restart(self):
        (self.folder / "allowed").touch()
        tracker = self.keep(Tracker("--allow-list", "allowed", db="tracker.db", host=self.origin, **self.next_options(self.fleet)))
        operators, shared, slow = self.publish(1), self.publish(2, "other"), self.publish(3)
        self.assertEqual(201, self.send("POST", "torrents", {"info_hash": operators, "name": "cam 1", "size": 6}))
        self.peer(slow, 1, "started")
        self.assertEqual([operators, shared], [self.publish(1), self.publish(2)])
        finished = self.publish(4)
        for left, event in ((1, "started"), (0, "completed"), (0, "stopped")):
            self.peer(finished, left, event)
        kept = [self.publish(number) for number in (5, 6, 7)]
        tracker.restart()
        wait_until(lambda: finished not in self.swarms(), "the unused release to be forgotten")
        self.assertEqual({operators, shared, slow, *kept}, set(self.swarms()))
        self.assertEqual("cam 8", self.swarms()[kept[-1]])
        self.peer(slow, 0, "completed")

    def test_the_state_of_a_watcher_is_shown(self):
        def wait_for(state):
            wait_until(lambda: f'shoal_tracker_channel_watcher{{channel="cam",state="{state}"}} 1' in self.get("/metrics"), state)
            self.assertRegex(self.operate("channel", "status", "cam"), f"watcher on .*: {state}")
        self.start_tracker(self.fleet)
        random_file(self.folder / "clips" / "a", 1000)
        watcher = self.start(self.origin, "publish", "cam", "clips", "--watch", "--settle", "100ms", fleet=self.fleet)
        watcher.wait_for("published")
        wait_for("running")
        self.assertIn("stop it first", self.operate("channel", "remove", "cam", code=REFUSED))
        (self.folder / "clips").rename(self.folder / "gone")
        wait_for("failing")
        status = json.loads(self.operate("channel", "status", "cam", "--json"))
        self.assertIn("clips", status["watcher"]["problem"])
        self.assertEqual([], status["hosts"])
        watcher.stop(signal.SIGINT)
        wait_for("stopped")
        last = {"name": "recorder", "problem": "", "stopped": False, "interval": 1}
        self.assertEqual(401, self.send("POST", "channels/cam?watcher", last, derived(self.fleet, "api")))
        self.assertEqual(400, self.send("POST", "channels/cam?watcher", last | {"stopped": "no"}))
        self.assertEqual(200, self.send("POST", "channels/cam?watcher", last))
        wait_for("silent")

    def test_a_removed_channel_continues_when_it_is_published_again(self):
        def names(*prefix):
            return [one["name"] for one in json.loads(self.operate("channel", "list", *prefix, "--json"))]
        self.start_tracker(self.fleet)
        self.publish(1)
        self.publish(2, "other")
        self.assertEqual((["cam", "other"], ["cam"]), (names(), names("c")))
        self.assertIn("token", self.shoal(self.member, "channel", "remove", "cam", fleet=self.distribute("member"), code=USAGE))
        self.operate("channel", "remove", "cam")
        self.assertEqual(["other"], names())
        self.assertIn("no tracker has", self.operate("channel", "remove", "cam", code=1))
        self.publish(3)
        self.assertEqual((2, 2), (self.status()["sequence"], self.status()["release"]["number"]))

    def test_keep_changes_in_the_operators_file_and_at_the_tracker(self):
        self.start_tracker(self.fleet)
        self.publish(1)
        for wrong in ([], ["--keep", "0"], ["--keep", "5", "--threshold", "1"]):
            self.operate("channel", "set", "cam", *wrong, code=USAGE)
        for _ in range(2):
            self.operate("channel", "set", "cam", "--keep", "10")
        self.assertEqual(10, json.loads(self.operate("channel", "show", self.operator / "cam.channel", "--json"))["keep"])
        self.assertEqual((2, 1), (self.status()["root_version"], self.status()["release"]["number"]))
        self.assertEqual([], list(self.folder.glob("*.channel")))

    def test_hosts_without_the_new_secret_are_named(self):
        self.start_tracker(self.fleet)
        self.publish(1)
        old = self.distribute("member")
        self.operate("init", "--add-secret", "-o", "fleet")
        report = {"host": "1", "name": "gpu1", "labels": [], "state": "healthy", "why": "", "current": 1, "newest": 1, "sequence": 1}
        for file in (old, self.fleet):
            self.assertEqual(200, self.send("PUT", "channels/cam?host", report, derived(file, "api")))
            self.assertEqual(file == old, "lacks the newest fleet secret" in self.operate("channel", "hosts", "cam"))


if __name__ == "__main__":
    unittest.main()
