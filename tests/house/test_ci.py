"""A failure of any part fails .ci/run, and the last lines say what failed."""

import os
import pathlib
import shutil
import sys
import tempfile
import unittest

import house
from shoal_testing.processes import run
from shoal_testing.tools import tool

SUMMARY = "100% tests passed, 0 tests failed out of 7"
PARTS = ("examples/quickstart.sh", "packaging/install-deps.sh", "tests/house/format.sh", "tests/house/tidy.py", "tests/run.sh",
         "tests/fuzz/run.sh", "build/clang/bin/some_tests", "bin/cmake")


class Ci(unittest.TestCase):
    def setUp(self):
        self.root = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))

    def script(self, name, text):
        (self.root / name).parent.mkdir(parents=True, exist_ok=True)
        (self.root / name).write_text(f"#!/bin/sh\n{text}\n")
        (self.root / name).chmod(0o755)

    def test_the_exit_code_and_the_closing_lines(self):
        shutil.copytree(house.ROOT / ".ci", self.root / ".ci")
        for name in PARTS:
            self.script(name, f'case "$0 $*" in *"$FAILING"*) echo "$FAILING failed"; exit 1;; tests/run.sh*) echo "{SUMMARY}";; esac')
        self.script("bin/chrt", 'shift 6; exec "$@"')  # only the command itself: at idle priority, the other tests would starve it

        def ci(failing):
            return run([self.root / ".ci" / "run"], env={**os.environ, "FAILING": failing, "PATH": f"{self.root}/bin:{os.environ['PATH']}"})

        done = ci("no part")
        self.assertEqual((done.returncode, done.stdout.splitlines()[-1]), (0, SUMMARY), done.stderr)
        for failing in (*PARTS, "cmake --build"):
            with self.subTest(failing):
                done = ci(failing)
                self.assertNotEqual(done.returncode, 0)
                self.assertIn(f"{failing} failed", done.stdout.splitlines()[-2:])

    def test_failed_tests_are_listed_with_their_assertions(self):
        (self.root / "test_sum.py").write_text("import unittest\nclass Sum(unittest.TestCase):\n    def test(self): self.assertEqual(1, 2)\n")
        self.script("unit", r"printf '/src/sum_test.cpp:7: Failure\nValue of: ok\n  Actual: false\n[  FAILED  ] Sum\n'; exit 1")
        self.script("crash", "echo last words; kill -9 $$")
        (self.root / "CTestTestfile.cmake").write_text(
            f"add_test(python {sys.executable} -m unittest -v test_sum)\nadd_test(unit ./unit)\nadd_test(crash ./crash)\nadd_test(good /bin/true)\n")
        run([tool("ctest"), "--output-junit", "report.xml"], cwd=self.root)
        self.assertEqual(run([house.ROOT / "tests/house/failures.py", self.root / "report.xml"]).stdout.splitlines(), [
            "python (test_sum.py:3)", "    AssertionError: 1 != 2",
            "unit (sum_test.cpp:7)", "    Value of: ok Actual: false",
            "crash (no assertion failed)", "    last words"])
