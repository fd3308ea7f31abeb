"""The tracker's list of a channel's hosts, as the command line, the API, the metrics and rollouts see it."""

import collections
import contextlib
import json
import os
import re
import shutil
import signal
import sqlite3
import time
import unittest
import unittest.mock

from channel_support import TOKEN, FollowingCase, clock
from named_machine import NamedMachine
from shoal_testing.content import fill_disk
from shoal_testing.processes import wait_until
from shoal_testing.programs import Tracker
from shoal_testing.redis import Redis


class HostListCase(FollowingCase):
    def get(self, path, tracker=None):
        return (tracker or self.tracker).fetch(path).text

    def hosts(self, tracker=None):
        return json.loads(self.get("/api/v1/channels/camera/latest?hosts", tracker))["hosts"]

    def states(self, tracker=None):
        return {host["name"]: host["state"] for host in self.hosts(tracker)}

    def report(self, name, state="healthy", code=200, **fields):
        body = {"host": f"id-{name}", "name": name, "labels": [], "state": state, "why": "", "current": 1, "newest": 1, "sequence": 1, **fields}
        self.assertEqual(self.call("PUT", "?host", json.dumps(body).encode())[0], code)

    def report_machine(self, name, **fields):
        body = json.dumps({"host": f"id-{name}", "name": name, **fields}).encode()
        self.assertEqual(self.tracker.request("/api/v1/hosts", "POST", body, {"Authorization": f"Bearer {TOKEN}"}).status, 200)

    def machines(self, tracker=None):
        return json.loads(self.get("/api/v1/hosts", tracker))["hosts"]

    def forget(self, host, code=0):
        return self.shoal("channel", "forget", "camera/latest", host, "--token-file", "token", code=code)

    def restart_later(self, seconds):
        with unittest.mock.patch.dict(os.environ, clock(seconds)):
            self.tracker.restart()


