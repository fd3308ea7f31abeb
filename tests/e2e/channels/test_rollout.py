"""Releases in waves, and back: what the operator's commands do with machines that follow a channel."""

import json
import signal
import socket
import unittest

from channel_support import QUICK, REFUSED, FollowingCase, Machine, enter_own_network
from shoal_testing.processes import wait_until

STOPPED, DEADLINE = 7, 8


class Rollout(FollowingCase):
    def setUp(self):
        super().setUp()
        self.canary, self.other = Machine(self, "canary"), Machine(self, "other")

    def follow(self, *words):
        self.canary.follow("--label", "canary", *words)
        self.other.follow(*words)
        content = self.release(1)
        for machine in (self.canary, self.other):
            machine.wait("healthy", 1)
        return content

    def rollout(self, number, *words, code=0):
        return self.shoal("rollout", "camera/latest", number, "--key", "camera.key", "--waves", "label=canary,100%", *words, code=code)

    def begin(self, *words):
        """A rollout of release 2 that goes on in the background."""
        return self.start_program("shoal", "rollout", "camera/latest", "2", "--key", "camera.key", "--waves", "label=canary,100%", *words,
                                  cwd=self.folder)

    def test_each_wave_begins_when_the_one_before_is_healthy(self):
        # The second wave's machine notes what the first one's has by then.
        seen = self.folder / "seen"
        told = self.script("told", f'readlink {self.canary.to}/current >>{seen}')
        first = self.follow()
        self.other.follow("--on-switch", told)
        second = self.release(2, "--staged")
        for machine in (self.canary, self.other):
            machine.wait("fetched", 2)
            self.assertEqual(machine.current(), {"today": first})
        said = self.rollout(2)
        self.assertIn("wave 1 of 2: release 2 for label canary\nwave 1 of 2: 1 of 1 healthy\nwave 2 of 2: release 2 for everybody\n", said)
        self.assertEqual(self.other.current(), {"today": second})
        self.assertEqual(seen.read_text().splitlines()[-1], "2")

    def test_a_bad_release_ends_in_the_first_wave_and_all_go_back(self):
        told = self.script("told", f'echo "$SHOAL_HOOK_RELEASE" >>{self.folder}/releases; test "$SHOAL_HOOK_RELEASE" != 2 || {{ echo too dark; exit 1; }}')
        content = self.follow("--on-switch", told)
        self.release(2, "--staged")
        said = self.rollout(2, code=STOPPED)
        self.assertIn("too dark", said)
        self.assertIn("all hosts are rolled back", said)
        for machine in (self.canary, self.other):
            machine.wait("healthy", 1)
            self.assertEqual(machine.current(), {"today": content})
        self.assertEqual((self.folder / "releases").read_text().split().count("2"), 1, "no other machine has switched")

    def test_who_is_missing_at_the_deadline_is_named_and_the_next_call_goes_on(self):
        self.follow()
        self.canary.daemon.stop(signal.SIGKILL)
        self.release(2, "--staged")
        said = self.rollout(2, "--deadline", "1s", code=DEADLINE)
        self.assertRegex(said, f"wave 1 of 2: 1 of 1 host not ready at the deadline: {socket.gethostname()}")
        self.canary.start()
        self.rollout(2)
        self.other.wait("healthy", 2)

    def test_while_no_tracker_answers_no_further_wave_begins(self):
        first = self.follow()
        self.release(2, "--staged")
        self.canary.daemon.freeze()
        rollout = self.begin()
        rollout.wait_for("wave 1 of 2: release 2")
        self.tracker.stop(signal.SIGKILL)
        self.canary.daemon.thaw()
        rollout.wait_for("warning: ")
        self.assertEqual(self.other.current(), {"today": first})
        self.tracker.start()
        self.assertEqual(rollout.wait(), 0)
        self.other.wait("healthy", 2)

    def test_another_release_meanwhile_ends_a_rollout(self):
        self.follow()
        self.release(2, "--staged")
        rollout = self.begin("--soak", "1h")
        rollout.wait_for("1 of 1 healthy")
        third = self.release(3)
        self.assertEqual(rollout.wait(), REFUSED)
        self.assertIn("another publisher has changed the channel", rollout.output())
        for machine in (self.canary, self.other):
            machine.wait("healthy", 3)
            self.assertEqual(machine.current(), {"today": third})

    def test_an_interrupted_rollout_goes_on_where_it_was(self):
        self.follow()
        self.release(2, "--staged")
        rollout = self.begin("--soak", "1h")
        rollout.wait_for("1 of 1 healthy")
        rollout.stop(signal.SIGKILL)
        self.assertIn("wave 1 of 2", self.rollout(2))
        self.other.wait("healthy", 2)

    def test_staging_brings_nobody_back_who_has_switched(self):
        self.follow()
        self.release(2, "--staged")
        rollout = self.begin("--soak", "1h")
        rollout.wait_for("1 of 1 healthy")
        rollout.stop(signal.SIGKILL)
        said = self.shoal("rollout", "camera/latest", 2, "--key", "camera.key", "--staged")
        self.assertIn("release 2 is on 2 hosts, and waits for 'shoal rollout' without --staged\n", said)
        self.assertEqual((self.canary.view()["current"], self.other.view()["current"]), (2, 1))

    def test_a_last_wave_that_was_cut_off_goes_on(self):
        self.follow()
        self.release(2, "--staged")
        self.other.daemon.stop(signal.SIGKILL)
        rollout = self.begin()
        rollout.wait_for("wave 2 of 2: release 2")
        rollout.stop(signal.SIGKILL)
        self.assertNotIn("the others stay", self.shoal("channel", "status", "camera/latest"))
        self.other.start()
        said = self.rollout(2)
        self.assertIn("wave 2 of 2: 2 of 2 healthy", said)
        self.assertNotIn("wave 1 of 2", said)

    def test_goes_back_to_what_everybody_had_before_the_last_rollout(self):
        self.follow()
        second = self.release(2, "--staged")
        self.release(3, "--staged")
        self.rollout(2)
        self.rollout(3)
        self.assertIn("rolled back: camera/latest to release 2 from 3", self.shoal("rollback", "camera/latest", "--key", "camera.key"))
        wait_until(lambda: self.other.current() == {"today": second}, "the release before")
        self.release(4, "--staged")
        self.assertIn("for everybody", self.rollout(4))

    def test_the_first_release_waits_for_its_wave_too(self):
        refuses = self.script("refuses", "echo too dark; exit 1")
        self.canary.follow("--label", "canary", "--on-switch", refuses)
        self.other.follow()
        content = self.release(1, "--staged")
        for machine in (self.canary, self.other):
            machine.wait("fetched", 1)
            self.assertFalse((machine.to / "current").exists())
        self.assertIn("rolled out to 0 % of the hosts; the others stay with none", self.shoal("channel", "status", "camera/latest"))
        self.assertRegex(self.rollout(1, code=STOPPED), "too dark.*there is no earlier release to go back to")
        self.assertFalse((self.other.to / "current").exists())
        self.canary.follow("--label", "canary", "--on-switch", "")
        self.rollout(1)
        self.assertEqual(self.other.current(), {"today": content})
        self.assertIn("is the first release", self.shoal("rollback", "camera/latest", "--key", "camera.key", code=2))

    def test_who_publishes_a_staged_release_again_has_all_switch(self):
        first = self.follow()
        second = self.release(2, "--staged")
        publish = ("publish", "camera/latest", self.folder / "content2" / "today", "--key", "camera.key", *QUICK)
        self.assertIn("already published: camera/latest release 2\n", self.shoal(*publish, "--staged"))
        self.other.wait("fetched", 2)
        self.assertEqual(self.other.current(), {"today": first})
        self.assertIn("release 2; it was staged, and all hosts now switch to it", self.shoal(*publish))
        for machine in (self.canary, self.other):
            machine.wait("healthy", 2)
            self.assertEqual(machine.current(), {"today": second})
        self.assertIn("release 2\n", self.shoal(*publish))
        self.assertIn("rolled back: camera/latest to release 1 from 2", self.shoal("rollback", "camera/latest", "--key", "camera.key"))

    def test_a_label_that_nobody_has_is_refused(self):
        self.follow()
        self.release(2, "--staged")
        self.assertIn("no host that follows the channel has it", self.shoal(
            "rollout", "camera/latest", 2, "--key", "camera.key", "--waves", "label=canray,100%", code=2))


