"""The page beside real daemons. At each step it must show what the commands print as JSON."""

import json
import os
import signal
import unittest.mock

from channel_support import FollowingCase
from client_support import random_file
from named_machine import NamedMachine
from page_case import Browsing
from shoal_testing.processes import run, wait_until
from shoal_testing.programs import NO_DISCOVERY, Tracker
from shoal_testing.redis import Redis
from shoal_testing.tools import program

NETWORK = ("--listen", "127.0.0.1:0", *NO_DISCOVERY)
CHANNEL = "#channel/camera/latest"
SIZE = 20_000_000


def events(process, name):
    lines = process.output().split("\n")[:-1]
    return [event for event in (json.loads(line) for line in lines if line.startswith("{")) if event["event"] == name]


class LiveCase(Browsing, FollowingCase):
    def channel(self):
        """In a closed fleet, which `shoal fleet status` needs."""
        self.tracker.stop()
        self.shoal("init", "--tracker", f"{self.url}/announce", "-o", "fleet")
        self.enterContext(unittest.mock.patch.dict(os.environ, SHOAL_FLEET=str(self.folder / "fleet/fleet.toml")))
        self.tracker = self.enterContext(Tracker(*self.tracker_options, listen=(f"127.0.0.1:{self.port}",), db=self.folder / "fleet.db"))
        self.write("token", (self.folder / "fleet/operator/admin.token").read_text(), 0o600)
        super().channel()

    def setUp(self):
        super().setUp()
        self.browser.answer_dialogs(*[(self.folder / "fleet/operator/read.token").read_text().strip()] * 2)  # one for each tracker

    def command(self, *words):
        """A command's JSON, whatever its exit code says about the fleet."""
        return json.loads(run([program("shoal"), *words, "--json"], cwd=self.folder).stdout)

    def start_hosts(self):
        self.script("try-model", 'test ! -e "$0.fails" || { echo out of memory; exit 1; }')
        self.hosts = [NamedMachine(self, name, "--zone", "hall-1", environment={"PATH": f"{self.folder}:{os.environ['PATH']}"})
                      for name in ("gpu1", "gpu2", "gpu10")]
        self.hosts[0].follow("--label", "canary", "--check", "try-model")
        for host in self.hosts[1:]:
            host.follow()

    def start_download(self):
        """Shares a file, and downloads it slowly by its magnet link. Returns both processes and the torrent's view."""
        content = random_file(self.folder / "model.bin", SIZE)
        origin = self.start_program("shoal", "share", content, "-t", self.tracker.announce_url, "--json", *NETWORK, cwd=self.folder)
        shared = wait_until(lambda: events(origin, "shared"), "the link")[0]
        get = self.start_program("shoal", "get", shared["magnet"], "-o", self.folder / "out", "--json", "--limit-down", "100kB/s", *NETWORK)
        self.addCleanup(origin.thaw)
        return origin, get, "#" + shared["info_hash"]

    def assert_same_progress(self, origin, get):
        """The figures stand still while the origin is frozen, so they can be compared exactly."""
        before = wait_until(lambda: events(get, "progress"), "a download")[-1]["bytes_done"]
        wait_until(lambda: events(get, "progress")[-1]["bytes_done"] > before + SIZE // 100, "some progress")
        origin.freeze()
        self.agree(lambda: [*self.rows("#peers", "progress", "rate")[:1], (self.fact("progress"), self.fact("total rate"))],
                   lambda: [(f"{events(get, 'progress')[-1]['bytes_done'] * 1000 // SIZE / 10:.1f} %", "0 B/s")] * 2)
        origin.thaw()

    def assert_page_agrees(self, verdict, states, url=None):
        """Once the commands have this verdict and these states of gpu1, gpu2 and gpu10."""
        def fleet():
            return self.command("fleet", "status")["hosts"]

        def status():
            return self.command("channel", "status", "camera/latest")

        self.agree(lambda: (status()["verdict"], [host["state"] for host in fleet()]), (verdict, states))
        self.open(url=url)
        self.agree(lambda: self.texts("#problems .item .problem"), lambda: [problem["text"] for problem in status()["problems"]])
        self.agree(lambda: [name.split()[0] for name in self.rows("#problems", "host")], lambda: [host["name"] for host in fleet() if host["attention"]])
        self.assertEqual(self.text("h1") == "Nothing needs attention", verdict != "problem")
        self.open("#hosts", url=url)
        self.agree(lambda: sorted((name.split()[0], *rest) for name, *rest in self.rows("main", "host", "state", "zone", "reason")),
                   lambda: sorted((host["name"], host["state"], host["zone"], host["problem"]) for host in fleet()))
        self.open(CHANNEL, url=url)
        self.agree(lambda: (self.fact("state"), self.fact("hosts").split(",")[0]),
                   lambda: (verdict, "{healthy} of {total} healthy".format(**status()["summary"])))
        self.agree(lambda: [text.split(", 20")[0].replace("\n", " ") for text in self.texts(".rollout summary")], lambda: [
            f"{one['action']} of release {one['release']} {one['outcome']}"
            + f", back to release {one['returned_to']}" * (one["outcome"] == "undone") + f" by {one['user']}"
            for one in reversed(self.command("channel", "log", "camera/latest")["rollouts"])])


class OneTracker(LiveCase):
    tracker_options = ("--interval", "5s", "--max-interval", "5s")

    def test_a_download_a_restart_and_lost_hosts(self):
        origin, get, view = self.start_download()
        self.open(view)
        self.assert_same_progress(origin, get)
        self.assertEqual(self.text("h1"), "model.bin")
        self.agree(lambda: self.fact("total rate") == self.rows("#peers", "rate")[0] != "0 B/s", True)
        self.tracker.restart(signal.SIGKILL)
        self.open(view)
        self.assertEqual(self.rows("#peers", "state")[0], "downloading")
        self.assertNotEqual(self.rows("#peers", "progress")[0], "0.0 %")
        self.assert_same_progress(origin, get)
        origin.kill()
        self.open()
        self.agree(lambda: self.texts("#problems .item b, #problems .item .problem"), ["model.bin", "1 lost, 1 stalled, no seed"])
        self.click("#problems a")
        self.agree(lambda: self.rows("#peers", "state"), ["stalled", "lost"])

    def test_a_release_a_failed_canary_and_a_restart(self):
        self.start_hosts()
        self.open()
        self.browser.evaluate("window.titles = new Set(), setInterval(() => titles.add(document.querySelector('h1').innerText), 100)")
        self.release(1, "--note", "first model", size=2 << 20)
        self.agree(lambda: self.rows("#channels", "hosts"), ["3 of 3 healthy"])
        self.assertEqual(self.browser.evaluate("[...titles]"), ["Nothing needs attention"])
        self.assert_page_agrees("healthy", ["healthy"] * 3)
        self.assertEqual([name.split()[0] for name in self.rows("#hosts", "host")], ["gpu1", "gpu2", "gpu10"])

        self.release(2, "--note", "larger context", "--staged", size=2 << 20)
        self.agree(lambda: self.fact("hosts"), "3 of 3 healthy, 3 staged")
        self.write("try-model.fails", "")
        rollout = run([program("shoal"), "rollout", "camera/latest", "2", "--key", "camera.key", "--waves", "label=canary,100%"], cwd=self.folder)
        self.assertNotEqual(rollout.returncode, 0, rollout.stdout)
        self.assert_page_agrees("problem", ["healthy"] * 3)
        self.assertRegex(self.texts(".rollout")[0], "gpu1 failed: .*out of memory")
        self.assert_readable("canary", CHANNEL)

        self.hosts[2].daemon.kill()
        self.tracker.restart()
        self.assert_page_agrees("problem", ["healthy", "healthy", "silent"])
        self.click("#hosts td.name a", "gpu10")
        self.agree(lambda: (self.fact("state"), self.fact("zone"), self.rows("#releases", "channel")), ("silent", "hall-1", ["camera/latest"]))
        self.picture("host")

        self.hosts[2].start()
        (self.folder / "try-model.fails").unlink()
        self.release(3, size=2 << 20)
        self.assert_page_agrees("healthy", ["healthy"] * 3)
        self.click(".rollout:nth-of-type(2) summary")
        self.assertIn("out of memory", self.text("#rollouts"), "the next release does not erase the failure")
        self.assertRegex(self.texts(".rollout")[0], r"Slowest hosts\s+gpu\d+\s+download [\d.]+ s")


class TwoTrackers(LiveCase):
    def setUp(self):
        self.tracker_options = ("--shared", self.enterContext(Redis()).url())
        super().setUp()

    def test_the_other_tracker_shows_the_same(self):
        other = self.enterContext(Tracker(*self.tracker_options))
        self.start_hosts()
        self.release(1)
        self.assert_page_agrees("healthy", ["healthy"] * 3, url=other.url)
        origin, get, view = self.start_download()
        self.open(view, url=other.url)
        self.assert_same_progress(origin, get)
        self.assertEqual(self.text("h1"), "model.bin")
