"""Each load for a few seconds, and how growth is told; run.py makes long ones."""

import json
import pathlib
import sys
import tempfile
import unittest

from shoal_testing.processes import run

FOLDER = pathlib.Path(__file__).resolve().parent
sys.path.insert(0, str(FOLDER.parents[1] / "bench"))

from loads import growth  # noqa: E402


class Load(unittest.TestCase):
    def load(self, name, size, *options):
        with tempfile.TemporaryDirectory(prefix="shoal-load-test-") as folder:
            report = pathlib.Path(folder) / "report.json"
            done = run([sys.executable, "-B", FOLDER / "run.py", name, "--minutes", "0.04", "--size", size, "--dir", folder, "--json", report,
                        *options])
            self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
            record = json.loads(report.read_text())
        self.assertGreater(record["requests"], 0)
        self.assertLessEqual(record["p50_ms"], record["p99_ms"])
        self.assertGreater(min(record["p99_ms_first_and_last"]), 0)
        for when in ("started", "first", "last"):
            self.assertGreater(min(record[when].values()), 0)
        self.assertIn("| descriptors |", done.stdout)
        return done.stdout

    def test_a_tracker_with_peers_that_come_and_go(self):
        self.load("tracker", 1000)

    def test_a_tracker_whose_hosts_follow_many_channels(self):
        self.assertIn("1,000 hosts with 50 channels each", self.load("channels", 1000))

    def test_a_tracker_whose_hosts_are_assigned_a_channel(self):
        self.assertIn("1,000 hosts with one stream each", self.load("assign", 1000))

    def test_a_daemon_with_many_torrents(self):
        self.load("torrents", 20)

    def test_an_origin_with_many_clients(self):
        self.load("clients", 3, "--content", "512KiB")

    def test_a_daemon_to_which_torrents_come_and_go(self):
        self.assertRegex(self.load("turnover", 5), r"removed: \d+\.\d\d days' worth at 17,280 a day")


class Growth(unittest.TestCase):
    @staticmethod
    def grows(memory=lambda n: 50 << 20, descriptors=lambda n: 100):
        """Of a run with 200 looks."""
        return growth.growing(*growth.ends([{"memory": memory(n), "descriptors": descriptors(n), "threads": 9} for n in range(200)]))

    def test_what_warms_up_does_not_grow(self):
        self.assertEqual(self.grows(memory=lambda n: min(n, 60) << 20, descriptors=lambda n: 20 if n < 10 else 600), [])

    def test_one_look_decides_nothing(self):
        self.assertEqual(self.grows(memory=lambda n: (1 << 30) if n in (150, 199) else 50 << 20), [])

    def test_a_leak_is_found(self):
        self.assertEqual(self.grows(memory=lambda n: (50 << 20) + n * (1 << 19)), ["memory"])
        self.assertEqual(self.grows(descriptors=lambda n: 100 + n), ["descriptors"])

    @staticmethod
    def verdict(seconds, *p99_ms, descriptors=100):
        first = {"memory": 50 << 20, "descriptors": 100, "threads": 9}
        return growth.verdict(seconds, first, {**first, "descriptors": descriptors}, p99_ms)

    def test_answers_that_come_ever_later_are_found(self):
        self.assertEqual(self.verdict(600, 100, 351), ["latency"])
        self.assertEqual(self.verdict(600, 100, 351, descriptors=1000), ["descriptors", "latency"])

    def test_answers_may_be_somewhat_later(self):
        self.assertEqual(self.verdict(600, 100, 350), [])
        self.assertEqual(self.verdict(600, 1, 40), [])

    def test_a_short_run_judges_no_time(self):
        self.assertEqual(self.verdict(59, 1, 60_000), [])


if __name__ == "__main__":
    unittest.main()
