"""Keys of a channel that have one role alone, and roots that come one after the other."""

import json
import unittest

from channel_support import REFUSED, TOKEN, ChannelCase, FollowingCase, Machine
from client_support import random_file
from shoal_testing.programs import Tracker


class Roles(ChannelCase):
    """`camera` signs releases, `other` says which one is the current one."""

    def setUp(self):
        super().setUp()
        self.create("--head", "other.pub")
        self.register()

    def test_one_key_signs_releases_and_another_rolls_back(self):
        self.publish("--key", "other.key")
        random_file(self.content, 300_000, seed=2)
        self.publish("--key", "camera.key", key="other")
        self.assertIn("it may only sign releases", self.shoal("rollback", "camera/latest", "--key", "camera.key", code=REFUSED))
        self.assertIn("rolled back: camera/latest to release 1 from 2", self.shoal("rollback", "camera/latest", "--key", "other.key"))
        self.assertEqual(self.latest()["release"], 1)

    def test_a_key_for_heads_signs_no_release(self):
        self.assertIn("this key may only sign rollouts and rollbacks in 'camera/latest': add --key", self.publish(key="other", code=REFUSED))
        self.assertEqual(self.call("GET")[0], 404)

    def test_show_tells_which_key_may_do_what(self):
        names = {name: (self.folder / f"{name}.pub").read_text().split("\n")[0].split()[-1] for name in ("camera", "other")}
        told = self.shoal("channel", "show", "camera/latest")
        self.assertIn(f"releases   {names['camera']} (may only sign them)\nheads      {names['other']} (may only roll out and back)\n", told)
        self.assertNotIn("publisher", told)
        told = json.loads(self.shoal("channel", "show", "camera/latest", "--json"))
        self.assertEqual((told["publishers"], told["head_keys"]), ([names["camera"]], [names["other"]]))
        self.create("--after", "camera-latest.channel", "--head", "other.pub", "--head", "camera.pub")
        self.assertIn(f"publisher  {names['camera']}\nheads      {names['other']} ", self.shoal("channel", "show", "camera/latest"))

    def test_the_next_root_gives_no_role_away_unasked(self):
        path = self.folder / "camera-latest.channel"
        before = path.read_bytes()
        refused = self.shoal("channel", "create", "camera/latest", "--after", path, "--root", "root.key", "--publisher", "camera.pub",
                             "--tracker", f"{self.url}/announce", code=2)
        self.assertIn("--head: it is missing", refused)
        self.assertEqual(path.read_bytes(), before)


class Builder(FollowingCase):
    """`camera` builds, `other` rolls out."""

    def setUp(self):
        super().setUp()
        self.create("--head", "other.pub", "--after", "camera-latest.channel")
        self.register()

    def rollout(self, number, *words):
        return self.shoal("rollout", "camera/latest", number, "--key", "other.key", *words)

    def test_what_was_built_waits_for_a_rollout(self):
        machine = Machine(self, "one")
        machine.follow("--label", "canary")
        first = self.release(1)
        self.assertIn("to deploy it, run 'shoal rollout camera/latest 1'", self.running[-1].output())
        self.assertIn("has no release yet", self.latest(code=1))
        self.assertIn("camera/latest release 1 is everywhere", self.rollout(1, "--waves", "label=canary,100%"))
        self.assertEqual(machine.current(), {"today": first})
        second = self.release(2, "--note", "the evening")
        self.assertEqual(machine.view()["newest"], 1)
        self.assertIn("wave 1 of 2: release 2 for label canary", self.rollout(2, "--waves", "label=canary,100%"))
        self.assertEqual(machine.current(), {"today": second})
        self.shoal("rollback", "camera/latest", "--key", "other.key")
        machine.wait("healthy", 1)
        self.assertIn("release 2 waits for a head, by key", self.shoal("channel", "log", "camera/latest"))

    def test_a_staged_rollout_has_it_fetched_before_anybody_switches(self):
        machine = Machine(self, "one")
        machine.follow()
        first = self.release(1)
        self.rollout(1)
        second = self.release(2)
        self.assertEqual(machine.view()["newest"], 1, "who builds has no machine fetch anything")
        self.assertIn("release 2 is on 1 host, and waits for 'shoal rollout' without --staged\n", self.rollout(2, "--staged"))
        self.assertEqual(machine.current(), {"today": first})
        self.running[-1].stop()  # nobody else has it
        self.assertIn("release 2 is everywhere", self.rollout(2))
        self.assertEqual(machine.current(), {"today": second})

    def test_the_same_command_again_offers_nothing_new(self):
        self.assertIn("published: camera/latest release 1\nto deploy it, run", self.publish())
        self.assertIn("already published: camera/latest release 1\nto deploy it, run", self.publish())
        self.assertRegex(self.shoal("channel", "status", "camera/latest"), r"'shoal rollout' makes one of these the current one:\n.*\n +1 +0 .* waits")
        random_file(self.content, 300_000, seed=2)
        told, = (event for event in map(json.loads, self.publish("--json").splitlines()) if event["event"] == "published")
        self.assertEqual((told["release"], told["sequence"]), (2, None))
        self.tracker.restart()
        self.assertIn("already published: camera/latest release 2", self.publish())


