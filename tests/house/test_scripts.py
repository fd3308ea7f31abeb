"""Shell and Python scripts without a finding of their linters. CI checks C++ with format.sh and tidy.py."""

import os
import pathlib
import tempfile
import unittest

import house
from shoal_testing.processes import run
from shoal_testing.tools import tool


class Linters(unittest.TestCase):
    def clean(self, command, paths, least):
        self.assertGreater(len(paths), least, "where are the files?")
        found = run([*command, *paths], cwd=house.ROOT)
        self.assertEqual((found.returncode, found.stdout + found.stderr), (0, ""), f"\n{found.stdout}{found.stderr}")

    def test_shell_scripts(self):
        self.clean([tool("shellcheck"), "--format=gcc"], house.scripts("sh"), 3)

    def test_python_scripts(self):
        self.clean([tool("pyflakes3")], house.scripts("python"), 50)

    def test_types_of_python_source(self):
        sources = [path for path in house.scripts("python") if path.parts[0] != "tests" and path not in house.unchecked()]
        self.assertIn(pathlib.Path("packaging/python/shoal.py"), sources)
        cache = self.enterContext(tempfile.TemporaryDirectory())
        environment = {**os.environ, "MYPYPATH": f"{house.ROOT / 'bench'}:{house.ROOT / 'tests' / 'support'}"}
        # One file at a time, because scripts in several directories have the same name. They may use unchecked modules.
        for path in sources:
            with self.subTest(str(path)):
                found = run([tool("mypy"), "--strict", "--follow-imports=silent", "--allow-untyped-calls", f"--cache-dir={cache}", path],
                            cwd=house.ROOT, env=environment)
                self.assertEqual(found.returncode, 0, found.stdout + found.stderr)

    def test_unchecked_files_exist(self):
        self.assertEqual(house.unchecked() - set(house.files()), set(), "remove or rename these lines in tests/house/unchecked.txt")
