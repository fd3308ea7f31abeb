"""bench/channels in small: every question has its answer, and no reader sees a mixture."""

import json
import pathlib
import sys
import tempfile
import unittest

from shoal_testing.processes import run

BENCH = pathlib.Path(__file__).resolve().parents[3] / "bench" / "channels" / "run.py"


class ChannelsBench(unittest.TestCase):
    def test_few_machines(self):
        with tempfile.TemporaryDirectory(prefix="shoal-channels-test-") as folder:
            report = pathlib.Path(folder) / "report.json"
            done = run([sys.executable, BENCH, "--hosts", "3", "--size", "1MiB", "--publishes", "2", "--rounds", "1", "--json", report,
                        "publish", "pace", "rollback"])
            self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
            results = json.loads(report.read_text())
        self.assertGreater(results["publish"]["reads"], 0)
        self.assertEqual((results["publish"]["mixed"], results["publish"]["missing"]), (0, 0))
        self.assertGreater(results["pace"]["ratio_median"], 0)
        self.assertGreater(results["rollback"]["seconds"], 0)


if __name__ == "__main__":
    unittest.main()
