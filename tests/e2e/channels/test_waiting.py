"""The exit code of publish, rollout and rollback says what the hosts run."""

import json
import shutil
import signal
import unittest

from channel_support import QUICK, REFUSED, FollowingCase, Machine, enter_own_network, start_local_daemon
from client_support import random_file
from shoal_testing.processes import Background, wait_until
from shoal_testing.tools import program

USAGE, NO_PEER, STOPPED, DEADLINE, INTERRUPTED = 2, 4, 7, 8, 130
SERVING = ("--no-dht", "--no-lsd", "--listen", "127.0.0.1:0")


class WaitingCase(FollowingCase):
    """Hosts reject the releases whose numbers are in the file `bad`."""

    def setUp(self):
        super().setUp()
        self.bad = self.folder / "bad"
        self.bad.touch()
        self.check = self.script("check", f'! grep -qx "$SHOAL_HOOK_RELEASE" {self.bad} || {{ echo too dark; exit 1; }}')

    def host(self, name, *words):
        machine = Machine(self, name)
        machine.follow("--check", self.check, *words)
        return machine

    def hosts(self):
        return json.loads(self.shoal("channel", "hosts", "camera/latest", "--json"))

    def await_hosts(self, state, count):
        wait_until(lambda: [host["state"] for host in self.hosts()] == [state] * count, f"{count} hosts to be {state}")

    def version(self, seed):
        return random_file(self.folder / f"v{seed}" / "today", 300_000, seed=seed)

    def publish_and_wait(self, seed, *words, code=0):
        return self.shoal("publish", "camera/latest", self.version(seed), "--key", "camera.key", *SERVING, *words, code=code)

    def assert_runs(self, machine, seed):
        self.assertEqual(machine.current(), {"today": self.version(seed).read_bytes()})

    def roll_back(self, *words, code=0):
        return self.shoal("rollback", "camera/latest", "--key", "camera.key", *words, code=code)


class Publishing(WaitingCase):
    def test_without_a_daemon_it_ends_when_the_hosts_run_the_release_or_have_returned(self):
        machines = [self.host("one"), self.host("two")]
        self.await_hosts("waiting", 2)
        self.assertIn("release 1: 2 of 2 healthy", self.publish_and_wait(1))
        self.bad.write_text("2\n")
        said = self.publish_and_wait(2, code=STOPPED)
        self.assertRegex(said, "hosts have failed: .*too dark.*all hosts are rolled back")
        for machine in machines:
            self.assert_runs(machine, 1)
        self.assertEqual(self.latest()["release"], 1)

    def test_tolerated_failures_are_named_and_change_nothing_for_the_others(self):
        good, failing = self.host("good"), self.host("failing", "--on-switch", "false")
        self.await_hosts("waiting", 2)
        events = [json.loads(line) for line in self.publish_and_wait(1, "--stop-at", "1", "--json").splitlines()]
        self.assertEqual([(one["hosts"], one["healthy"]) for one in events if one["event"] == "healthy"], [(2, 1)])
        self.assertEqual([one["event"] for one in events[-2:]], ["stopped", "result"])
        self.assertEqual([events[-1]["rollout"][key] for key in ("outcome", "ready", "failed_count")], ["finished", 1, 1])
        self.assertNotEqual(events[-1]["rollout"]["cause"], "failure")
        self.assert_runs(good, 1)
        self.assertEqual(failing.view()["state"], "failed")

    def test_the_deadline_and_a_signal_are_no_success(self):
        self.assertIn("no host was there", self.publish_and_wait(1, "--deadline", "1s", code=DEADLINE))
        publisher = Background([program("shoal"), "publish", "camera/latest", self.version(2), "--key", "camera.key", *SERVING],
                               self.folder / "publisher", cwd=self.folder)
        publisher.wait_for("published: ")
        self.assertEqual(publisher.stop(signal.SIGTERM), INTERRUPTED)

    def test_a_release_that_another_replaces_is_no_success(self):
        publisher = self.start_program("shoal", "publish", "camera/latest", self.version(1), "--key", "camera.key", *SERVING, cwd=self.folder)
        publisher.wait_for("published: ")
        self.release(2)
        publisher.wait_for("another publisher has changed the channel")
        self.assertEqual(publisher.stop(), REFUSED)

    def test_repeating_the_current_content_fails_for_a_rejection_but_moves_no_host(self):
        machine = self.host("one")
        self.release(1)
        machine.wait("healthy", 1)
        self.bad.write_text("2\n")
        self.release(2)
        self.await_hosts("failed", 1)
        self.assertIn("too dark", self.publish_and_wait(2, "--seed-for", "0s", code=STOPPED))
        self.assertEqual(self.latest()["release"], 2)

    def test_bad_limits_publish_nothing(self):
        self.publish("--stop-at", "some", code=USAGE)
        self.shoal("publish", "camera/latest", self.folder, "--key", "camera.key", "--watch", "--wait", code=USAGE)
        self.assertIn("no local daemon would serve", self.publish_and_wait(1, "--no-wait", code=USAGE))
        self.assertIn("no release yet", self.latest(code=1))