class RealHosts(HostListCase):
    def test_a_host_that_cannot_save_its_state_has_failed_in_its_channel_too(self):
        host = NamedMachine(self, "full")
        host.daemon.stop()
        state = self.small_disk(host.home / "state", "8m")
        host.start()
        host.follow()
        self.release(1)
        host.wait("healthy", 1)
        fill_disk(state)
        self.shoal("limit", "--down", "100MB/s", "--rpc", host.rpc)
        wait_until(lambda: self.states() == {"full": "failed"}, "the report of the problem")
        self.assertIn("No space left on device", self.hosts()[0]["why"])
        wait_until(lambda: "cannot save the state" in self.machines()[0]["problem"], "the host's own report")
        machine = self.machines()[0]
        self.assertEqual((machine["state"], machine["problem"].count("cannot save the state")), ("failed", 1))

    def test_every_view_names_the_dead_the_slow_and_the_failed_host(self):
        good, dead, failed = (NamedMachine(self, name) for name in ("good", "dead", "failed"))
        for machine in (good, dead, failed):
            machine.follow()
        self.release(1)
        wait_until(lambda: list(self.states().values()) == ["healthy"] * 3, "three healthy hosts")
        dead.daemon.stop(signal.SIGKILL)
        failed.follow("--check", self.script("check", "echo too dark; exit 1"))
        self.release(2, size=4 << 20)  # it takes the slow host seven minutes
        wait_until(lambda: self.states() == {"dead": "behind", "failed": "failed", "good": "healthy"} or self.states()["dead"] == "silent",
                   "the dead host to be off the current release")
        self.restart_later(120)
        NamedMachine(self, "slow", "--limit-down", "10kB/s").follow()
        expected = {"dead": "silent", "failed": "failed", "good": "healthy", "slow": "fetching"}
        wait_until(lambda: self.states() == expected and self.hosts()[3]["percent"] and self.hosts()[3]["bytes_per_second"], "bytes at the slow host")
        self.assertLess(self.hosts()[3]["percent"], 50)

        status = self.shoal("channel", "status", "camera/latest")
        self.assertIn("1 of 4 hosts healthy, 1 failed, 1 fetching, 1 silent\n", status)
        self.assertRegex(status, r"\ndead +1 +silent +\dm\d\ds ago +stopped reporting; last state: healthy\n")
        self.assertRegex(status, r"\nfailed +1 +failed +\d+s ago .*too dark\n")
        self.assertRegex(status, r"\nslow +- +fetching +[\d.]+% +[\d.]+ k?B/s +\d+s ago")
        self.assertNotIn("good", status)
        self.assertRegex(self.shoal("channel", "hosts", "camera/latest"), r"\ngood +2 +healthy +100% +\d+s ago")
        listed = json.loads(self.shoal("channel", "hosts", "camera/latest", "--json"))
        self.assertEqual({host["name"]: host["state"] for host in listed}, expected)
        channel, = json.loads(self.get("/api/v1/channels"))["channels"]
        self.assertEqual(channel["hosts"], collections.Counter(expected.values()))
        self.assertEqual([host["name"] for host in channel["attention"]["hosts"]], ["failed", "dead", "slow"])
        counted = re.findall(r'^shoal_tracker_channel_hosts\{.*release="(\d)",state="(\w+)"\} (\d+)$', self.get("/metrics"), re.M)
        self.assertCountEqual(counted, [("1", "silent", "1"), ("2", "failed", "1"), ("2", "healthy", "1"), ("2", "fetching", "1")])

        dead.start()
        wait_until(lambda: self.states()["dead"] == "healthy", "the host to return")

    def test_unfollow_removes_the_host_even_if_the_tracker_is_down(self):
        machines = [NamedMachine(self, name) for name in ("one", "two")]
        for machine in machines:
            machine.follow()
        wait_until(lambda: len(self.hosts()) == 2, "two hosts")
        self.shoal("unfollow", "camera/latest", "--rpc", machines[0].rpc)
        wait_until(lambda: list(self.states()) == ["two"], "the first host to go")
        self.tracker.stop()
        self.shoal("unfollow", "camera/latest", "--rpc", machines[1].rpc)
        self.tracker.start()
        wait_until(lambda: not self.hosts(), "the second host to go")
        machines[0].follow()
        wait_until(lambda: list(self.states()) == ["one"], "the first host to return")

    def test_a_reimaged_host_replaces_its_silent_entry_even_with_another_directory(self):
        machine = NamedMachine(self, "gpu1")
        machine.follow()
        old, = wait_until(self.hosts, "the host")
        machine.daemon.stop(signal.SIGKILL)
        shutil.rmtree(machine.folder / "state")
        self.restart_later(120)
        machine.to = machine.folder / "elsewhere"
        machine.start()
        machine.follow()
        wait_until(lambda: any(host["host"] != old["host"] for host in self.hosts()), "the new id")
        self.assertEqual([host["name"] for host in self.hosts()], ["gpu1"])

    def test_a_canary_that_dies_or_is_removed_does_not_pass(self):
        canary, other = NamedMachine(self, "canary"), NamedMachine(self, "other")
        canary.follow("--label", "canary")
        other.follow()
        self.release(1)
        other.wait("healthy", 1)
        self.release(2, "--staged")
        rollout = self.start_program("shoal", "rollout", "camera/latest", "2", "--key", "camera.key", "--waves", "label=canary,100%", "--soak",
                                     "1h", cwd=self.folder)
        rollout.wait_for("1 of 1 healthy")
        canary.daemon.stop(signal.SIGKILL)
        self.restart_later(3600)
        rollout.wait_for(r"waiting for canary \(stopped reporting; last state: healthy\)")
        self.forget("canary")
        rollout.wait_for(r"waiting for label canary \(no host has it any more\)")
        self.assertEqual(other.view()["current"], 1)

    def test_another_host_continues_a_wave_whose_only_host_has_left(self):
        machines = [NamedMachine(self, name) for name in ("one", "two", "three")]
        for machine in machines:
            machine.follow()
        self.release(1)
        for machine in machines:
            machine.wait("healthy", 1)
        self.release(2, "--staged")
        rollout = self.start_program("shoal", "rollout", "camera/latest", "2", "--key", "camera.key", "--waves", "0.01%,100%", "--soak", "1h",
                                     cwd=self.folder)
        rollout.wait_for("1 of 1 healthy")
        first, = (machine for machine in machines if machine.view()["current"] == 2)
        self.shoal("unfollow", "camera/latest", "--rpc", first.rpc)
        machines.remove(first)
        rollout.wait_for(r"(?s)its hosts have left: continuing with .*wave 1 of 2: 1 of 1 healthy", timeout=120)
        self.assertCountEqual([machine.view()["current"] for machine in machines], [1, 2])


