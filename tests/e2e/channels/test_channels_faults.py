"""What a channel survives: trackers that are away, apart or lie, publishers that disagree, clocks that are wrong."""

import base64
import json
import os
import shutil
import signal
import unittest
import unittest.mock

from channel_support import DAY, QUICK, REFUSED, TOKEN, ChannelCase, FollowingCase, Machine, clock
from client_support import FileServer, random_file
from shoal_testing.processes import free_port, wait_until
from shoal_testing.programs import Tracker

YEAR = 365 * DAY


class TwoTrackers(ChannelCase):
    def setUp(self):
        super().setUp()
        listen = f"127.0.0.1:{free_port()}"
        self.second = self.enterContext(Tracker("--admin-token", TOKEN, listen=(listen,), db=self.folder / "second"))
        self.create("--tracker", f"http://{listen}/announce")
        self.register()
        self.machine = Machine(self, "one")
        self.machine.follow()
        self.publish()
        self.wait_for(1)

    def wait_for(self, release):
        wait_until(lambda: self.machine.view()["newest"] == release, f"the machine hears of release {release}")

    def publish_next(self, seed):
        random_file(self.content, 300_000, seed=seed)
        self.publish()

    def assert_both_say(self, release):
        for tracker in (self.tracker, self.second):
            status, _, body = tracker.get("/api/v1/channels/camera/latest?status")
            self.assertEqual((status, json.loads(body)["release"]["number"]), (200, release))

    def test_one_that_is_away_is_left_out_and_has_the_next_release(self):
        self.tracker.stop(signal.SIGKILL)
        self.publish_next(2)
        self.wait_for(2)
        self.tracker.start()
        self.publish_next(3)
        self.wait_for(3)
        self.assert_both_say(3)

    def test_publishers_who_reached_different_ones_are_settled_by_the_next_release(self):
        elsewhere = self.folder / "elsewhere"  # what another machine knows
        elsewhere.mkdir()
        for file in self.folder.glob("camera-latest.channel*"):
            shutil.copy(file, elsewhere)
        self.second.stop()
        self.publish_next(2)
        self.wait_for(2)
        self.tracker.stop()
        self.machine.daemon.stop()  # it would bring the second tracker up to date
        self.second.start()
        other = random_file(self.folder / "other", 300_000, seed=3)
        self.shoal("publish", elsewhere / "camera-latest.channel", other, "--key", "camera.key", *QUICK)
        self.machine.start()
        wait_until(lambda: "a different head also has sequence 2" in self.machine.daemon.output(), "the machine hears of both")
        self.tracker.start()
        self.publish_next(4)
        self.wait_for(3)
        self.assert_both_say(3)


class Liars(FollowingCase):
    def head(self, seed, key):
        """Of a release that is published now, as a tracker tells of it."""
        random_file(self.content, 300_000, seed=seed)
        self.publish(key=key)
        said = {"sequence": 9, "head": base64.b64encode(self.call("GET", "?part=head")[1]).decode(), "root_version": 1}
        return f"event: heads\ndata: {json.dumps({'camera/latest': said})}\n\n".encode()

    def test_a_tracker_that_says_replayed_foreign_and_expired_heads_changes_nothing(self):
        self.create("--after", "camera-latest.channel", "--publisher", "other.pub")
        self.register()
        with self.days_ago(8):  # a head is good for seven
            foreign, expired = self.head(1, "other"), self.head(2, "camera")
        self.create("--after", "camera-latest.channel")
        self.register()
        replayed = self.head(3, "camera")
        content = self.release(4)
        pages = {"/api/v1/hosts?events": foreign + expired}
        liar = FileServer(pages)
        self.addCleanup(liar.close)
        self.create("--after", "camera-latest.channel", "--tracker", f"{liar.url}/announce")
        self.tracker.stop()
        machine = Machine(self, "one")
        machine.follow()
        machine.daemon.wait_for("head refused .*is not authorized to sign")
        machine.daemon.wait_for("head refused .*the head expired")
        self.assertEqual((machine.view()["state"], machine.view()["newest"]), ("waiting", 0))
        self.tracker.start()
        newest = machine.wait("healthy", 4)["newest"]
        pages["/api/v1/hosts?events"] = foreign + replayed + expired
        machine.daemon.wait_for("head refused .*sequence 4 has already been seen, and this head has sequence 3")
        self.assertEqual((machine.view()["state"], machine.view()["newest"]), ("healthy", newest))
        self.assertEqual(machine.current(), {"today": content})


class Clocks(FollowingCase):
    def test_a_machine_whose_clock_is_a_year_ahead_keeps_what_it_has_until_that_is_right(self):
        machine = Machine(self, "one")
        machine.follow()
        first = self.release(1)
        machine.wait("healthy", 1)
        machine.daemon.stop()
        machine.start(clock(YEAR))
        second = self.release(2)
        view = wait_until(lambda: machine.view()["refused"] and machine.view(), "it hears of the release")
        self.assertEqual((view["newest"], view["stale"]), (1, True))
        self.assertEqual(machine.current(), {"today": first})
        machine.daemon.stop()
        machine.start()
        machine.wait("healthy", 2)
        self.assertEqual(machine.current(), {"today": second})

    def test_a_machine_whose_clock_is_a_year_behind_follows_all_the_same(self):
        machine = Machine(self, "one", environment=clock(-YEAR))
        machine.follow()
        content = self.release(1)
        machine.wait("healthy", 1)
        self.assertEqual(machine.current(), {"today": content})

    def test_a_publisher_hears_that_its_clock_or_the_trackers_is_wrong(self):
        with unittest.mock.patch.dict(os.environ, clock(-YEAR)):
            self.assertIn("by the tracker's clock", self.publish(code=REFUSED))
        with unittest.mock.patch.dict(os.environ, clock(YEAR + DAY)):
            self.assertIn("according to this host's clock", self.publish(code=REFUSED))
        self.assertIn("has no release yet", self.latest(code=1))
        self.publish()

    def test_a_rollout_counts_machines_whatever_the_trackers_clock_shows(self):
        with unittest.mock.patch.dict(os.environ, clock(-DAY)):
            self.tracker.restart()
        machine = Machine(self, "one")
        machine.follow()
        self.release(1)
        machine.wait("healthy", 1)
        self.release(2, "--staged")
        self.assertIn("1 of 1 healthy", self.shoal("rollout", "camera/latest", 2, "--key", "camera.key"))
        self.assertIn("1 of 1 host healthy", self.shoal("channel", "status", "camera/latest"))

    def test_a_machine_that_is_back_after_a_week_has_the_newest_release(self):
        with self.days_ago(8):
            machine = Machine(self, "one")
            machine.follow()
            first = self.release(1)
            machine.wait("healthy", 1)
            machine.daemon.stop(signal.SIGKILL)
            self.running.pop().stop()
        # Meanwhile the trackers have forgotten its release, and the channel has had other roots.
        for number in (2, 3, 4, 5):
            self.create("--after", "camera-latest.channel", "--keep", "2")
            self.register()
            content = self.release(number)
        self.tracker.stop()
        machine.start()
        self.assertTrue(machine.view()["stale"])
        self.assertEqual(machine.current(), {"today": first})
        self.tracker.start()
        self.assertEqual(machine.wait("healthy", 5)["kept"], [1, 5])
        self.assertEqual(machine.current(), {"today": content})


if __name__ == "__main__":
    unittest.main()
