"""A daemon to which torrents come and go holds no more at the end than at the beginning."""

import hashlib
import json
import os
import pathlib

from shoal_testing.case import ProgramTest
from shoal_testing.processes import wait_until
from shoal_testing.programs import Daemon


class Growth(ProgramTest):
    TORRENTS, ROUNDS = 40, 6
    MORE_MEMORY = 8 << 20  # bytes: an allocator keeps some, and 160 torrents would show

    def setUp(self):
        super().setUp()
        # The address sanitizer, where there is one, would keep what was freed.
        sanitizer = os.environ.get("ASAN_OPTIONS", "") + ":quarantine_size_mb=0:detect_stack_use_after_return=0"
        self.daemon = self.enterContext(Daemon(self.folder / "state", self.folder / "downloads", environment={"ASAN_OPTIONS": sanitizer}))

    def call(self, *words):
        return self.run_program("shoal", *words, "--rpc", self.daemon.rpc_address).stdout

    def make_torrent(self, number):
        name, digest = f"file-{number}", hashlib.sha1(str(number).encode()).digest()
        path = self.folder / f"{name}.torrent"
        path.write_bytes(b"d4:infod6:lengthi16384e4:name%d:%s12:piece lengthi16384e6:pieces20:%see" % (len(name), name.encode(), digest))
        return path

    def descriptors(self):
        return len(os.listdir(f"/proc/{self.daemon.process.pid}/fd"))

    def memory(self):
        return int(pathlib.Path(f"/proc/{self.daemon.process.pid}/statm").read_text().split()[1]) * os.sysconf("SC_PAGE_SIZE")

    def round(self, number):
        self.call("add", *(self.make_torrent(number * self.TORRENTS + n) for n in range(self.TORRENTS)))
        rows = json.loads(self.call("list", "--json"))
        self.assertEqual(len(rows), self.TORRENTS)
        self.call("remove", "--delete-content", *(str(row["id"]) for row in rows))
        wait_until(lambda: not list((self.folder / "downloads").iterdir()), "the hidden folders gone", 60)

    def test_descriptors_and_memory_stay(self):
        for number in range(2):  # until it has all that it keeps
            self.round(number)
        descriptors, memory = self.descriptors(), self.memory()
        for number in range(2, self.ROUNDS):
            self.round(number)
        wait_until(lambda: self.descriptors() <= descriptors, f"{descriptors} descriptors again", 60)
        self.assertLess(self.memory(), memory + self.MORE_MEMORY)
