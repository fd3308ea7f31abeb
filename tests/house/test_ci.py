"""A failure of any part fails .ci/run or the slow checks, the last lines say what failed, and no script or unit is left out."""

import json
import os
import pathlib
import re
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
NO_CHECKS = r"tests/(browser/(dashboards|pictures)|docs/|e2e/released/(make_|launcher|record_))|packaging/(debian/|grafana/|install-toolchain|python/|start-as)"


class Ci(unittest.TestCase):
    def setUp(self):
        self.root = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        shutil.copytree(house.ROOT / ".ci", self.root / ".ci")

    def script(self, name, text):
        (self.root / name).parent.mkdir(parents=True, exist_ok=True)
        (self.root / name).write_text(f"#!/bin/sh\n{text}\n")
        (self.root / name).chmod(0o755)

    def test_the_exit_code_and_the_closing_lines(self):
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

    def test_only_a_run_without_options_leaves_out_the_long_tests(self):
        for name in ("packaging/install-deps.sh", "packaging/configure.sh", "bin/cmake"):
            self.script(name, "")
        self.script("bin/ctest", 'shift 6; echo "$*"')  # after the preset, the jobs and the report
        (self.root / "tests").mkdir()
        shutil.copy(house.ROOT / "tests/run.sh", self.root / "tests")
        for options, selection in (([], "--label-exclude long"), (["--all"], ""), (["-R", "name"], "-R name"), (["--all", "-L", "docs"], "-L docs")):
            done = run([self.root / "tests/run.sh", *options], env={**os.environ, "PATH": f"{self.root}/bin:{os.environ['PATH']}"}, check=True)
            self.assertEqual(done.stdout, selection + "\n")

    def test_the_list_of_long_tests_names_tests_that_exist(self):
        # ctest writes a log beside its input, and the build's own is in use.
        (self.root / "CTestTestfile.cmake").write_text(f'subdirs("{pathlib.Path(os.environ["SHOAL_BIN"]).parent}")\n')
        tests = json.loads(run([tool("ctest"), "--show-only=json-v1"], cwd=self.root, check=True).stdout)["tests"]
        lines = re.findall(r"(?m)^[^#\n].*", (house.ROOT / "tests/long.txt").read_text())
        long = {test["name"]: any(one["name"] == "LABELS" and "long" in one["value"] for one in test["properties"]) for test in tests}

        def applies(line):
            prefix = line.removeprefix("!") + "."
            return any(f"{name}.".startswith(prefix) and is_long != line.startswith("!") for name, is_long in long.items())

        self.assertEqual([line for line in lines if not applies(line)], [], "correct these lines of tests/long.txt")

    def test_every_script_beside_the_suite_is_run(self):
        callers = "".join((house.ROOT / name).read_text() for name in (".ci/run", ".ci/slow", "tests/run.sh"))
        scripts = [str(path) for path in house.files()
                   if path.parts[0] in ("tests", "packaging", "examples") and os.access(house.ROOT / path, os.X_OK)]
        self.assertIn("tests/sanitized.sh", scripts)
        self.assertEqual([name for name in scripts if name not in callers and not re.match(NO_CHECKS, name)], [], "add these to .ci/slow")

    def test_all_slow_checks_run_after_a_failure(self):
        slow = self.root / ".ci/slow"
        checks = "check_bad() { # fails\n false\n true\n}\ncheck_good() { # passes\n true\n}\nnames()"
        slow.write_text(re.sub(r"(?ms)^check_.*^names\(\)", checks, slow.read_text()))
        done = run([slow, "all"])
        self.assertEqual(done.returncode, 1)
        self.assertRegex(done.stdout, r"\nbad +FAILED +\d+\ngood +passed +\d+\n$")
        self.assertRegex(run([slow, "unknown"]).stderr, r"bad +fails\n +good +passes")

    def test_clang_tidy_gets_the_changed_files_or_checks_all(self):
        self.script("tests/house/tidy.py", '[ "$1" = --changed ] && xargs || echo all')

        def commit(name, line, time):
            self.script(name, line)
            run(["sh", "-c", "git init && git add . && git -c user.name=test -c user.email=test@example.org commit -m Change"],
                cwd=self.root, env={**os.environ, "GIT_COMMITTER_DATE": f"2020-01-01T{time}:00Z"}, check=True)

        def checked(base=""):
            return run([self.root / ".ci/tidy"], env={**os.environ, "SHOAL_CI_BASE": base}, check=True).stdout.splitlines()[-1]

        commit("CMakeLists.txt", "a.cpp)", "01:00")
        self.assertEqual(checked(), "all")
        commit("CMakeLists.txt", "b.cpp)", "08:00")
        commit("b.hpp", "", "12:00")
        self.assertEqual([checked(), checked("HEAD~"), checked("0" * 40)], ["CMakeLists.txt b.hpp", "b.hpp", "all"])
        for name in ("CMakeLists.txt", ".clang-tidy"):
            commit(name, "-DFLAG", "12:01")
            self.assertEqual(checked("HEAD~"), "all")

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