class WithADaemon(WaitingCase):
    def setUp(self):
        enter_own_network()
        super().setUp()
        start_local_daemon(self)

    def test_it_waits_for_the_hosts_unless_it_is_told_not_to(self):
        self.assertIn("no host follows camera/latest yet", self.publish_and_wait(1))
        self.assertIn("no host was there", self.publish_and_wait(1, "--wait", "--deadline", "1s", code=DEADLINE))
        machine = self.host("one")
        self.await_hosts("healthy", 1)
        self.bad.write_text("3\n4\n")
        self.assertIn("release 2: 1 of 1 healthy", self.publish_and_wait(2))
        self.assert_runs(machine, 2)
        self.publish_and_wait(3, code=STOPPED)
        self.assertNotIn("healthy", self.publish_and_wait(4, "--no-wait"))
        machine.wait("failed", 4)
        self.assert_runs(machine, 2)

    def test_it_fails_without_a_tracker_and_leaves_no_trace(self):
        self.publish_and_wait(1)
        self.tracker.stop()
        for words in ([], ["--no-wait"]):
            self.assertIn("is shoal-tracker running there?", self.publish_and_wait(2, *words, code=NO_PEER))
        self.tracker.start()
        self.assertIn("renewed: camera/latest release 1", self.shoal("channel", "renew", "camera/latest", "--key", "camera.key"))
        self.assertRegex(self.publish_and_wait(2), "^published: camera/latest release 2")


class Previous(WaitingCase):
    def setUp(self):
        super().setUp()
        self.machine = self.host("one")
        self.release(1)
        self.await_hosts("healthy", 1)

    def reject(self, number):
        self.bad.write_text(f"{self.bad.read_text()}{number}\n")
        self.release(number)
        wait_until(lambda: [(host["state"], host["newest"]) for host in self.hosts()] == [("failed", number)], "the rejection")

    def test_a_rollback_passes_over_more_rejected_releases_than_the_channel_keeps(self):
        for number in (2, 3, 4):
            self.reject(number)
        self.publish_and_wait(5)
        self.assertIn("to release 1 from 5\nrelease 1: 1 of 1 healthy", self.roll_back("--wait"))
        self.assert_runs(self.machine, 1)

    def test_a_rollback_that_the_hosts_reject_fails(self):
        self.reject(2)
        self.publish_and_wait(3)
        self.assertRegex(self.roll_back("--release", "2", "--wait", code=STOPPED), "too dark.*a rollback is not undone automatically")
        self.assert_runs(self.machine, 3)

    def test_a_host_leaves_a_rollback_to_a_release_that_has_never_worked_there(self):
        failing = self.host("failing", "--on-switch", self.script("switch", 'test "$SHOAL_HOOK_RELEASE" != 2'))
        self.await_hosts("healthy", 2)
        self.publish_and_wait(2, "--stop-at", "1")
        self.publish_and_wait(3)
        self.assertIn("release 2: 1 of 2 healthy", self.roll_back("--stop-at", "1"))
        self.assert_runs(self.machine, 2)
        wait_until(lambda: failing.view()["current"] == 1, "the release that has worked")
        self.assert_runs(failing, 1)

    def test_a_new_host_that_rejects_the_head_takes_the_fleets_release(self):
        self.reject(2)
        self.reject(3)
        new = self.host("new")
        wait_until(lambda: new.view()["current"] == 1, "the previous release")
        self.assert_runs(new, 1)
        self.assertEqual(new.view()["state"], "failed")

    def test_a_correction_can_be_staged_after_a_rejection_and_returns_to_the_release_in_use(self):
        self.reject(2)
        self.bad.write_text("2\n3\n")
        self.assertIn("release 3 is on 1 host", self.publish_and_wait(3, "--staged"))
        self.assertIn("all hosts are rolled back", self.shoal("rollout", "camera/latest", 3, "--key", "camera.key", code=STOPPED))
        self.assertEqual(self.latest()["release"], 1)


