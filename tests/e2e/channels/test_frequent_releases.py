"""A follower advances, and its readers keep their release, however often releases appear."""

import os
import subprocess
import unittest

from clip_support import CLIP, ClipCase
from shoal_testing.processes import wait_until


class FrequentReleases(ClipCase):
    def setUp(self):
        super().setUp()
        self.start_publisher()
        self.host = self.follower("host")

    def test_the_data_of_an_unfinished_release_is_not_downloaded_again(self):
        self.record("a")
        self.shoal("limit", "--up", "300kB/s")
        self.publish_tree(self.clips)
        wait_until(lambda: any(row["downloaded"] > CLIP / 3 for row in self.torrents(self.host)), "a third of the clip")
        self.shoal("pause", "all", "--rpc", self.host.rpc)
        self.shoal("limit", "--up", "unlimited")
        self.record("b", size=1000)
        self.publish_tree(self.clips)
        self.arrived(self.host, 2)
        self.assertLess(self.downloaded(self.host), 0.85 * CLIP)

    def add_clip(self, release):
        self.record(str(release), size=1000)
        self.publish_tree(self.clips)
        self.arrived(self.host, release)

    def test_a_working_directory_and_an_open_file_keep_their_releases(self):
        self.add_clip(1)
        with subprocess.Popen(["cat"], stdin=subprocess.PIPE, cwd=self.host.to / "current") as reader:
            self.add_clip(2)
            with (self.host.to / "current" / "2").open("rb"):
                for release in range(3, 7):
                    self.add_clip(release)
                wait_until(lambda: 3 not in self.host.view()["kept"], "the unused release is deleted")
                self.assertEqual(self.host.view()["kept"], [1, 2, 4, 5, 6])
                self.assertEqual(os.listdir(f"/proc/{reader.pid}/cwd"), ["1"])
        self.assertNotIn("head refused", self.host.daemon.output())


if __name__ == "__main__":
    unittest.main()
