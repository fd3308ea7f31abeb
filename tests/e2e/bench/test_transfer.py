"""The transfer benchmark itself, small: every figure there, every copy the same bytes, and nothing left behind."""

import json
import pathlib
import sys
import unittest

from shoal_testing.case import ProgramTest
from shoal_testing.processes import run
from shoal_testing.tools import program

_RUN = [sys.executable, pathlib.Path(__file__).resolve().parents[3] / "bench" / "transfer" / "run"]


class Transfer(ProgramTest):
    def test_small_files_by_shoal_and_by_plain_copies(self):
        result = self.folder / "result.json"
        clients = ["shoal", "curl", "bare"]  # tests/interop runs the other BitTorrent clients
        done = run([*_RUN, "--dir", self.folder, "--json", result, "--size", "16MiB", "--piece-size", "1MiB", "--leechers",
                    "1,2", "--clients", ",".join(clients)])
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        figures = json.loads(result.read_text())
        self.assertEqual([(row["leechers"], row["client"]) for row in figures["transfers"]],
                         [(count, name) for count in (1, 2) for name in clients])
        for row in figures["transfers"]:
            self.assertGreater(row["seconds"], 0)
            self.assertGreater(row["machine_cpu_s_per_gb"], 0)
            self.assertIn(f"| {row['client']} ", done.stdout)
        self.assertEqual(list(self.folder.glob("shoal-transfer-*")), [])

    def test_a_baseline_and_the_bare_copy_stand_beside_shoal(self):
        # The baseline is a script that notes its arguments.
        baseline, result = self.folder / "shoal", self.folder / "result.json"
        baseline.write_text(f'#!/bin/sh\necho "$@" >>{self.folder}/calls\nexec {program("shoal")} "$@"\n')
        baseline.chmod(0o755)
        done = run([*_RUN, "--dir", self.folder, "--json", result, "--size", "64MiB", "--leechers", "1", "--rounds", "2", "--clients",
                    "shoal,bare", "--baseline", self.folder, "--shoal-options=--encryption required"])
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        shoal, bare, old = json.loads(result.read_text())["transfers"]
        self.assertEqual([row["client"] for row in (shoal, bare, old)], ["shoal", "bare", "baseline"])
        calls = (self.folder / "calls").read_text()
        self.assertEqual([line.split()[0] for line in calls.splitlines()], ["--version", "seed", "get", "seed", "get"])
        self.assertNotIn("--encryption", calls)
        for ours, floor in zip(shoal["rounds"], bare["rounds"], strict=True):
            self.assertAlmostEqual(ours["cpu_ratio_bare"], ours["cpu_s_per_gb"] / floor["cpu_s_per_gb"])
        for figure in ("seed_busiest_s_per_gb", "leecher_busiest_s_per_gb", "seed_private_mb", "leecher_private_mb"):
            self.assertGreater(shoal[figure], 0, figure)

    def test_a_baseline_without_the_program_is_refused(self):
        done = run([*_RUN, "--baseline", self.folder])
        self.assertEqual(done.returncode, 1)
        self.assertIn("has no program shoal", done.stderr)

    def test_an_unknown_client_is_refused(self):
        done = run([*_RUN, "--clients", "netcat"])
        self.assertEqual(done.returncode, 2)
        self.assertIn("there are shoal, qbittorrent", done.stderr)


if __name__ == "__main__":
    unittest.main()