class Canary(WaitingCase):
    def test_a_service_that_dies_during_the_soak_stops_the_rollout(self):
        dead = self.folder / "dead"
        health = self.script("health", f'test "$SHOAL_HOOK_RELEASE" = 1 || test ! -e {dead} || {{ echo no answer; exit 1; }}')
        canary = self.host("canary", "--label", "canary", "--health", health, "--health-interval", "1s")
        other = self.host("other")
        self.await_hosts("waiting", 2)
        self.publish_and_wait(1)
        self.publish_and_wait(2, "--staged")
        rollout = self.start_program("shoal", "rollout", "camera/latest", "2", "--key", "camera.key", "--waves", "label=canary", "--soak", "1h",
                                     cwd=self.folder)
        rollout.wait_for("1 of 1 healthy")
        dead.touch()
        rollout.wait_for("--health: .*no answer.*all hosts are rolled back")
        self.assertEqual(rollout.stop(), STOPPED)
        self.assert_runs(canary, 1)
        self.assertNotIn("switched channel=camera/latest release=2", other.daemon.output())

    def test_the_smallest_share_has_exactly_one_host(self):
        machines = [self.host(name) for name in ("one", "two", "three")]
        self.await_hosts("waiting", 3)
        self.publish_and_wait(1)
        self.publish_and_wait(2, "--staged")
        said = self.shoal("rollout", "camera/latest", 2, "--key", "camera.key", "--waves", "0.01%")
        self.assertIn("wave 1 of 2: 1 of 1 healthy", said)
        self.assert_runs(machines[0], 2)

    def test_wait_does_not_depend_on_the_service_that_it_starts(self):
        stopped = self.folder / "stopped"
        machine = self.host("one", "--health", self.script("health", f"test ! -e {stopped}"), "--health-interval", "1s")
        self.publish_and_wait(1)
        stopped.touch()
        machine.wait("failed", 1)
        self.shoal("wait", "camera/latest", "--rpc", machine.rpc, "--timeout", "0")
        stopped.unlink()
        machine.wait("healthy", 1)


class Numbers(WaitingCase):
    """Each release comes from a job that has no record of earlier ones."""

    def setUp(self):
        super().setUp()
        self.machine = self.host("one")
        self.job(1)

    def job(self, seed, *words):
        (self.folder / "camera-latest.channel.said").unlink(missing_ok=True)
        events = [json.loads(line) for line in self.publish_and_wait(seed, "--json", *words).splitlines()]
        self.assert_runs(self.machine, seed)
        return next(one["release"] for one in events if one["event"] == "published")

    def replace_database(self, backup):
        self.tracker.stop()
        for path in self.folder.glob("db*"):
            path.unlink()
        for path in backup:
            shutil.copy(path, self.folder)
        self.tracker.start()

    def backup(self):
        self.tracker.stop()
        (self.folder / "backup").mkdir()
        copies = [shutil.copy(path, self.folder / "backup") for path in self.folder.glob("db*")]
        self.tracker.start()
        return copies

    def test_a_job_right_after_a_restore_continues_above_a_release_that_was_rolled_back(self):
        backup = self.backup()
        self.assertEqual([self.job(2), self.job(3)], [2, 3])
        self.roll_back("--wait")
        self.replace_database(backup)
        self.assertEqual(self.job(4), 4)

    def test_a_lost_tracker_gets_the_release_from_a_follower_and_serves_a_new_host(self):
        self.job(2)
        self.replace_database([])
        self.register()
        new = self.host("new")
        new.wait("healthy", 2)
        self.assert_runs(new, 2)
        self.assertIn("recovered from a follower", self.shoal("channel", "log", "camera/latest"))
        self.assertEqual(self.job(3), 3)

    def test_a_rollback_is_not_guessed_after_the_tracker_has_lost_the_last_one(self):
        self.job(2)
        self.job(3)
        self.roll_back("--wait")
        self.replace_database([])
        self.register()
        wait_until(lambda: len(json.loads(self.call("GET", "?status")[1])["releases"]) == 2, "the follower restores the releases")
        self.assertIn("name the target with --release", self.roll_back(code=USAGE))
        self.assertEqual(self.latest()["release"], 2)
        self.roll_back("--release", "1", "--wait")
        self.assert_runs(self.machine, 1)

    def test_they_continue_after_a_key_is_replaced_without_any_host(self):
        self.job(2)
        self.shoal("unfollow", "camera/latest", "--rpc", self.machine.rpc)
        wait_until(lambda: not self.hosts(), "the host to leave")
        self.create("--after", "camera-latest.channel", publisher="other")
        self.register()
        self.tracker.restart()
        self.assertIn("release 3", self.shoal("publish", "camera/latest", self.content, "--key", "other.key", *QUICK))


if __name__ == "__main__":
    unittest.main()
