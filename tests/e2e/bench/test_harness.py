"""What all benches share: their exit codes, options and tables."""

import contextlib
import io
import pathlib
import signal
import sys
import unittest

from shoal_testing.processes import run

_BENCH = pathlib.Path(__file__).resolve().parents[3] / "bench"
sys.path.insert(0, str(_BENCH))

from harness import command, options, table  # noqa: E402


class Frame(unittest.TestCase):
    def setUp(self):
        for number in (signal.SIGTERM, signal.SIGHUP):
            self.addCleanup(signal.signal, number, signal.getsignal(number))

    def ends(self, error=None, code=None):
        """The exit code, and what is on standard error."""
        def main(_):
            if error:
                raise error
            return code
        said = io.StringIO()
        with contextlib.redirect_stderr(said):
            return command.run(_BENCH / "fanout" / "run", main, []), said.getvalue()

    def test_exit_codes(self):
        self.assertEqual(self.ends(), (0, ""))
        self.assertEqual(self.ends(code=1), (1, ""))
        self.assertEqual(self.ends(command.Failure("no host: add one")), (1, "bench/fanout/run: no host: add one\n"))
        self.assertEqual(self.ends(command.UsageError("what?")), (2, "bench/fanout/run: what?\n"))
        self.assertEqual(self.ends(KeyboardInterrupt())[0], 130)

    def test_what_the_support_of_the_tests_misses_is_told_in_words(self):
        self.assertEqual(self.ends(AssertionError("aria2c is not installed")), (1, "bench/fanout/run: aria2c is not installed\n"))

    def test_a_mistake_of_our_own_keeps_its_traceback(self):
        with self.assertRaises(AssertionError):
            self.ends(AssertionError())


class Options(unittest.TestCase):
    def test_defaults(self):
        parser = options.parser(__file__, "What?", rounds=3, size=1 << 20, dir=True)
        self.assertEqual(vars(parser.parse_args([])), {"rounds": 3, "size": 1 << 20, "dir": None, "bin": None, "json": None})

    def test_every_bench_has_them(self):
        """And says in words what it lacks."""
        benches = [path for pattern in ("*/run", "*/run.py", "announce/*.py") for path in sorted(_BENCH.glob(pattern))
                   if path.name != "trackers.py" and path.parent.name != "harness"]
        self.assertGreater(len(benches), 5)
        for bench in benches:
            with self.subTest(bench=bench):
                shown = run([sys.executable, bench, "--help"])
                self.assertEqual((shown.returncode, shown.stderr), (0, ""))
                for option in ("--bin DIR", "--json FILE", "--dir DIR"):
                    self.assertIn(option, shown.stdout)
                refused = run([sys.executable, bench, "--bin", "/nowhere"])
                self.assertEqual((refused.returncode, refused.stdout), (1, ""))
                self.assertRegex(refused.stderr, r"^bench/\S+: /nowhere is not there: build first .*--bin\n$")


class Tables(unittest.TestCase):
    def test_one_that_grows_looks_like_one_that_is_drawn_at_once(self):
        shown = io.StringIO()
        with contextlib.redirect_stdout(shown):
            table.Growing("host", "seconds").add("a", 1.5)
        self.assertEqual(shown.getvalue(), table.draw([["host", "seconds"], ["a", 1.5]]) + "\n")


if __name__ == "__main__":
    unittest.main()