class Reports(HostListCase):
    def setUp(self):
        super().setUp()
        self.publish()

    def test_each_host_is_silent_after_three_of_its_own_intervals(self):
        self.report("older")
        self.report("newer", interval=15, some_later_key=1)
        self.report("quick", "fetching", interval=1, percent=12.5, bytes_per_second=1000)
        wait_until(lambda: self.states()["quick"] == "silent", "three seconds to pass")
        self.restart_later(460)  # an older follower's longest pause is 450 s
        self.assertEqual(self.states(), {"newer": "silent", "older": "healthy", "quick": "silent"})
        self.assertEqual((self.hosts()[2]["percent"], self.hosts()[2]["bytes_per_second"]), (12.5, None))
        self.restart_later(910)
        self.assertEqual(self.states()["older"], "silent")

    def test_invalid_figures_are_refused(self):
        for fields in ({"interval": 0}, {"interval": 301}, {"percent": 100.1}, {"percent": -1}, {"percent": "1"}, {"bytes_per_second": -1}):
            self.report("one", code=400, **fields)
        for state in ("silent", "behind"):
            self.report("one", state, code=400)
        self.assertEqual(self.hosts(), [])

    def test_forget_takes_a_name_or_an_id_and_needs_the_token(self):
        self.report("gpu1")
        self.report("twin", host="first")
        self.report("twin", host="second")
        self.assertIn("--token-file", self.shoal("channel", "forget", "camera/latest", "gpu1", code=2))
        self.assertIn("HOST: it is missing", self.shoal("channel", "forget", "camera/latest", code=2))
        self.assertIn("only 'forget' takes a host", self.shoal("channel", "hosts", "camera/latest", "gpu1", code=2))
        self.assertIn("no host of camera/latest has this name or id", self.forget("gpu2", code=2))
        self.assertIn("2 hosts have the name 'twin'", self.forget("twin", code=2))
        self.assertRegex(self.shoal("channel", "hosts", "camera/latest"), r"\ntwin .* first")
        self.assertEqual(self.forget("first"), "removed twin from camera/latest\n")
        self.forget("gpu1")
        self.tracker.restart(signal.SIGKILL)
        self.assertEqual([host["host"] for host in self.hosts()], ["second"])
        self.assertIn("host gpu1 removed", self.shoal("channel", "log", "camera/latest"))

    def test_a_database_of_version_10_keeps_every_field_of_its_hosts_and_its_watcher(self):
        self.tracker.stop()
        now, digest = int(time.time()), "ab" * 32
        rows = [("a", "busy", "canary,big", "fetching", 'a "slow" disk', 1, 2, 3, now - 9, now, "::1 srv", 300, 125, 1000, digest, now - 5),
                ("b", "older", "", "healthy", "", 1, 1, 1, now, now, "", 0, 0, 0, "", 0),
                ("d", "gone", "big", "replaced", "", 1, 1, 1, now, now, "", 300, 0, 0, "", 0),
                ("publish --watch", "cam1", "", "replaced", "no space", 0, 0, 0, 0, now, "", 300, 0, 0, digest, 0)]
        with contextlib.closing(sqlite3.connect(self.folder / "db")) as database:
            database.executescript("""DROP TABLE report; PRAGMA user_version = 10;
                CREATE TABLE channel_host (channel, host, name, labels, state, why, current, newest, sequence, since, seen_at, place, report_interval,
                                           permille, rate, digest, checked_at)""")
            database.executemany(f"INSERT INTO channel_host VALUES ('camera/latest'{', ?' * 16})", rows)
            database.commit()
        self.tracker.start()
        busy, older = self.hosts()
        expected = {"host": "a", "labels": ["canary", "big"], "state": "fetching", "why": 'a "slow" disk', "current": 1, "newest": 2,
                    "sequence": 3, "since": now - 9, "seen_at": now, "interval": 300, "percent": 12.5, "bytes_per_second": 1000, "digest": digest,
                    "checked_at": now - 5}
        self.assertEqual({key: busy[key] for key in expected}, expected)
        self.assertEqual((older["labels"], older["state"]), ([], "healthy"))
        self.assertEqual(json.loads(self.call("GET", "?status")[1])["watcher"], {"name": "cam1", "state": "failing", "problem": "no space", "seen_at": now})

    def test_a_dead_host_without_a_channel_is_listed_after_a_restart(self):
        self.report_machine("mirror1", zone="hall-1")
        self.restart_later(120)
        machine, = self.machines()
        self.assertEqual([machine[key] for key in ("zone", "state", "attention", "stale")], ["hall-1", "silent", True, True])
        self.assertIn('shoal_tracker_hosts_needing_attention{state="silent"} 1\n', self.get("/metrics"))


class SharedTrackers(HostListCase):
    def test_all_trackers_have_the_same_list(self):
        self.publish()
        self.tracker.stop()
        shared = ("--admin-token", TOKEN, "--shared", self.enterContext(Redis()).url())
        self.tracker = self.enterContext(Tracker(*shared, listen=(f"127.0.0.1:{self.port}",), db=self.folder / "db"))
        other = self.enterContext(Tracker(*shared))
        wait_until(lambda: "camera/latest" in self.get("/api/v1/channels", other), "the channel at the other tracker")
        self.report("dead", interval=1)
        self.report("gone", interval=300)
        for percent in (10, 20):
            self.report("slow", "fetching", interval=300, percent=percent, bytes_per_second=5000)
        self.report_machine("mirror1", zone="hall-1", version="9.9.9", interval=300)
        self.forget("gone")
        wait_until(lambda: self.states() == {"dead": "silent", "slow": "fetching"}, "a silent host")
        wait_until(lambda: self.hosts(other) == self.hosts(), "the same list")
        self.assertEqual(self.hosts(other)[1]["percent"], 20)
        wait_until(lambda: self.machines(other) == self.machines(), "the same machines")
        self.assertEqual(self.machines(other)[1]["zone"], "hall-1")
        log = "/api/v1/channels/camera/latest?log"
        with Tracker(*shared) as fresh:
            self.assertEqual(self.hosts(fresh), self.hosts())
            self.assertEqual(self.machines(fresh), self.machines())
            self.assertEqual([one["release"] for one in json.loads(self.get(log, fresh))["rollouts"]], [1])


if __name__ == "__main__":
    unittest.main()
