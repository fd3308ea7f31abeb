"""The daemon with the restrictions of the packaged service, and with those of the Helm chart."""

import json
import mmap
import os
import signal
import unittest
import uuid

from channel_support import FollowingCase, Machine
from client_support import random_file, tree
from shoal_testing import service_sandbox
from shoal_testing.processes import wait_until
from shoal_testing.withholding import WithholdingSeed


class RestrictedCase(FollowingCase):
    def restricted_machine(self, kind="unit", *settings):
        self.folder.chmod(0o755)
        machine = Machine(self, "one")
        machine.daemon.stop()
        self.prepare(machine)
        machine.box = service_sandbox.prefix(kind, machine.home, *settings, boot=self.new_boot())
        machine.start()
        return machine

    def prepare(self, machine):
        machine.to.mkdir()

    def new_boot(self):
        return self.write("boot", f"{uuid.uuid4()}\n", 0o644)

    def release_directory(self, number):
        content = self.folder / f"content{number}" / "set"
        random_file(content / "sub" / "a.bin", 100_000, seed=number)
        publisher = self.start_program("shoal", "publish", "camera-latest.channel", content, "--key", "camera.key", "--seed-for", "1h", "--no-dht",
                                       "--no-lsd", "--listen", "127.0.0.1:0", cwd=self.folder)
        publisher.wait_for("published: ")
        return content


class BelowASetgidDirectory(RestrictedCase):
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
        machine.to.chmod(0o2775)
        self.follow_four_releases(machine)

    def test_the_same_below_an_ordinary_directory(self):
        self.follow_four_releases(self.restricted_machine())


class OldReleases(RestrictedCase):
    def advance(self, machine, *numbers):
        for number in numbers:
            self.release_directory(number)
            machine.wait("healthy", number)

    def check_mounted_release(self, machine, pruned):
        machine.follow()
        self.advance(machine, 1)
        volume = self.mount(self.folder / "volume", "--bind", machine.to / "current")
        self.advance(machine, 2, 3, 4, 5)
        wait_until(pruned, "the follower has considered its old releases")
        self.assertIn(1, machine.view()["kept"])
        self.assertEqual(tree(volume), tree(self.folder / "content1" / "set"))

    def test_the_unit_keeps_a_mounted_release(self):
        machine = self.restricted_machine("unit")
        self.check_mounted_release(machine, lambda: not (machine.to / "2").exists())

    def test_the_chart_keeps_a_mounted_release(self):
        machine = self.restricted_machine("chart")
        self.check_mounted_release(machine, lambda: not (machine.to / "2").exists())

    def test_a_daemon_that_sees_no_mounts_keeps_the_release_and_warns(self):
        machine = self.restricted_machine("unit", "ProtectProc=invisible")
        self.check_mounted_release(machine, lambda: "cannot see which releases containers use" in machine.daemon.output())

    def test_deleted_means_that_the_files_are_gone(self):
        machine = self.restricted_machine()
        machine.follow()
        self.advance(machine, 1, 2, 3)
        self.assertEqual(self.shoal("remove", "1", "--delete-content", "--rpc", machine.rpc), "deleted 1 set\n")
        self.assertFalse((machine.to / "1" / "set").exists())
        self.advance(machine, 4)
        for number in "23":
            os.chown(machine.to / number / "set" / "sub", 0, -1)
            machine.daemon.wait_for(f"content is the same as before id={number} ")
        error = self.shoal("remove", "2", "3", "--delete-content", "--rpc", machine.rpc, code=5)
        for number in "23":
            self.assertIn(f"/{number}/set: Permission denied", error)


class PowerCut(RestrictedCase):
    """A write through a mapping on tmpfs stands for the lost data, because it leaves the size and the times as they were."""

    def prepare(self, machine):
        self.small_disk(machine.home / "downloads", "16m")

    def lose_power(self, machine, file):
        machine.daemon.stop()  # so that the state claims all pieces
        machine.start()
        machine.daemon.stop(signal.SIGKILL)
        before = file.stat()
        with file.open("r+b") as opened, mmap.mmap(opened.fileno(), 0) as mapping:
            for offset in range(0, len(mapping), 4096):
                mapping[offset] ^= 1
        self.assertEqual(file.stat().st_ctime_ns, before.st_ctime_ns)
        self.new_boot()
        machine.start()

    def check(self, machine):
        def row():
            return json.loads(self.shoal("list", "--json", "--rpc", machine.rpc))[0]

        torrent, file = self.folder / "today.torrent", machine.home / "downloads" / "today"
        self.run_program("torrentgen", "create", self.content, "--piece-size", "32KiB", "-a", f"{self.url}/announce", "-o", torrent)
        seed = self.enterContext(WithholdingSeed(torrent, self.content, self.folder, pieces=4))
        self.shoal("add", torrent, "--rpc", machine.rpc)
        wait_until(lambda: row()["downloaded"] >= 3 * 32768, "some pieces")
        self.lose_power(machine, next(file.parent.glob(".shoal-*/content/today")))
        seed.release()
        self.shoal("wait", torrent, "--rpc", machine.rpc)
        self.assertTrue(file.read_bytes() == self.content.read_bytes())
        self.lose_power(machine, file)
        self.assertIn("different content", self.shoal("wait", torrent, "--rpc", machine.rpc, code=6))

    def test_the_unit_notices_it(self):
        self.check(self.restricted_machine("unit"))

    def test_the_chart_notices_it(self):
        self.check(self.restricted_machine("chart"))

    def test_an_unknown_boot_counts_as_a_new_one(self):
        self.check(self.restricted_machine("unit", "ProcSubset=pid"))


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
