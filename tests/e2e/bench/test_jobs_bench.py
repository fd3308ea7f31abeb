"""bench/jobs with two small rows."""

import json
import pathlib
import sys
import tempfile
import unittest

from shoal_testing.processes import run

BENCH = pathlib.Path(__file__).resolve().parents[3] / "bench" / "jobs" / "run.py"


class JobsBench(unittest.TestCase):
    def test_only_the_named_rows_are_measured(self):
        report = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory())) / "report.json"
        done = run([sys.executable, BENCH, "listing.status", "dht", "--percent", "5", "--rounds", "1", "--json", report])
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        rows = json.loads(report.read_text())["rows"]
        self.assertEqual([row["name"] for row in rows], ["listing.status", "dht.get"])
        for row in rows:
            self.assertAlmostEqual(row["ratio"], row["ours"]["seconds"] / row["theirs"]["seconds"])

    def test_an_unknown_row_is_refused(self):
        done = run([sys.executable, BENCH, "listing.lost"])
        self.assertEqual((done.returncode, done.stdout), (2, ""))


if __name__ == "__main__":
    unittest.main()
