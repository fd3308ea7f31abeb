"""Shared by the tests of published trees: an independent description of a tree, and hosts that send and receive one."""

import hashlib
import json
import os
import stat

from channel_support import ChannelCase, Machine, enter_own_network, start_local_daemon
from shoal_testing.processes import wait_until

LOCAL = ("--no-dht", "--no-lsd", "--listen", "127.0.0.1:0")


def entries(root):
    """Yields (relative path, full path, lstat result) for everything below `root`. Links are not followed."""
    for directory, subdirectories, files in os.walk(root):
        for name in subdirectories + files:
            path = os.path.join(directory, name)
            yield os.path.relpath(path, root), path, os.lstat(path)


def describe(root):
    """Maps each path to its type and to its link text, or to its executable bit and digest."""
    found = {}
    for name, path, status in entries(root):
        if stat.S_ISLNK(status.st_mode):
            found[name] = ("link", os.readlink(path))
        elif stat.S_ISDIR(status.st_mode):
            found[name] = ("directory",)
        else:
            with open(path, "rb") as file:
                found[name] = ("file", bool(status.st_mode & stat.S_IXUSR), hashlib.sha256(file.read()).hexdigest())
    return found


def fingerprint(root):
    """Changes with any write, chmod, rename, creation or deletion at or below `root`, even one that is undone."""
    everything = [(".", root, os.lstat(root)), *entries(root)]
    return {name: (status.st_ino, status.st_mode, status.st_size, status.st_ctime_ns) for name, _, status in everything}


def make_tree(root, layout):
    """In `layout`, bytes are a file, a string is a link's text, None is a directory, and a tuple of bytes is a program."""
    for name, what in layout.items():
        path = root / name
        path.parent.mkdir(parents=True, exist_ok=True)
        if what is None:
            path.mkdir()
        elif isinstance(what, str):
            path.symlink_to(what)
        else:
            path.write_bytes(what[0] if isinstance(what, tuple) else what)
            path.chmod(0o755 if isinstance(what, tuple) else 0o644)
    return root


class TreeCase(ChannelCase):
    """A tracker and a channel in a network of their own, so that `publish` finds only this test's daemon."""

    maxDiff = None

    def setUp(self):
        enter_own_network()
        super().setUp()
        self.announce = f"{self.url}/announce"
        self.shares = 0

    def share(self, source, *words):
        """Serves `source` until the test ends, and returns the path of its manifest."""
        self.shares += 1
        torrent = self.folder / f"{self.shares}.torrent"
        self.sharer = self.start_program("shoal", "share", source, "-t", self.announce, "-o", torrent, "--piece-size", "32KiB", *LOCAL, *words)
        self.sharer.wait_for("listening")
        return torrent

    def get(self, torrent, *words, code=0):
        """Downloads into `got`, and returns standard output and standard error together."""
        done = self.run_program("shoal", "get", torrent, "-o", self.folder / "got", "--seed-for", "0", *LOCAL, *words, code=code)
        return done.stdout + done.stderr

    def torrentgen(self, *words, code=0):
        done = self.run_program("torrentgen", *words, code=code, cwd=self.folder)
        return done.stdout + done.stderr

    def start_publisher(self):
        self.channel()
        self.publisher = start_local_daemon(self)

    def publish_tree(self, source, *words, code=0):
        done = self.run_program("shoal", "publish", "camera/latest", source, "--key", "camera.key", "--no-wait", *LOCAL, *words, code=code, cwd=self.folder)
        return done.stdout + done.stderr

    def follower(self, name, *words):
        machine = Machine(self, name)
        machine.follow(*words)
        return machine

    def torrents(self, machine=None):
        """The torrents of that machine, or of the publisher's daemon."""
        return json.loads(self.shoal("list", "--json", *(("--rpc", machine.rpc) if machine else ())))

    def wait_for_error(self, text, machine=None):
        try:
            wait_until(lambda: text in json.dumps(self.torrents(machine)), f"a torrent with the error '{text}'")
        except AssertionError as timeout:
            self.fail(f"{timeout}: {self.torrents(machine)}\n{(machine.daemon if machine else self.publisher).output()}")

    def wait_for_tree(self, path, expected):
        def arrived():
            try:
                return describe(path) == expected
            except FileNotFoundError:  # It was replaced during the walk.
                return False
        try:
            wait_until(arrived, f"the expected tree at {path}")
        except AssertionError:
            # Only to show the difference. After a match, the update may still be deleting the copy that a second walk would read.
            self.assertEqual(describe(path), expected)
            raise
