"""The record that every rollout leaves, in the job's output, in `channel log` and at the tracker."""

import json
import signal
import unittest

from channel_support import FollowingCase, enter_own_network, start_local_daemon
from client_support import random_file
from named_machine import NamedMachine
from shoal_testing.processes import wait_until

SERVE = ("--key", "camera.key", "--no-dht", "--no-lsd", "--listen", "127.0.0.1:0", "--no-daemon")


class RolloutRecords(FollowingCase):
    def setUp(self):
        super().setUp()
        self.quick, self.slow = NamedMachine(self, "quick"), NamedMachine(self, "slow")
        self.quick.follow("--label", "canary")

    def records(self):
        return json.loads(self.shoal("channel", "log", "camera/latest", "--json"))["rollouts"]

    def status(self):
        return json.loads(self.call("GET", "?status")[1])

    def job(self, seed, *words, code=0):
        content = random_file(self.folder / f"content{seed}" / "today", 300_000, seed=seed)
        wait_until(lambda: self.status()["summary"]["total"] == 2, "two hosts")
        return self.run_program("shoal", "publish", "camera/latest", content, *SERVE, *words, code=code, cwd=self.folder).stdout

    def test_publish_ends_with_the_slow_host_and_its_phase(self):
        self.slow.follow("--check", self.script("check", "sleep 2"))
        result = json.loads(self.job(1, "--json").splitlines()[-1])
        record = result["rollout"]
        self.assertEqual((result["event"], record["outcome"], record["ready"], record["hosts"]), ("result", "finished", 2, 2))
        slow, = (host for host in record["slowest"] if host["name"] == "slow")
        self.assertGreaterEqual(slow["check_seconds"], 1.9)
        self.assertGreaterEqual(record["seconds"], 1.9)
        self.assertGreaterEqual(record["origin_copies"], 1)
        self.assertRegex(self.job(2), r"(?s)slow \(download [\d.]+s, check [\d.]+s, health [\d.]+s\)\n.*limited by .*\nthe origin sent [\d.]+ copies\n"
                                      r"release 2 finished: 2 of 2 hosts ready in \S+\n$")
        self.tracker.restart(signal.SIGKILL)
        self.assertEqual(self.records()[0], record)

    def test_a_failed_canary_stays_in_the_history_after_the_next_release(self):
        self.slow.follow()
        self.job(1)
        self.quick.follow("--check", self.script("check", "echo too dark; exit 1"))
        self.release(2, "--staged")
        self.quick.wait("fetched", 2)
        wait_until(lambda: self.status()["verdict"] == "staged", "both hosts to have the release")
        self.assertIn("2 of 2 hosts healthy, 2 staged\n", self.shoal("channel", "status", "camera/latest"))
        done = self.run_program("shoal", "rollout", "camera/latest", "2", "--key", "camera.key", "--waves", "label=canary,100%", "--json",
                                code=7, cwd=self.folder)
        record = json.loads(done.stdout.splitlines()[-1])["rollout"]
        self.assertEqual((record["outcome"], record["returned_to"], record["cause"], record["cause_host"]), ("undone", 1, "failure", "quick"))
        self.assertEqual([wave["name"] for wave in record["waves"]], ["staging", "label canary"])
        self.assertIn("too dark", record["failed"][0]["why"])
        self.assertIn("release 2 failed and was undone", self.shoal("channel", "status", "camera/latest"))
        self.assertIn('shoal_tracker_channel_problem{channel="camera/latest",kind="change"} 1\n', self.tracker.fetch("/metrics").text)

        self.script("check", "true")
        self.release(3)  # no job waits for it
        wait_until(lambda: [one["outcome"] for one in self.records()] == ["finished", "undone", "finished"], "the third record")
        self.assertEqual(self.status()["verdict"], "healthy")
        self.assertRegex(self.shoal("channel", "log", "camera/latest"), r"(?s)publish of release 2 by \S+@\S+\n  staging: .*release 2 undone: 0 of 1 host ready")


class WithADaemon(FollowingCase):
    def setUp(self):
        enter_own_network()
        super().setUp()

    def test_the_origins_copies_are_those_of_this_release_even_if_it_is_quick(self):
        start_local_daemon(self)
        NamedMachine(self, "gpu1").follow()
        first = self.content.read_bytes()
        copies = []
        for number, data in enumerate((first, first[::-1], first)):
            content = self.folder / str(number) / "today"
            content.parent.mkdir()
            content.write_bytes(data)
            said = self.shoal("publish", "camera/latest", content, "--key", "camera.key", "--wait", "--json")
            copies.append(json.loads(said.splitlines()[-1])["rollout"]["origin_copies"])
        self.assertGreaterEqual(min(copies[:2]), 1)
        self.assertLess(copies[2], 1, "the host has kept the first release")


if __name__ == "__main__":
    unittest.main()
