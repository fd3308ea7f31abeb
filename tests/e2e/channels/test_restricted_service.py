"""Following a channel with the restrictions of the packaged service."""

import os
import pathlib
import sys
import unittest

from channel_support import FollowingCase, Machine
from client_support import random_file, tree
from shoal_testing.processes import wait_until
from shoal_testing.tools import tool


class BelowASetgidDirectory(FollowingCase):
    def restricted_machine(self):
        machine = Machine(self, "one")
        machine.daemon.stop()
        # Without that capability root must make a directory writable before it can empty it, like the service's user.
        machine.box = (sys.executable, pathlib.Path(__file__).with_name("without_setgid.py"), tool("setpriv"), "--bounding-set=-dac_override")
        machine.start()
        return machine

    def release_directory(self, number):
        content = self.folder / f"content{number}" / "set"
        random_file(content / "sub" / "a.bin", 100_000, seed=number)
        publisher = self.start_program("shoal", "publish", "camera-latest.channel", content, "--key", "camera.key", "--seed-for", "1h", "--no-dht",
                                       "--no-lsd", "--listen", "127.0.0.1:0", cwd=self.folder)
        publisher.wait_for("published: ")
        return content

    def follow_four_releases(self, machine):
        machine.follow()
        for number in (1, 2, 3, 4):  # it keeps three
            content = self.release_directory(number)
            wait_until(lambda: "not permitted" in machine.daemon.output() or (machine.to / "current" / "sub").exists()
                       and tree(machine.to / "current") == tree(content), f"release {number}")
            self.assertNotIn("not permitted", machine.daemon.output())
            machine.wait("healthy", number)
        self.assertEqual((machine.to / "current" / "sub").stat().st_mode & 0o222, 0)
        wait_until(lambda: not (machine.to / "1").exists() and not list(machine.to.glob(".gone-*")), "the deletion of the first release")

    def test_directory_releases_arrive_and_are_deleted(self):
        machine = self.restricted_machine()
        machine.to.mkdir()
        machine.to.chmod(0o2775)
        self.follow_four_releases(machine)

    def test_the_same_below_an_ordinary_directory(self):
        self.follow_four_releases(self.restricted_machine())


class WithAUserOfItsOwn(FollowingCase):
    def test_the_daemons_group_can_read_the_hooks_that_root_sets(self):
        machine = Machine(self, "one")
        records = machine.folder / "state" / "channels"
        os.chown(records, 4321, 8765)
        self.addCleanup(os.umask, os.umask(0o077))
        machine.follow("--check", "true")
        hooks = (records / "camera+latest.hooks").stat()
        self.assertEqual((hooks.st_gid, hooks.st_mode & 0o777), (8765, 0o640))


if __name__ == "__main__":
    unittest.main()
