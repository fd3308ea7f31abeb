"""Progress reports: the tracker has the figures that shoal's hosts print."""

import json
import re
import signal
import unittest

from client_support import random_file
from fleet_support import FleetCase
from shoal_testing.bittorrent import bdecode, peer_id
from shoal_testing.case import ProgramTest
from shoal_testing.clients import make_torrent
from shoal_testing.mock_http import MockHandler, MockServer
from shoal_testing.processes import free_port, wait_until
from shoal_testing.programs import NO_DISCOVERY, Tracker
from shoal_testing.web import bearer

NETWORK = ("--listen", "127.0.0.1:0", *NO_DISCOVERY)
SIZE = 20_000_000
SLOW = ("--limit-down", "50kB/s")  # no piece is finished during a test


def events(program, name):
    return [event for event in (json.loads(line) for line in program.output().split("\n")[:-1] if line.startswith("{")) if event["event"] == name]


class Progress(ProgramTest):
    def setUp(self):
        super().setUp()
        self.content = random_file(self.folder / "model.bin", SIZE)

    def start_tracker(self, *options):
        # With this interval, only the first announce and the reports arrive.
        self.tracker = self.enterContext(Tracker("--interval", "1h", *options, listen=(f"127.0.0.1:{free_port()}",), db=self.folder / "db"))

    def torrents(self):
        return self.tracker.request("/api/v1/torrents?once=true&details=true").json()["torrents"]

    def downloader(self):
        return next((peer for torrent in self.torrents() for peer in torrent["stragglers"]), {})

    def test_a_magnet_download_has_the_hosts_figures_also_after_a_restart(self):
        self.start_tracker()
        origin = self.start_program("shoal", "share", self.content, "-t", self.tracker.announce_url, "--json", *NETWORK, cwd=self.folder)
        magnet = wait_until(lambda: events(origin, "shared"), "the link")[0]["magnet"]
        wait_until(lambda: [(one["name"], one["size"]) for one in self.torrents()] == [("model.bin", SIZE)], "the origin's description")
        get = self.start_program("shoal", "get", magnet, "-o", self.folder / "out", "--json", *SLOW, *NETWORK)
        wait_until(lambda: self.downloader().get("bytes_per_second"), "a rate")
        origin.freeze()
        self.addCleanup(origin.thaw)
        wait_until(lambda: self.downloader()["left"] == SIZE - events(get, "progress")[-1]["bytes_done"] < SIZE, "the same figure")
        self.tracker.restart(signal.SIGKILL)
        self.assertFalse(self.downloader()["stalled"])
        origin.thaw()
        left = self.downloader()["left"]
        wait_until(lambda: self.downloader()["left"] < left and self.downloader()["bytes_per_second"], "reports after the restart")
        self.assertEqual(self.tracker.request("/api/v1/status").json()["refused"], 0)

    def test_a_hybrid_torrent_is_listed_once_and_other_trackers_get_no_report(self):
        asked = []

        class Other(MockHandler):
            def do_GET(self):
                asked.append(self.path)
                self.reply(200, b"d8:intervali3600e5:peers0:e")

        self.start_tracker("--site", "hall=127.0.0.0/8")
        torrent = self.folder / "model.torrent"
        make_torrent(self.content, torrent, "--format", "hybrid", "-a", self.tracker.announce_url, "-a", self.enterContext(MockServer(Other)).url + "/announce")
        self.start_program("shoal", "seed", torrent, self.content, *NETWORK)
        wait_until(lambda: any(one["seeds"] for one in self.torrents()), "the seed")
        self.start_program("shoal", "get", torrent, "-o", self.folder / "out", *SLOW, *NETWORK)
        wait_until(lambda: [(one["name"], len(one["info_hashes"]), one["bytes_per_second"] > 0) for one in self.torrents()] == [("model.bin", 2, True)],
                   "one row")
        self.assertEqual({"port=" in path and "name=" not in path for path in asked}, {True})

    def test_a_tracker_that_asks_gets_no_name_of_a_private_torrent(self):
        names = []

        class Curious(MockHandler):
            def do_GET(self):
                if self.path.endswith("&progress"):
                    names.append(re.search("&name=([^&]*)", self.path)[1])
                self.reply(200, b"d8:intervali3600e5:peers0:15:warning message14:report torrente")

        url = self.enterContext(MockServer(Curious)).url + "/announce"
        for options, name in ((("--private",), ""), ((), "model.bin")):
            names.clear()
            torrent = self.folder / f"{len(options)}.torrent"
            make_torrent(self.content, torrent, "-a", url, *options)
            with self.start_program("shoal", "seed", torrent, self.content, *NETWORK):
                self.assertEqual(wait_until(lambda: set(names), "a report"), {name})

    def test_a_report_needs_a_peer_and_a_valid_form(self):
        self.start_tracker()

        def report(number=1, left=50, size=200, name="model.bin"):
            query = f"info_hash={'a' * 20}&peer_id={peer_id(number).decode()}&left={left}&rate=7&size={size}&name={name}&progress"
            return bdecode(self.tracker.get(f"/announce?{query}")[2])

        self.assertEqual(self.tracker.announce(1)["warning message"], b"report torrent")
        self.assertNotIn("warning message", self.tracker.announce(2, peer_id=b"-TR3000-" + b"x" * 12))
        for wrong in ({"number": 3}, {"left": 201}, {"left": -1}, {"size": 0}, {"name": "%zz"}):
            self.assertIn("failure reason", report(**wrong), wrong)
        for name in ("a/b", "%1b[2J", "%ff", "x" * 256):
            self.assertEqual(report(name=name), {"interval": 2})
            self.assertIsNone(self.torrents()[0]["name"], name)
        report()
        self.assertEqual(self.torrents()[0]["name"], "model.bin")
        self.assertEqual(self.tracker.announce(1)["warning message"], b"report progress")
        self.assertNotIn("warning message", self.tracker.announce(4, left=0))


class InAFleet(FleetCase):
    def test_reports_carry_the_fleets_key(self):
        self.start_tracker(self.fleet)
        random_file(self.folder / "model.bin", 100_000)
        self.start(self.member, "share", "model.bin", fleet=self.fleet)

        def names():
            return [one["name"] for one in json.loads(self.request(self.origin, "/api/v1/torrents", headers=bearer(self.token("read")))[1])["torrents"]]
        wait_until(lambda: names() == ["model.bin"], "the name")


if __name__ == "__main__":
    unittest.main()
