"""Channels at several trackers that share what they know through Redis."""

import json
import unittest

from channel_support import TOKEN, FollowingCase, Machine
from shoal_testing.processes import wait_until
from shoal_testing.programs import Tracker
from shoal_testing.redis import Redis

CHANNEL = "/api/v1/channels/camera/latest"


class SharedChannels(FollowingCase):
    def setUp(self):
        self.redis = self.enterContext(Redis())
        self.tracker_options = ("--shared", self.redis.url())
        super().setUp()
        self.other = self.enterContext(self.another())

    def another(self):
        return Tracker("--admin-token", TOKEN, *self.tracker_options)

    def told(self, tracker, query="status"):
        """What that tracker says of the channel; nothing where it has none."""
        response = tracker.request(f"{CHANNEL}?{query}")
        return response.json() if response.status == 200 else {}

    def wait_for(self, tracker, sequence):
        return wait_until(lambda: self.told(tracker).get("sequence") == sequence and self.told(tracker), f"sequence {sequence}")

    def test_the_other_tracker_hears_of_releases_and_of_hosts(self):
        wait_until(lambda: self.told(self.other), "the other tracker to have the channel")
        with self.other.open(f"{CHANNEL}?events") as listening:
            machine = Machine(self, "one")
            machine.follow()
            self.release(1)
            machine.wait("healthy", 1)
            heads = (json.loads(line[6:]) for line in listening if line.startswith(b"data: "))
            self.assertEqual(1, next(head["sequence"] for head in heads if head["head"]))
        wait_until(lambda: self.told(self.other).get("hosts") == {"healthy": 1} and not self.told(self.other)["awaits_reports"], "the host")
        self.assertEqual(self.told(self.tracker), self.told(self.other))
        wait_until(lambda: self.told(self.tracker, "log") == self.told(self.other, "log"), "the same log")
        wait_until(lambda: self.told(self.tracker, "hosts") == self.told(self.other, "hosts"), "the same hosts")

    def test_a_fresh_tracker_begins_with_all_releases(self):
        for number in (1, 2):
            self.release(number)
        self.shoal("rollback", "camera/latest", "--key", "camera.key")
        for tracker in (self.tracker, self.other):
            wait_until(lambda: {("action", "rollback"), ("state", "sent")} <= (self.told(tracker).get("change") or {}).items(), "the change")
        expected = self.wait_for(self.other, 3)
        self.assertEqual([2, 1], [release["number"] for release in expected["releases"]])
        with self.another() as fresh:
            self.assertEqual(expected, self.told(fresh), "at once: it loads before it listens")

    def test_redis_that_was_emptied_is_filled_again(self):
        self.release(1)
        self.wait_for(self.other, 1)
        self.redis.command("FLUSHALL")
        wait_until(lambda: b":1" in self.redis.command("EXISTS", "shoal:channel:camera/latest"), "the channel in Redis")
        self.release(2)
        self.wait_for(self.other, 2)

    def test_the_other_tracker_shows_the_watcher(self):
        report = json.dumps({"name": "recorder", "problem": "disk full", "stopped": False, "interval": 300}).encode()
        self.tracker.fetch(f"{CHANNEL}?watcher", "POST", report)
        watcher = wait_until(lambda: self.told(self.other).get("watcher"), "the heartbeat")
        self.assertEqual(("failing", "disk full"), (watcher["state"], watcher["problem"]))
        with self.another() as fresh:
            self.assertEqual(watcher, self.told(fresh)["watcher"])

    def test_a_channel_that_is_removed_goes_everywhere(self):
        self.release(1)
        self.wait_for(self.other, 1)
        self.assertEqual(200, self.call("DELETE", headers={"Authorization": f"Bearer {TOKEN}"})[0])
        wait_until(lambda: not self.told(self.other), "the other tracker to forget the channel")
        self.register()
        wait_until(lambda: self.told(self.other), "the other tracker to have it anew")
        self.assertIsNone(self.told(self.other)["release"])


if __name__ == "__main__":
    unittest.main()
