"""bench/clips with little content."""

import json
import pathlib
import sys
import tempfile
import unittest

from shoal_testing.processes import run

BENCH = pathlib.Path(__file__).resolve().parents[3] / "bench" / "clips" / "run.py"


class ClipsBench(unittest.TestCase):
    def test_it_counts_a_shared_clip_once(self):
        with tempfile.TemporaryDirectory(prefix="shoal-clips-test-") as folder:
            report = pathlib.Path(folder) / "report.json"
            done = run([sys.executable, BENCH, "--size", "6MB", "--clip", "3MB", "--json", report])
            self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
            changes = json.loads(report.read_text())["changes"]
        self.assertEqual([round(one["downloaded"] / 3e6) for one in changes.values()], [2, 1, 1, 0])
        self.assertEqual([round(one["kept"] / 3e6) for one in changes.values()], [2, 3, 4, 4])


if __name__ == "__main__":
    unittest.main()
