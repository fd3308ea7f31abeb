"""The programs refuse to run with another libtorrent than the one that they were compiled with."""

import os
import re

from shoal_testing.case import ProgramTest
from shoal_testing.processes import run
from shoal_testing.tools import program

COMMANDS = {
    "shoal": ["share", "model.bin", "--listen", "127.0.0.1:0"],
    "shoal-tracker": ["--listen", "127.0.0.1:0", "--db", "swarms.db"],
    "torrentgen": ["create", "model.bin"],
}


class LibtorrentVersion(ProgramTest):
    def setUp(self):
        super().setUp()
        (self.folder / "model.bin").write_bytes(b"weights")
        self.compiled = re.search(r"\(libtorrent (\d+\.\d+\.\d+),", run([program("shoal"), "--version"]).stdout)[1]

    def run_with(self, version, name, *arguments):
        loaded = {"LD_PRELOAD": program("libother_libtorrent.so"), "SHOAL_TEST_LIBTORRENT_VERSION": version}
        return run([program(name), *arguments], cwd=self.folder, env={**os.environ, **loaded})

    def test_another_version_is_refused_before_anything_is_written(self):
        for name, arguments in COMMANDS.items():
            for reported, shown in (("2.0.99.0", "2.0.99"), ("2.0.0.0", "2.0.0"), (f"{self.compiled}.1", f"{self.compiled}.1")):
                with self.subTest(name, version=reported):
                    done = self.run_with(reported, name, *arguments)
                    self.assertEqual((done.returncode, done.stdout), (1, ""))
                    self.assertEqual(done.stderr,
                                     f"{name}: libtorrent: version {shown} is loaded, but this program was built for {self.compiled}: "
                                     f"rebuild shoal, install its packages for this system, or reinstall libtorrent {self.compiled}\n")
                    self.assertEqual(os.listdir(self.folder), ["model.bin"])

    def test_version_prints_the_loaded_library_and_help_still_works(self):
        for name in COMMANDS:
            with self.subTest(name):
                done = self.run_with("2.0.99.0", name, "--version")
                self.assertEqual((done.returncode, done.stderr), (0, ""))
                self.assertIn("(libtorrent 2.0.99, ", done.stdout)
                self.assertEqual(self.run_with("2.0.99.0", name, "--help").returncode, 0)

    def test_the_compiled_version_is_accepted(self):
        done = self.run_with(f"{self.compiled}.0", "torrentgen", *COMMANDS["torrentgen"])
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertTrue((self.folder / "model.bin.torrent").exists())