class Rollback(FollowingCase):
    def test_goes_back_without_a_download_and_tells_who_has_what(self):
        machine = Machine(self, "one")
        machine.follow()
        first = self.release(1)
        machine.wait("healthy", 1)
        self.release(2)
        machine.wait("healthy", 2)
        self.assertIn("rolled back: camera/latest to release 1 from 2", self.shoal("rollback", "camera/latest", "--key", "camera.key"))
        wait_until(lambda: machine.current() == {"today": first}, "the release before")
        machine.wait("healthy", 1)
        wait_until(lambda: "1 of 1 host healthy" in self.shoal("channel", "status", "camera/latest"), "the tracker knows of it")
        host, = json.loads(self.shoal("channel", "hosts", "camera/latest", "--json"))
        self.assertEqual((host["current"], host["state"]), (1, "healthy"))
        self.assertRegex(self.shoal("channel", "log", "camera/latest"), r"release 1, sequence 3, by key [0-9A-F]+")
        self.assertIn("the trackers keep only 1, 2", self.shoal(
            "rollback", "camera/latest", "--key", "camera.key", "--release", 9, code=2))

    def test_does_not_go_back_to_a_release_that_was_taken_back(self):
        self.release(1)
        self.release(2)
        back = ("rollback", "camera/latest", "--key", "camera.key")
        self.assertIn("rolled back: camera/latest to release 1 from 2", self.shoal(*back))
        self.assertIn("already rolled back: camera/latest to release 1 from 2", self.shoal(*back))
        self.shoal(*back, "--release", 2)
        self.assertEqual("rolled back: camera/latest to release 1 from 2\n", self.shoal(*back))
        self.release(3)
        self.assertIn("rolled back: camera/latest to release 1 from 3", self.shoal(*back))

    def test_goes_back_to_what_everybody_has_where_a_wave_is_under_way(self):
        self.release(1)
        self.release(2)
        self.release(3, "--staged")
        self.assertIn("rolled back: camera/latest to release 2 from 3", self.shoal("rollback", "camera/latest", "--key", "camera.key"))


class CutOff(FollowingCase):
    def setUp(self):
        enter_own_network()
        super().setUp()

    def test_a_rollback_that_is_called_again_does_not_go_back_twice(self):
        for seed in (1, 2, 3):
            self.release(seed)
        back = ("rollback", "camera/latest", "--key", "camera.key")
        # The daemon of this machine is told last, after the trackers. This one takes the call and never answers.
        with socket.create_server(("127.0.0.1", 9091)) as daemon:
            call = self.start_program("shoal", *back, cwd=self.folder)
            daemon.settimeout(60)
            connection = daemon.accept()[0]
            call.stop(signal.SIGKILL)
            connection.close()
        self.assertEqual(self.latest()["release"], 2)
        self.assertIn("already rolled back: camera/latest to release 2 from 3\n", self.shoal(*back))
        self.assertEqual(self.latest()["release"], 2)
        self.assertIn("already rolled back", self.shoal(*back))
        self.assertEqual("rolled back: camera/latest to release 1 from 2\n", self.shoal(*back, "--release", 1))


if __name__ == "__main__":
    unittest.main()
