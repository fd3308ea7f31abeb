"""The power fails right after a command has reported success, on a real ext4 file system."""

import fcntl
import os
import shutil
import struct

from client_support import MIB, ClientTest, random_file, tree
from fleet_run.disk import EXT4_IOC_SHUTDOWN, NO_LOG_FLUSH
from shoal_testing.network import Network
from shoal_testing.processes import run
from shoal_testing.tools import program, tool


class Commands(ClientTest):
    def setUp(self):
        super().setUp()
        self.image = self.folder / "image"
        run([tool("mkfs.ext4"), "-q", self.image, "128M"], check=True)
        self.disk = self.mount(self.folder / "disk", "-o", "loop", self.image)
        self.source = self.folder / "model"

    def cut_power(self):
        """Returns the files that survive. The image is copied, because a daemon may still use the disk."""
        descriptor = os.open(self.disk, os.O_RDONLY)
        fcntl.ioctl(descriptor, EXT4_IOC_SHUTDOWN, struct.pack("I", NO_LOG_FLUSH))
        os.close(descriptor)
        run([tool("cp"), "--sparse=always", self.image, self.folder / "survivor"], check=True)
        return tree(self.mount(self.folder / "rebooted", "-o", "loop", self.folder / "survivor") / "model")

    def write_source(self, small_files):
        random_file(self.source / "weights", 3 * MIB)
        for number in range(small_files):
            random_file(self.source / f"{number % 3}/{number}", 1000, number)

    def serve_source(self):
        torrent = self.make_torrent(self.source)
        return torrent, self.seed(torrent, self.source)[1]

    def run_get(self, *options):
        torrent, peer = self.serve_source()
        self.assert_got(self.get(torrent, self.disk, "--peer", peer, "--seed-for", "0", *options))

    def run_push(self, *options):
        launcher = self.script("launch", f'PATH=$(dirname {program("shoal")}):$PATH exec sh -c "$2"')
        run([program("shoal"), "push", self.source, "--to", self.disk, "--hosts", "a", "--launcher", launcher, *options],
            self.enterContext(Network(1)).hosts[0], check=True)

    def run_add(self, *options):
        torrent, peer = self.serve_source()
        rpc = ("--rpc", self.daemon().rpc_address)
        link = self.run_program("torrentgen", "magnet", torrent, "--peer", peer).stdout.strip()
        self.run_program("shoal", "add", link, "--dir", self.disk, *rpc, *options)
        self.run_program("shoal", "wait", "model", *rpc)

    def survives(self, command, *options, small_files=2, before=None):
        """`before` is "same" or "older" for a copy that another program has just written."""
        self.write_source(small_files)
        if before:
            shutil.copytree(self.source, self.disk / "model")
        if before == "older":
            random_file(self.source / "weights", 3 * MIB, seed=2)
        command(*options)
        self.assertEqual(self.cut_power(), tree(self.source))

    def test_get(self):
        self.survives(self.run_get)

    def test_get_of_many_files(self):
        self.survives(self.run_get, small_files=200)

    def test_get_of_content_that_is_there(self):
        self.survives(self.run_get, before="same")

    def test_get_of_an_update(self):
        self.survives(self.run_get, "--force", before="older")

    def test_push(self):
        self.survives(self.run_push)

    def test_push_of_many_files_that_are_there(self):
        self.survives(self.run_push, small_files=200, before="same")

    def test_push_of_an_update(self):
        self.survives(self.run_push, before="older")

    def test_add(self):
        self.survives(self.run_add)

    def test_add_of_many_files(self):
        self.survives(self.run_add, small_files=200)

    def test_add_of_content_that_is_there(self):
        self.survives(self.run_add, before="same")

    def test_add_of_an_update(self):
        self.survives(self.run_add, "--force", before="older")
