"""Machines that follow a channel: their daemons fetch, check and switch by themselves, and go back where that fails."""

import json
import os
import pathlib
import shutil
import signal
import unittest

from channel_support import QUICK, REFUSED, FollowingCase, Machine
from client_support import random_file
from shoal_testing.processes import run, wait_until
from shoal_testing.tools import program, tool
from shoal_testing.withholding import WithholdingSeed


class OtherClients(FollowingCase):
    def test_a_standard_client_downloads_a_release_by_its_torrent(self):
        content = self.release(1)
        status, torrent = self.call("GET", "?part=manifest")
        self.assertEqual(status, 200)
        (self.folder / "release.torrent").write_bytes(torrent)
        done = run([tool("aria2c"), "--seed-time=0", "--enable-dht=false", "--bt-enable-lpd=false", "--dir", self.folder / "aria2", self.folder / "release.torrent"])
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        self.assertEqual((self.folder / "aria2" / "today").read_bytes(), content)


class Following(FollowingCase):
    def test_machines_keep_up_with_what_is_published(self):
        machines = [Machine(self, "one"), Machine(self, "two")]
        for machine in machines:
            self.assertIn("following camera/latest in", machine.follow())
        for number in (1, 2):
            content = self.release(number)
            for machine in machines:
                machine.wait("healthy", number)
                self.assertEqual(machine.current(), {"today": content})
        self.assertEqual(os.readlink(machines[0].to / "current"), "2")
        self.assertIn("camera/latest        2       2  healthy", self.shoal("follow", "--rpc", machines[0].rpc))

    def test_programs_check_a_release_and_are_told_of_it(self):
        check = self.script("check", 'test "$SHOAL_HOOK_RELEASE" != 2 || { echo too dark; exit 1; }')
        told = self.script("told", f'echo "$SHOAL_HOOK_RELEASE" >>{self.folder}/releases')
        machine = Machine(self, "one")
        machine.follow("--check", check, "--on-switch", told)
        first = self.release(1)
        machine.wait("healthy", 1)
        self.release(2)
        self.assertIn("exited with code 1: too dark", machine.wait("failed", 2)["why"])
        self.assertEqual(machine.current(), {"today": first})
        third = self.release(3)
        machine.wait("healthy", 3)
        self.assertEqual(machine.current(), {"today": third})
        self.assertEqual((self.folder / "releases").read_text(), "1\n3\n")

    def test_only_who_has_the_daemons_rights_has_it_run_programs(self):
        machine = Machine(self, "one", "--rpc-group", "nogroup")
        self.folder.chmod(0o755)
        other = ["setpriv", "--reuid=nobody", "--regid=nogroup", "--clear-groups"]
        done = run([*other, program("shoal"), "follow", self.folder / "camera-latest.channel", "--to", machine.to, "--rpc", machine.rpc,
                    "--check", "/bin/true"])
        self.assertNotEqual(done.returncode, 0)
        self.assertIn("as its user or as root", done.stderr)
        self.assertIn("no channels", self.shoal("follow", "--rpc", machine.rpc))

    def test_leaving_a_channel_keeps_its_releases(self):
        machine = Machine(self, "one")
        machine.follow()
        content = self.release(1)
        machine.wait("healthy", 1)
        self.shoal("unfollow", "camera/latest", "--rpc", machine.rpc)
        self.assertIn("no channels", self.shoal("follow", "--rpc", machine.rpc))
        self.assertEqual(json.loads(self.shoal("list", "--rpc", machine.rpc, "--json")), [])
        self.assertEqual(machine.current(), {"today": content})
        self.assertIn("is not followed here", self.shoal("unfollow", "camera/latest", "--rpc", machine.rpc, code=1))

    def test_two_channels_do_not_share_a_folder_however_it_is_written(self):
        machine = Machine(self, "one")
        self.shoal("follow", "camera/latest", "--to", f"{machine.to}/", "--rpc", machine.rpc)
        self.shoal("channel", "create", "other", "--root", "root.key", "--publisher", "camera.pub", "--tracker", f"{self.url}/announce")
        for folder in (f"{machine.to}/", machine.to, f"{machine.to}/../to//"):
            self.assertIn("is the directory of 'camera/latest'", self.shoal("follow", "other", "--to", folder, "--rpc", machine.rpc, code=1))
        machine.follow()

    def test_a_machine_that_was_off_catches_up(self):
        machine = Machine(self, "one")
        machine.follow()
        self.release(1)
        machine.wait("healthy", 1)
        machine.daemon.stop(signal.SIGKILL)
        content = self.release(2)
        machine.start()
        machine.wait("healthy", 2)
        self.assertEqual(machine.current(), {"today": content})

    def test_a_reader_keeps_the_folder_that_it_has_opened(self):
        machine = Machine(self, "one")
        machine.follow()
        first = self.release(1)
        machine.wait("healthy", 1)
        folder = os.open(machine.to / "current", os.O_RDONLY)
        self.addCleanup(os.close, folder)
        self.release(2)
        machine.wait("healthy", 2)
        with open(os.open("today", os.O_RDONLY, dir_fd=folder), "rb") as file:
            self.assertEqual(file.read(), first)

    def test_a_program_that_follows_no_links_finds_a_folder(self):
        machine = Machine(self, "one")
        machine.follow("--place", "exchange")
        first = self.release(1)
        machine.wait("healthy", 1)
        folder = os.open(machine.to / "current", os.O_RDONLY | os.O_NOFOLLOW | os.O_DIRECTORY)
        self.addCleanup(os.close, folder)
        second = self.release(2)
        machine.wait("healthy", 2)
        self.assertFalse((machine.to / "current").is_symlink())
        self.assertEqual(machine.current(), {"today": second})
        with open(os.open("today", os.O_RDONLY, dir_fd=folder), "rb") as file:
            self.assertEqual(file.read(), first, "who has the old folder open keeps it")
        self.shoal("rollback", "camera/latest", "--key", "camera.key")
        wait_until(lambda: machine.current() == {"today": first}, "the release before")
        self.shoal("unfollow", "camera/latest", "--rpc", machine.rpc)
        machine.follow()
        machine.wait("healthy", 1)
        self.assertTrue((machine.to / "current").is_symlink())

    def test_a_check_that_hangs_has_failed(self):
        machine = Machine(self, "one")
        machine.follow()
        first = self.release(1)
        machine.wait("healthy", 1)
        machine.follow("--check", "sleep 1000", "--hook-timeout", "1s")
        self.release(2)
        self.assertIn("sleep took too long", machine.wait("failed", 2)["why"])
        self.assertEqual(machine.current(), {"today": first})
        threads = pathlib.Path(f"/proc/{machine.daemon.process.pid}/task")
        wait_until(lambda: not any(children.read_text() for children in threads.glob("*/children")), "the check was ended")

    def test_a_check_whose_program_is_missing_has_failed(self):
        check = self.script("check", "true")
        machine = Machine(self, "one")
        machine.follow("--check", check)
        first = self.release(1)
        machine.wait("healthy", 1)
        os.remove(check)
        self.release(2)
        self.assertIn(f"{check}: No such file", machine.wait("failed", 2)["why"])
        self.assertEqual(machine.current(), {"today": first})

    def test_a_new_release_ends_the_download_of_the_last(self):
        random_file(self.content, 6_000_000)  # more than one piece
        self.publish()
        torrent = self.folder / "release.torrent"
        torrent.write_bytes(self.call("GET", "?part=manifest")[1])
        self.enterContext(WithholdingSeed(torrent, self.content, self.folder, pieces=1))
        self.assert_the_first_release_is_abandoned()

    def test_a_new_release_ends_a_download_that_advances_too_slowly(self):
        self.release(1, "--limit-up", "20kB/s", size=10_000_000)  # a download that needs less than 30 s would be finished
        self.assert_the_first_release_is_abandoned()

    def assert_the_first_release_is_abandoned(self):
        machine = Machine(self, "one")
        machine.follow()
        wait_until(lambda: machine.wait("fetching", 1)["progress"] > 0, "the first data")
        content = self.release(2)
        self.assertEqual(machine.wait("healthy", 2)["kept"], [2])
        self.assertEqual(machine.current(), {"today": content})

    def test_content_that_somebody_has_changed_is_fetched_again(self):
        machine = Machine(self, "one")
        machine.follow()
        content = self.release(1)
        machine.wait("healthy", 1)
        file = machine.to / "current" / "today"
        file.chmod(0o644)
        file.write_bytes(b"something else")
        wait_until(lambda: machine.current() == {"today": content}, "the release is as it was published")

    def follower_with_a_disk_of(self, size):
        machine = Machine(self, "one")
        self.small_disk(machine.to, size)
        machine.follow()
        return machine

    def test_room_that_is_only_promised_to_another_torrent_holds_up_no_release(self):
        machine = self.follower_with_a_disk_of("8m")
        (self.folder / "unshared").write_bytes(bytes((8 << 20) - (200 << 10)))
        self.run_program("torrentgen", "create", self.folder / "unshared", "-o", self.folder / "unshared.torrent")
        self.shoal("add", self.folder / "unshared.torrent", "--dir", machine.to / "other", "--rpc", machine.rpc)
        for number in (1, 2):
            self.release(number)
            machine.wait("healthy", number)
        self.assertIn(1, machine.view()["kept"])

    def test_where_the_disk_is_full_older_releases_go(self):
        machine = self.follower_with_a_disk_of("1100k")
        for number in range(1, 5):  # three of them have room
            content = self.release(number)
            machine.wait("healthy", number)
        self.assertEqual(machine.current(), {"today": content})
        self.assertIn(3, machine.view()["kept"])

    def test_a_stolen_key_is_of_no_use_after_the_next_root(self):
        self.create("--after", "camera-latest.channel", "--publisher", "other.pub")
        self.register()
        machine = Machine(self, "one")
        machine.follow()
        self.release(1)
        machine.wait("healthy", 1)
        thiefs = self.release(2, key="other")
        machine.wait("healthy", 2)
        self.assertEqual(machine.current(), {"today": thiefs})
        self.shoal("channel", "export", "camera/latest", "-o", "stolen")
        shutil.copy(self.folder / "camera-latest.channel", self.folder / "thiefs.channel")
        self.create("--after", "camera-latest.channel")
        self.register()
        content = self.release(3)
        wait_until(lambda: machine.current() == {"today": content}, "the good release")
        random_file(self.content, 300_000, seed=4)
        self.assertIn("may not publish", self.shoal("publish", "thiefs.channel", self.content, "--key", "other.key", *QUICK, code=REFUSED))
        self.shoal("channel", "import", "stolen", "--rpc", machine.rpc, code=REFUSED)
        self.assertEqual(machine.current(), {"today": content})


if __name__ == "__main__":
    unittest.main()
