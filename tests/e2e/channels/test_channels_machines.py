"""What can happen to a machine that follows a channel: its disk, its files, its time away, its twin."""

import fcntl
import os
import pathlib
import shutil
import signal
import subprocess
import unittest

from channel_support import FollowingCase, Machine
from client_support import random_file
from shoal_testing.processes import wait_until
from shoal_testing.tools import program
from shoal_testing.withholding import WithholdingSeed

MISMATCH = 6


class Disks(FollowingCase):
    def test_room_for_two_releases_is_enough(self):
        machine = Machine(self, "one")
        self.small_disk(machine.to, "700k")
        machine.follow()
        for number in (1, 2, 3):
            content = self.release(number)
            machine.wait("healthy", number)
        self.assertEqual((machine.current(), machine.view()["kept"]), ({"today": content}, [2, 3]))

    def test_where_no_room_can_be_made_it_fails_and_the_current_release_stays_until_there_is_some(self):
        machine = Machine(self, "one")
        self.small_disk(machine.to, "700k")
        machine.follow()
        for number in (1, 2):
            second = self.release(number)
            machine.wait("healthy", number)
            if number == 1:
                reader = os.open(machine.to / "current", os.O_RDONLY)
                self.addCleanup(os.close, reader)
                fcntl.flock(reader, fcntl.LOCK_SH)
        free = shutil.disk_usage(machine.to).free
        third = self.release(3)
        self.assertIn("No space left", machine.wait("failed", 3)["why"])
        self.assertEqual((machine.current(), machine.view()["kept"]), ({"today": second}, [1, 2]))
        self.assertGreater(shutil.disk_usage(machine.to).free, free / 2)
        subprocess.run(["mount", "-o", "remount,size=2m", machine.to], check=True)
        machine.wait("healthy", 3)
        self.assertEqual(machine.current(), {"today": third})

    def test_a_download_that_meets_a_full_disk_gives_its_space_back(self):
        machine = Machine(self, "one")
        self.small_disk(machine.to, "30m")
        content = random_file(self.content, 20_000_000).read_bytes()
        self.publish()
        self.latest("-o", "release.torrent")
        seed = self.enterContext(WithholdingSeed(self.folder / "release.torrent", self.content, self.folder, pieces=40))
        machine.follow()
        wait_until(lambda: shutil.disk_usage(machine.to).used > 2_000_000, "a part of the release")
        others = machine.to / "others"
        others.write_bytes(bytes(shutil.disk_usage(machine.to).free - 8_000_000))
        seed.release()
        self.assertIn("No space left", machine.wait("failed", 1)["why"])
        wait_until(lambda: shutil.disk_usage(machine.to).free > 9_000_000, "the free space")
        others.unlink()
        machine.wait("healthy", 1)
        self.assertEqual(machine.current(), {"today": content})

    def test_a_quota_is_a_full_disk(self):
        machine = Machine(self, "one")
        machine.daemon.stop()
        quota = machine.folder / "quota"
        machine.start({"LD_PRELOAD": program("libcrash_point.so"), "CRASH_UNDER": str(machine.to), "CRASH_FAIL": str(quota)})
        machine.follow()
        first = self.release(1)
        machine.wait("healthy", 1)
        quota.touch()
        second = self.release(2)
        wait_until(lambda: "quota" in machine.view()["why"], "the quota is used up")
        self.assertEqual(machine.current(), {"today": first})
        quota.unlink()
        machine.wait("healthy", 2)
        self.assertEqual(machine.current(), {"today": second})

    def test_what_cannot_be_noted_is_not_done(self):
        machine = Machine(self, "one")
        machine.daemon.stop()
        shutil.rmtree(machine.folder / "state")
        self.small_disk(machine.folder / "state", "2m")
        machine.start()
        machine.follow()
        first = self.release(1)
        machine.wait("healthy", 1)
        rest = machine.folder / "state" / "rest"
        subprocess.run(["dd", "if=/dev/zero", f"of={rest}", "bs=4k"], stderr=subprocess.DEVNULL, check=False)
        second = self.release(2)
        wait_until(lambda: "No space left" in machine.view()["why"], "the disk is full")
        self.assertEqual(machine.current(), {"today": first})
        rest.unlink()
        machine.wait("healthy", 2)
        self.assertEqual(machine.current(), {"today": second})


class TrackersDisk(FollowingCase):
    def test_where_the_trackers_is_full_the_release_comes_and_the_publisher_is_told(self):
        machine = Machine(self, "one")
        machine.follow()
        self.release(1)
        machine.wait("healthy", 1)
        self.tracker.stop()
        disk = self.small_disk("small", "1m")
        shutil.move(self.folder / "db", disk)
        self.tracker.options[self.tracker.options.index("--db") + 1] = str(disk / "db")
        self.tracker.start()
        subprocess.run(["dd", "if=/dev/zero", f"of={disk}/rest", "bs=4k"], stderr=subprocess.DEVNULL, check=False)
        random_file(self.content, 300_000, seed=2)
        self.assertIn("the database cannot be written", self.publish(code=1))
        wait_until(lambda: machine.view()["newest"] == 2, "the machine hears of it")
        (disk / "rest").unlink()
        wait_until(lambda: self.tracker.get("/healthz")[2] == b"ok\n", "it is written after all")
        self.tracker.restart(signal.SIGKILL)
        self.assertEqual(self.latest()["release"], 2)


