"""bench/push with two hosts and a small file. rsync and sbcast need the benchmarks' packages, so tests/slurm covers them."""

import json
import os
import pathlib
import sys
import tempfile
import unittest

from shoal_testing.processes import run

BENCH = pathlib.Path(__file__).resolve().parents[3] / "bench" / "push" / "run.py"


class PushBench(unittest.TestCase):
    def bench(self, *options):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        return run([sys.executable, BENCH, "--tools", "push", "--hosts", "2", "--size", "2MiB", "--piece-size", "64KiB", "--copy-size", "1MiB",
                    "--dir", self.folder, "--json", self.folder / "report.json", *options])

    def test_push_is_compared_with_one_copy_and_the_launch(self):
        done = self.bench()
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        self.assertEqual(os.listdir(self.folder), ["report.json"])
        report = json.loads((self.folder / "report.json").read_text())
        push = report["tools"]["push"]
        self.assertGreaterEqual(push["copies_sent"], 1)
        self.assertAlmostEqual(push["over_goal"], push["seconds"] / (1.25 * push["one_copy_s"] + report["launch_s"]))
        self.assertIn(f"= {push['over_goal']:.2f}; the goal", done.stdout)

    def test_a_missing_copy_gives_no_result(self):
        done = self.bench("--push-options=--dry-run")
        self.assertEqual(done.returncode, 1, done.stdout + done.stderr)
        self.assertIn("the copy on node1 is missing or differs", done.stderr)
        self.assertEqual(os.listdir(self.folder), [])
