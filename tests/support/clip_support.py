"""Shared by the tests of releases that share files: a directory of clips, and what a follower makes of it."""

import os
import pathlib
import random

from shoal_testing.processes import wait_until
from tree_support import TreeCase, describe

CLIP = 2_700_000  # over half a piece, so each clip has pieces of its own


def bytes_read(running):
    """By system calls. Content that is hashed through a mapping is not counted, so use it only for clips smaller than a piece."""
    lines = pathlib.Path(f"/proc/{running.process.pid}/io").read_text().splitlines()
    return int(dict(line.split(": ") for line in lines)["rchar"])


class ClipCase(TreeCase):
    def setUp(self):
        super().setUp()
        self.clips = self.folder / "clips"
        self.clips.mkdir()

    def record(self, *names, size=CLIP, take=1):
        for name in names:
            (self.clips / name).write_bytes(random.Random(f"{name} {take}").randbytes(size))

    def arrived(self, machine, release):
        """Waits for the release, compares it with the clips, and returns the inode of each file."""
        machine.wait("healthy", release)
        self.assertEqual(describe(machine.to / "current"), describe(self.clips))
        return {entry.name: entry.inode() for entry in os.scandir(machine.to / "current")}

    def wait_for_files(self, machine, *names):
        def there():
            try:
                return sorted(os.listdir(machine.to / "current")) == sorted(names)
            except FileNotFoundError:
                return False
        wait_until(there, f"the follower has {names}")

    def downloaded(self, machine):
        """Bytes of its newest torrent, once the daemon has counted some."""
        return wait_until(lambda: max(self.torrents(machine), key=lambda row: row["id"])["downloaded"], "the download is counted")
