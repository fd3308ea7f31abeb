"""Many small files with a manifest each, for the tests of many torrents at once."""

import os

from daemon_support import DaemonTest, wait_until
from shoal_testing.processes import run
from shoal_testing.tools import program

COUNT = 40


class BlobsTest(DaemonTest):
    def setUp(self):
        super().setUp()
        self.blobs = self.folder / "blobs"
        self.blobs.mkdir()
        for number in range(COUNT):
            (self.blobs / f"blob-{number:02}").write_bytes(os.urandom(20_000))
        self.manifests = self.folder / "manifests"
        self.run_program("torrentgen", "create", "--each", self.blobs, "-o", self.manifests, "-a", self.tracker.announce_url)

    def origin(self, **more):
        """A daemon that has them all."""
        self.downloads = self.blobs
        daemon = self.daemon(**more)
        self.shoal(daemon, "add", self.manifests)
        wait_until(lambda: [row["state"] for row in self.rows(daemon)] == ["seeding"] * COUNT, "all of them seeding")
        return daemon

    def assert_copied(self, folder, count=COUNT):
        copies = {path.name: path.read_bytes() for path in folder.iterdir()}
        self.assertEqual(len(copies), count)
        for name, content in copies.items():
            self.assertEqual(content, (self.blobs / name).read_bytes(), name)

    def get(self, *args, target, **options):
        """The ended command, on whatever finds the tracker alone."""
        return run([program("shoal"), "get", *args, "-o", target, "--seed-for", "0", "--listen", "127.0.0.1:0", "--no-dht", "--no-lsd"],
                   **options)

    def twin(self, name):
        """The manifest of another blob that has this one's name."""
        (self.folder / "twins").mkdir()
        (self.folder / "twins" / name).write_bytes(b"another")
        self.run_program("torrentgen", "create", self.folder / "twins" / name, "-o", self.manifests / "twin.torrent")

    def other_daemon(self, downloads, *options, **more):
        """One beside the origin."""
        self.state, self.downloads = self.folder / "other-state", downloads
        return self.daemon(*options, **more)

    def wait_for_all_blobs(self, daemon):
        wait_until(lambda: [row["state"] for row in self.rows(daemon) if row["name"].startswith("blob-")] == ["seeding"] * COUNT,
                   "all blobs here too")
