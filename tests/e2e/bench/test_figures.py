"""bench/figures saves each part's output, reports failures, and has the parts that the documents name."""

import pathlib
import re
import tempfile
import unittest

from shoal_testing.processes import run

ROOT = pathlib.Path(__file__).resolve().parents[3]
FIGURES = ROOT / "bench" / "figures"


class Figures(unittest.TestCase):
    def test_the_documents_name_exactly_its_parts(self):
        parts = re.findall(r"^\S+", run([FIGURES, "--list"]).stdout, re.MULTILINE)
        text = "".join((ROOT / "docs" / name).read_text() for name in ("performance.md", "dev/large-fleets.md", "dev/reliability.md"))
        self.assertEqual(set(re.findall(r"`bench/figures (\w[\w-]*)`", text)), set(parts))

    def test_its_scripts_exist(self):
        scripts = set(re.findall(r"^ +((?:bench|tests)/\S+)", run([FIGURES, "--list"]).stdout, re.MULTILINE))
        self.assertIn("bench/push/run.py", scripts)
        self.assertEqual([script for script in scripts if not (ROOT / script).is_file()], [])

    def test_a_failed_part_is_saved_and_does_not_stop_the_next(self):
        empty = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        done = run([FIGURES, "--bin", empty, "--output", empty / "saved", "reliability", "simulated"])
        self.assertEqual((done.returncode, done.stderr), (1, "bench/figures: failed: reliability, simulated\n"))
        self.assertRegex((empty / "saved" / "simulated.txt").read_text(),
                         r"^== simulated at .*\n\n\$ bench/fanout/run .*\n.*shoal-simulate is not there.*\nexit code 1 ")

    def test_an_unknown_part_is_refused_before_anything_runs(self):
        done = run([FIGURES, "hashing", "hasing"])
        self.assertEqual((done.returncode, done.stdout), (2, ""))
        self.assertIn("no part hasing", done.stderr)
