"""The library that slows threads, and the fan-out benchmark with it. Only lower bounds are asserted: a busy machine makes everything later."""

import json
import os
import pathlib
import sys
import tempfile
import time
import unittest

from shoal_testing.processes import run
from shoal_testing.tools import program

_RUN = [sys.executable, pathlib.Path(__file__).resolve().parents[3] / "bench" / "fanout" / "run"]
_WORK_S = 0.02  # of the probe


class SlowCpu(unittest.TestCase):
    def setUp(self):
        directory = tempfile.TemporaryDirectory(prefix="shoal-slow-cpu-test-")
        self.addCleanup(directory.cleanup)
        self.directory = pathlib.Path(directory.name)

    def probe(self, way, factor, **variables):
        """The seconds that the probe saw pass."""
        libraries = f"{program('libtime_scale.so')} {program('libslow_cpu.so')}"
        done = run([program("slow_cpu_probe"), way], env={**os.environ, "LD_PRELOAD": libraries, "TIME_SCALE": str(factor), **variables})
        self.assertEqual(done.returncode, 0, done.stderr)
        return float(done.stdout)

    def test_work_is_paid_for_before_another_thread_learns_of_it(self):
        ways = run([program("slow_cpu_probe")]).stdout.split()
        self.assertEqual(len(ways), 5)
        for way in ways:
            with self.subTest(way=way):
                began = time.monotonic()
                self.assertGreaterEqual(self.probe(way, 20), 0.9 * _WORK_S)
                self.assertGreaterEqual(time.monotonic() - began, 0.9 * 20 * _WORK_S)

    def test_threads_are_slowed_only_once_the_start_file_exists(self):
        start = self.directory / "start"
        # Slowed by this factor, the probe would run for five hours.
        self.assertLess(self.probe("join", 1_000_000, SLOW_CPU_START=str(start)), _WORK_S)
        start.touch()
        self.assertGreaterEqual(self.probe("join", 20, SLOW_CPU_START=str(start)), 0.9 * _WORK_S)

    def test_a_race_lasts_as_long_as_its_busiest_thread_works(self):
        result = self.directory / "result.json"
        done = run([*_RUN, "--dir", self.directory, "--json", result, "--hosts", "1", "--size", "32MiB", "--piece-size", "1MiB", "--rate",
                    "10Gbit/s", "--mtu", "9000", "--time-scale", "3", "--slow-cpu", "--no-curl", "--shoal-options=--encryption required"])
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        self.assertIn("time and threads slowed 3 times", done.stdout)
        race = json.loads(result.read_text())["results"][0]["races"][0]
        busiest_s = race["threads"]["leechers"]["busiest_s_per_gb"] * (32 << 20) / 1e9
        self.assertGreater(busiest_s, 0)
        self.assertGreaterEqual(race["makespan_s"], 0.6 * busiest_s)  # a third, were the threads not slowed

    def test_shoal_gets_its_options(self):
        done = run([*_RUN, "--dir", self.directory, "--hosts", "1", "--size", "1MiB", "--no-curl", "--shoal-options=--no-such-option"])
        self.assertEqual(done.returncode, 1, done.stdout + done.stderr)
        self.assertRegex(done.stderr, r"shoal seed .* --no-such-option ended with 2")

    def test_it_needs_a_time_scale(self):
        done = run([*_RUN, "--slow-cpu"])
        self.assertEqual(done.returncode, 2)
        self.assertIn("add --time-scale", done.stderr)


if __name__ == "__main__":
    unittest.main()
