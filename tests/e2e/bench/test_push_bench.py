"""bench/push with two hosts and a small file, and two rows of bench/jobs. The rivals need the benchmarks' packages, so tests/slurm covers them."""

import json
import os
import pathlib
import sys
import tempfile
import unittest

from shoal_testing.processes import run

BENCH = pathlib.Path(__file__).resolve().parents[3] / "bench" / "push" / "run.py"
JOBS = BENCH.parents[1] / "jobs" / "run.py"


class PushBench(unittest.TestCase):
    def bench(self, *options):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        return run([sys.executable, BENCH, "--tools", "push", "--hosts", "2", "--size", "2MiB", "--rounds", "1",
                    "--dir", self.folder, "--json", self.folder / "report.json", *options])

    def test_push_is_compared_with_one_copy_and_split_into_phases(self):
        done = self.bench("--cases", "uncached,large-update")
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        self.assertEqual(os.listdir(self.folder), ["report.json"])
        cases = json.loads((self.folder / "report.json").read_text())["cases"]
        push = cases["uncached"]["tools"]["push"]["first"]
        self.assertGreaterEqual(push["origin_bytes"], 2 << 20)
        self.assertAlmostEqual(push["copies"], push["seconds"] * 50e6 / (2 << 20))
        self.assertAlmostEqual(push["launch"] + push["transfer"] + push["exit"], push["seconds"])
        self.assertIn(f"| {push['copies']:.2f} ", done.stdout)
        self.assertLess(cases["large-update"]["tools"]["push"]["edited"]["origin_bytes"], 1 << 20)

    def test_each_kind_of_next_model_is_pushed_and_published(self):
        done = self.bench("--cases", "next-model", "--tools", "push,publish", "--size", "12MiB")
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        tools = json.loads((self.folder / "report.json").read_text())["cases"]["next-model"]["tools"]
        for name in ("push", "publish"):
            self.assertGreaterEqual(tools[name]["next"]["origin_bytes"], 12 << 20)
            self.assertIn(tools[name]["tenth"]["origin_bytes"] >> 20, range(1, 6))
            self.assertLess(tools[name]["shifted"]["origin_bytes"], 2 << 20)

    def test_a_resumed_push_is_compared_with_a_whole_one(self):
        folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        done = run([sys.executable, BENCH.with_name("resume.py"), "--hosts", "1", "--size", "8MiB", "--disk-rate", "4MiB", "--stop-at", "10",
                    "--rounds", "1", "--dir", folder, "--json", folder / "report.json"])
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        self.assertEqual(os.listdir(folder), ["report.json"])
        row = json.loads((folder / "report.json").read_text())["medians"]
        self.assertGreaterEqual(row["stopped_at"], 10)
        self.assertAlmostEqual(row["ratio"], row["resumed"] / row["whole"])

    def test_a_missing_copy_gives_no_result(self):
        done = self.bench("--cases", "warm", "--push-options=--dry-run")
        self.assertEqual(done.returncode, 1, done.stdout + done.stderr)
        self.assertIn("the copy on node1 is missing or differs", done.stderr)
        self.assertEqual(os.listdir(self.folder), [])


class JobsBench(unittest.TestCase):
    def test_only_the_named_rows_are_measured(self):
        report = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory())) / "report.json"
        done = run([sys.executable, JOBS, "listing.status", "dht", "--percent", "5", "--rounds", "1", "--json", report])
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        rows = json.loads(report.read_text())["rows"]
        self.assertEqual([row["name"] for row in rows], ["listing.status", "dht.get"])
        for row in rows:
            self.assertAlmostEqual(row["ratio"], row["ours"]["seconds"] / row["theirs"]["seconds"])

    def test_an_unknown_row_is_refused(self):
        done = run([sys.executable, JOBS, "listing.lost"])
        self.assertEqual((done.returncode, done.stdout), (2, ""))
