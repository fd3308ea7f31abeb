"""An empty directory at the content's path is no obstacle for `get` and `add`, and keeps its permissions."""

import shutil
import stat
import unittest

from daemon_support import wait_until
from shoal_testing.content import digest
from shoal_testing.programs import NO_DISCOVERY
from test_daemon_rpc import RpcTest


class EmptyDestination(RpcTest):
    def prepare(self, content):
        shutil.rmtree(self.downloads, ignore_errors=True)
        place = self.downloads / content.name
        place.mkdir(0o750, parents=True)
        return place

    def assert_delivered(self, content, place):
        self.assertEqual(digest(place), digest(content))
        self.assertEqual([path.name for path in self.downloads.iterdir() if not path.name.startswith(".")], [content.name])
        if content.is_dir():
            self.assertEqual(stat.S_IMODE(place.stat().st_mode), 0o750)

    def test_get_and_add(self):
        for content, torrent in (self.folder_torrent(), self.torrent(1 << 20)):
            self.seed(torrent, content)
            with self.subTest(content.name, by="get"):
                place = self.prepare(content)
                for _ in range(2):
                    self.run_program("shoal", "get", torrent, "-o", self.downloads, "--seed-for", "0", *NO_DISCOVERY)
                    self.assert_delivered(content, place)
            with self.subTest(content.name, by="add"), self.daemon() as daemon:
                place = self.prepare(content)
                self.shoal(daemon, "add", torrent)
                self.shoal(daemon, "wait", content.name)
                self.assert_delivered(content, place)
                self.shoal(daemon, "remove", content.name)

    def test_a_file_that_appears_during_the_download_is_not_replaced(self):
        content, torrent = self.folder_torrent()
        place = self.prepare(content)
        daemon = self.daemon()
        number = self.add(daemon, torrent)
        wait_until(lambda: self.get(daemon, number, "status") == 4, "the download begins")
        (place / "a.bin").write_text("mine")
        self.seed(torrent, content)
        self.assertIn(str(place), wait_until(lambda: self.get(daemon, number, "errorString"), "the refusal"))
        self.assertEqual({path.name: path.read_text() for path in place.iterdir()}, {"a.bin": "mine"})


if __name__ == "__main__":
    unittest.main()
