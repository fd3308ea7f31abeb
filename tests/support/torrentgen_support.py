"""torrentgen as a user runs it, in a folder of its own."""

import hashlib
import os
import subprocess
from pathlib import Path

from shoal_testing.case import ProgramTest
from shoal_testing.processes import PATIENCE

TORRENTGEN = str(Path(os.environ["SHOAL_BIN"]) / "torrentgen")
MIB = 1 << 20


def noise(size, seed):
    """The same bytes on every run and machine."""
    out = bytearray()
    counter = 0
    while len(out) < size:
        out += hashlib.sha512(f"{seed} {counter}".encode()).digest() * 64
        counter += 1
    return bytes(out[:size])


class TorrentgenCase(ProgramTest):
    def run_it(self, *arguments, code=0, **options):
        options.setdefault("cwd", self.folder)
        done = subprocess.run([TORRENTGEN, *map(str, arguments)], capture_output=True, timeout=PATIENCE, **options)
        self.assertEqual(done.returncode, code, done.stderr.decode())
        if code:
            self.assertRegex(done.stderr.decode(), r"^torrentgen: [^\n]+\n$", "an error is one line")
        return done

    def out(self, *arguments, **options):
        return self.run_it(*arguments, **options).stdout.decode()

    def err(self, *arguments, **options):
        return self.run_it(*arguments, **options).stderr.decode()

    def tree(self):
        self.write("tree/b.bin", noise(6 * MIB, "b"))
        self.write("tree/a/deep/c.bin", noise(100_000, "c"))
        self.write("tree/a.txt", b"text\n")
        self.write("tree/empty", b"")
        self.write("tree/日本 ü.txt", b"names\n")
        return self.folder / "tree"

    def names(self):
        return sorted(entry.name for entry in self.folder.iterdir())
