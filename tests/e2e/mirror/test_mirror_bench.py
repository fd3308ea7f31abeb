"""bench/mirror with two hosts and tiny files."""

import json
import pathlib
import tempfile
import unittest

from shoal_testing.processes import run

BENCH = pathlib.Path(__file__).resolve().parents[3] / "bench" / "mirror" / "run.py"


class Bench(unittest.TestCase):
    def test_every_case_gives_figures(self):
        report = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory())) / "report.json"
        done = run([BENCH, "--hosts", "2", "--size", "256KiB", "--cached-size", "1MiB", "--large-size", "1MiB", "--blobs", "5", "--json", report])
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        cases = {name: case["medians"] for name, case in json.loads(report.read_text())["cases"].items()}
        self.assertEqual(list(cases), ["cold", "outage", "vanished", "burst", "first-byte", "cached", "memory"])
        self.assertGreaterEqual(cases["cold"]["upstream copies"], 1)
        self.assertEqual(cases["cached"]["upstream copies"], 1)
