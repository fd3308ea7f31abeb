"""Every copy of some content on a host is watched, served and repaired, however it arrived."""

import json
import os
import shutil
import subprocess
import unittest

from clip_support import ClipCase
from shoal_testing.processes import wait_until
from shoal_testing.tools import tool
from tree_support import LOCAL, describe


class Copies(ClipCase):
    def setUp(self):
        super().setUp()
        self.start_publisher()
        self.record("a", "b")
        self.host = self.follower("host")
        self.publish_tree(self.clips)
        self.first = self.arrived(self.host, 1)
        self.prod = self.host.folder / "prod"

    def create_prod(self):
        self.shoal("channel", "create", "camera/prod", "--root", "root.key", "--publisher", "camera.pub", "--tracker", self.announce)
        self.shoal("channel", "register", "camera/prod", "--admin-token-file", "token")

    def publish_prod(self, source, *words):
        self.shoal("publish", "camera/prod", source, "--key", "camera.key", "--no-wait", *LOCAL, *words)

    def follow_prod(self, machine):
        self.shoal("follow", "camera/prod", "--to", machine.folder / "prod", "--rpc", machine.rpc)
        self.wait_for_tree(machine.folder / "prod" / "current", describe(self.clips))

    def promote(self):
        self.create_prod()
        self.publish_prod(self.clips)
        self.follow_prod(self.host)

    def states(self):
        return [row["state"] for row in self.torrents(self.host)]

    def test_a_promoted_release_shares_its_files_and_survives_a_restart(self):
        self.promote()
        self.assertEqual({entry.name: entry.inode() for entry in os.scandir(self.prod / "current")}, self.first)
        self.assertEqual(self.torrents(self.host)[1]["downloaded"], 0)
        self.host.daemon.stop()
        self.host.start()
        wait_until(lambda: self.states() == ["seeding"] * 2, "both copies")
        self.assertIn("2 of 2 copies are intact", self.shoal("verify", "all", "--wait", "--rpc", self.host.rpc))

    def test_either_copy_is_repaired_from_the_other_in_its_own_directory(self):
        self.promote()
        self.publisher.stop()
        for current in (self.host.to / "current", self.prod / "current"):
            wait_until(lambda: self.states() == ["seeding"] * 2, "both copies")
            inodes = current.stat().st_ino, (current / "b").stat().st_ino
            (current / "a").unlink()
            self.wait_for_tree(current, describe(self.clips))
            self.assertEqual((current.stat().st_ino, (current / "b").stat().st_ino), inodes)

    def test_the_remaining_copy_is_served(self):
        self.promote()
        self.publisher.stop()
        self.shoal("unfollow", "camera/prod", "--delete-content", "--rpc", self.host.rpc)
        self.arrived(self.follower("new"), 1)

    def test_a_rollback_restores_a_release_that_is_not_seeded(self):
        before = describe(self.clips)
        self.clips = shutil.copytree(self.clips, self.folder / "next" / "clips")
        self.record("c")
        self.publish_tree(self.clips)
        self.arrived(self.host, 2)
        self.shoal("pause", str(self.torrents(self.host)[0]["id"]), "--rpc", self.host.rpc)
        (self.host.to / "1" / "clips" / "a").unlink()
        self.shoal("rollback", "camera/latest", "--key", "camera.key", "--wait")
        self.assertEqual(describe(self.host.to / "current"), before)

    def test_an_edit_that_keeps_the_time_while_the_daemon_is_down_is_repaired(self):
        self.host.daemon.stop()
        clip = self.host.to / "current" / "a"
        before = clip.stat()
        with clip.open("r+b") as file:
            file.write(b"changed")
        os.utime(clip, ns=(before.st_atime_ns, before.st_mtime_ns))
        self.host.start()
        self.wait_for_tree(self.host.to / "current", describe(self.clips))

    def test_a_file_that_the_release_does_not_list_moves_aside(self):
        (self.host.to / "current" / "adapter").write_text("a week of tuning")
        self.wait_for_tree(self.host.to / "current", describe(self.clips))
        self.assertEqual((self.host.to / "1.extra" / "adapter").read_text(), "a week of tuning")
        items = json.loads(self.shoal("disk", "--json", "--rpc", self.host.rpc))
        self.assertIn(str(self.host.to / "1.extra"), [item["path"] for item in items if item["kind"] == "extra"])

    def test_a_file_that_is_moved_into_an_older_release_outlives_it(self):
        """Its mode and its time are those of a file of the release."""
        adapter = self.folder / "adapter"
        adapter.write_text("mine")
        os.utime(adapter, (0, 0))
        adapter.chmod(0o444)
        for number in range(2, 6):
            self.record(f"clip{number}")
            self.publish_tree(self.clips)
            self.arrived(self.host, number)
            if number == 2:
                adapter.rename(self.host.to / "1" / "clips" / "adapter")
        wait_until(lambda: not (self.host.to / "1").exists(), "the first release is deleted")
        self.assertEqual((self.host.to / "1.extra" / "clips" / "adapter").read_text(), "mine")

    def test_a_current_directory_is_repaired_in_place_and_loses_no_file(self):
        host = self.follower("exchange", "--place", "exchange")
        current = host.to / "current"
        self.wait_for_tree(current, describe(self.clips))
        inode = current.stat().st_ino
        (current / "adapter").write_text("mine")
        (current / "b").unlink()
        self.wait_for_tree(current, describe(self.clips))
        self.assertEqual((current.stat().st_ino, (host.to / "1.extra" / "adapter").read_text()), (inode, "mine"))
        self.shoal("unfollow", "camera/latest", "--rpc", host.rpc)
        (current / "notes").write_text("mine too")
        self.shoal("unfollow", "camera/latest", "--delete-content", "--rpc", host.rpc)
        self.assertEqual((host.to / "current.extra" / "notes").read_text(), "mine too")

    def test_deleting_a_release_spares_a_mounted_data_set_and_a_users_file(self):
        self.shoal("unfollow", "camera/latest", "--rpc", self.host.rpc)
        release = self.host.to / "1" / "clips"
        (release / "adapter").write_text("mine")
        data = self.mount(release / "data", "--bind", self.clips)
        self.assertIn("mounted", self.shoal("unfollow", "camera/latest", "--delete-content", "--rpc", self.host.rpc, code=5))
        subprocess.run([tool("umount"), data], check=True)
        self.assertEqual(sorted(os.listdir(self.clips)), ["a", "b"])
        self.shoal("unfollow", "camera/latest", "--delete-content", "--rpc", self.host.rpc)
        self.assertEqual([str(path.relative_to(self.host.to)) for path in self.host.to.rglob("*") if path.is_file()], ["1.extra/clips/adapter"])


if __name__ == "__main__":
    unittest.main()
