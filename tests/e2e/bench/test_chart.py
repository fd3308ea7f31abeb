"""The README's chart shows the medians of complete runs."""

import json
import pathlib
import tempfile
import unittest

from shoal_testing.processes import run

CHART = pathlib.Path(__file__).resolve().parents[3] / "bench" / "fanout" / "chart.py"


class Chart(unittest.TestCase):
    def draw(self, shoal):
        folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        races = [{"strategy": name, "hosts": 20, "ratio_bound": ratio} for name, ratio in [("leader", 21), ("mirrors", 2), *(("shoal", one) for one in shoal)]]
        (folder / "measured").write_text(json.dumps({"results": [{"races": races}]}))
        (folder / "simulated").write_text(json.dumps({"runs": [{"hosts": 100, "ratio_bound": 1.4}, {"hosts": 1000, "ratio_bound": 1.5}]}))
        (folder / "large").write_text(json.dumps({"results": [{"races": [{"strategy": "shoal", "hosts": 1000, "ratio_bound": 1.3}]}]}))
        return run([CHART, "measured", "large", "simulated", "chart.svg"], cwd=folder), folder / "chart.svg"

    def test_it_draws_and_prints_medians(self):
        done, chart = self.draw([1.1, 1.9, 1.2])
        self.assertEqual((done.returncode, done.stderr), (0, ""))
        self.assertRegex(done.stdout, r"(?s)one server +\| 20 +\| 21\.00.*shoal +\| 20 +\| 1\.20.*shoal +\| 1000 +\| 1\.30.*shoal, simulated +\| 1000 +\| 1\.50")
        for label in ("one server", "ten servers", "shoal", "measured, scaled", "simulated", "computed"):
            self.assertIn(f">{label}<", chart.read_text())

    def test_an_incomplete_run_gives_no_chart(self):
        done, chart = self.draw([1.1, None])
        self.assertEqual(done.returncode, 1)
        self.assertIn("a run did not complete", done.stderr)
        self.assertFalse(chart.exists())