class Edits(FollowingCase):
    def setUp(self):
        super().setUp()
        self.machine = Machine(self, "one")

    def edit(self, file):
        file.chmod(0o644)
        file.write_bytes(b"something else")

    def test_a_rollback_leads_to_the_release_as_it_was_published(self):
        told = self.script("told", f'cat "$SHOAL_HOOK_PATH/today" >{self.folder}/used')
        self.machine.follow("--on-switch", told)
        first = self.release(1)
        self.machine.wait("healthy", 1)
        self.release(2)
        self.machine.wait("healthy", 2)
        self.edit(self.machine.to / "1" / "today")
        wait_until(lambda: "content changed" in self.shoal("list", "--rpc", self.machine.rpc, "--json"), "the daemon notices it")
        self.shoal("rollback", "camera/latest", "--key", "camera.key")
        wait_until(lambda: pathlib.Path(os.readlink(self.machine.to / "current")).name == "1", "the switch")
        self.assertEqual(self.machine.current(), {"today": first})
        self.machine.wait("healthy", 1)
        self.assertEqual((self.folder / "used").read_bytes(), first)

    def test_what_was_changed_while_the_daemon_was_off_is_fetched_again(self):
        content = self.release(1)
        for place in ("link", "exchange"):
            with self.subTest(place=place):
                self.machine.follow("--place", place)
                self.machine.wait("healthy", 1)
                self.machine.daemon.stop()
                self.edit(self.machine.to / "current" / "today")
                self.machine.start()
                wait_until(lambda: self.machine.current() == {"today": content}, "the release is as it was published")
                self.machine.wait("healthy", 1)


class Others(FollowingCase):
    def test_a_clone_is_a_machine_of_its_own_once_it_has_a_name(self):
        machine = Machine(self, "one")
        machine.follow()
        self.release(1)
        machine.wait("healthy", 1)
        machine.daemon.stop()
        clone = machine.clone("two")
        machine.start()
        content = self.release(2)
        for one in (machine, clone):
            one.wait("healthy", 2)
            self.assertEqual(one.current(), {"today": content})
        wait_until(lambda: "2 of 2 hosts healthy" in self.shoal("channel", "status", "camera/latest"), "the tracker tells them apart")

    def test_a_release_that_some_no_longer_keep_comes_from_the_others(self):
        self.create("--after", "camera-latest.channel", "--keep", "2")
        self.register()
        old, new = Machine(self, "old"), Machine(self, "new")
        old.follow()
        self.release(1)
        old.wait("healthy", 1)
        second = self.release(2)
        old.wait("healthy", 2)
        self.release(3)
        new.follow()
        for machine in (old, new):
            machine.wait("healthy", 3)
        wait_until(lambda: (old.view()["kept"], new.view()["kept"]) == ([2, 3], [3]), "the first release goes")
        for publisher in self.running:
            publisher.stop()
        self.shoal("rollback", "camera/latest", "--key", "camera.key")
        for machine in (old, new):
            machine.wait("healthy", 2)
            self.assertEqual(machine.current(), {"today": second})

    def test_a_release_comes_while_most_still_fetch_the_last(self):
        done = [Machine(self, f"done{number}", "--limit-up", "1kB/s") for number in range(2)]
        for machine in done:
            machine.follow()
        self.release(1)
        for machine in done:
            machine.wait("healthy", 1)
        self.running[0].stop()
        late = [Machine(self, f"late{number}") for number in range(3)]
        for machine in late:
            machine.follow()
        for machine in late:
            machine.wait("fetching", 1)
        content = self.release(2)
        for machine in done + late:
            self.assertEqual(machine.wait("healthy", 2)["kept"], [1, 2] if machine in done else [2])
            self.assertEqual(machine.current(), {"today": content})

    def test_a_source_that_is_changed_after_it_was_published_harms_nobody(self):
        machine = Machine(self, "one")
        machine.follow()
        first = self.release(1)
        machine.wait("healthy", 1)
        self.release(2, "--limit-up", "1kB/s")
        machine.wait("fetching", 2)
        (self.folder / "content2" / "today").write_bytes(b"something else")
        self.assertEqual(self.running[1].wait(), MISMATCH)
        self.assertIn("changed while it was being seeded", self.running[1].output())
        self.assertEqual(machine.current(), {"today": first})
        third = self.release(3)
        machine.wait("healthy", 3)
        self.assertEqual(machine.current(), {"today": third})


if __name__ == "__main__":
    unittest.main()