class Roots(FollowingCase):
    """Each root has a key of its own, which the one before has never heard of."""

    def next_root(self, old, new, publisher):
        self.shoal("channel", "create", "camera/latest", "--after", "camera-latest.channel", "--root", f"{new}.key", "--former-root",
                   f"{old}.key", "--publisher", f"{publisher}.pub", "--tracker", f"{self.url}/announce")
        self.register()

    def three_more(self):
        """Roots 2 to 4, of which the last leaves out the publisher of the first."""
        for old, new in (("root", "a"), ("a", "b"), ("b", "c")):
            self.shoal("key", "new", new)
            self.next_root(old, new, "other" if new == "c" else "camera")

    def test_a_machine_that_was_off_takes_each_root_in_its_turn(self):
        machine = Machine(self, "one")
        machine.follow()
        self.release(1)
        machine.wait("healthy", 1)
        machine.daemon.stop()
        self.three_more()
        random_file(self.content, 300_000, seed=2)
        self.publish(key="other")
        machine.start()
        machine.wait("fetching", 2)
        log = machine.daemon.output()
        self.assertEqual([line.rsplit("version=", 1)[1] for line in log.splitlines() if "new root" in line], ["2", "3", "4"])

    def test_who_publishes_goes_by_the_newest_root(self):
        path = self.folder / "camera-latest.channel"
        first = path.read_bytes()
        self.three_more()
        path.write_bytes(first)  # as a publisher's machine has it that nobody told
        refused = self.publish(key="camera", code=REFUSED)
        self.assertIn("updated to the trackers' newer root 4", refused)
        self.assertIn("may not publish", refused)
        self.assertEqual(json.loads(self.shoal("channel", "show", path, "--json"))["version"], 4)
        self.assertIn("published: camera/latest release 1\n", self.publish(key="other"))

    def test_a_channel_moves_to_another_tracker(self):
        machine = Machine(self, "one")
        machine.follow()
        old, self.tracker = self.tracker, self.enterContext(Tracker("--admin-token", TOKEN, db=self.folder / "db2"))
        self.url = self.tracker.url
        self.next_root("root", "root", "camera")
        self.assertEqual(self.call("GET", "?part=root&version=1")[0], 200, "for who knows only that one")
        self.release(1)
        machine.wait("healthy", 1)
        old.stop()
        self.assertEqual(self.register(), f"registered at {self.url}/api/v1/channels\n")

    def test_latest_does_so_too_and_remembers_it(self):
        first = self.folder / "first.channel"
        first.write_bytes((self.folder / "camera-latest.channel").read_bytes())
        self.publish()
        self.tracker.stop()
        before = (self.folder / "db").read_bytes()
        self.tracker.start()
        self.three_more()
        latest = ("channel", "latest", "first.channel", "--json")
        self.assertIn("has no release yet", self.shoal(*latest, code=1))
        # A tracker that was put back to where it was, or that lies.
        self.tracker.stop()
        (self.folder / "db").write_bytes(before)
        self.tracker.start()
        self.assertIn("is not authorized to sign heads", self.shoal(*latest, code=REFUSED))
        self.assertEqual(json.loads(self.shoal(*latest, "--state", "fresh"))["release"], 1, "who has seen nothing cannot know")

    def test_a_bundle_brings_the_roots_that_a_machine_has_missed(self):
        machine = Machine(self, "one")
        machine.follow()
        self.tracker.stop()
        machine.daemon.stop()
        self.tracker.start()
        self.three_more()
        self.publish(key="other")
        self.shoal("channel", "export", "camera/latest", "-o", "bundle")
        self.tracker.stop()
        machine.start()
        self.shoal("channel", "import", "bundle", "--content", self.content, "--rpc", machine.rpc)
        machine.wait("healthy", 1)


if __name__ == "__main__":
    unittest.main()
