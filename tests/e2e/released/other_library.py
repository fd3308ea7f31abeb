"""Programs with libtorrent 2.0 and 2.1 exchange content, and open each other's state. SHOAL_OTHER_BIN has those with the other library."""

import base64
import itertools
import os
import pathlib
import tempfile
import unittest

from shoal_testing.processes import Background, run, wait_until
from shoal_testing.programs import Daemon, Tracker
from shoal_testing.tools import program
from shoal_testing.withholding import WithholdingSeed

MIB = 1 << 20
FORMATS = ("v1", "v2", "hybrid")
LOCAL = ("--listen", "127.0.0.1:0", "--no-dht", "--no-lsd")


class OtherLibrary(unittest.TestCase):
    def setUp(self):
        self.root = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.builds = (pathlib.Path(program("shoal")).parent, pathlib.Path(os.environ["SHOAL_OTHER_BIN"]))
        banners = "".join(self.call(build / "shoal", "--version") for build in self.builds)
        for library in ("libtorrent 2.0", "libtorrent 2.1"):
            self.assertIn(library, banners)
        self.tracker = self.enterContext(Tracker())

    def call(self, *words):
        done = run(words)
        self.assertEqual(done.returncode, 0, done.stderr)
        return done.stdout

    def new_torrent(self, kind, size=8 * MIB):
        directory = pathlib.Path(tempfile.mkdtemp(dir=self.root))
        source, manifest = directory / "model", directory / "model.torrent"
        source.write_bytes(os.urandom(size))
        self.call(program("torrentgen"), "create", source, "--format", kind, "--piece-size", "1MiB", "-a", self.tracker.announce_url, "-o", manifest)
        return directory, source, manifest

    def test_each_downloads_from_the_other(self):
        self.call(program("shoal"), "init", "--tls", "--tracker", self.tracker.announce_url, "-o", self.root / "fleet")
        cases = [*((kind, ()) for kind in FORMATS), ("v1", ("--network-threads", "2")), ("v1", ("--fleet", self.root / "fleet/fleet.toml"))]
        for (sender, receiver), (kind, options) in itertools.product(itertools.permutations(self.builds), cases):
            directory, source, manifest = self.new_torrent(kind, 64 * MIB)
            with self.subTest(sender=sender, kind=kind, options=options), \
                    Background([sender / "shoal", "seed", manifest, source, *LOCAL, *options], directory / "log") as seed:
                peer = seed.wait_for(r"listening on ([\d.:]+)").group(1)
                self.call(receiver / "shoal", "get", manifest, "-o", directory / "out", "--peer", peer, "--seed-for", "0", *LOCAL, *options)
                self.call("cmp", source, directory / "out/model")

    def test_each_continues_the_download_of_the_other(self):
        def wait_for_bytes(daemon, count):
            wait_until(lambda: daemon.rpc("torrent-get", fields=["haveValid"])["torrents"][0]["haveValid"] == count, f"{count} verified bytes")

        for (first, second), kind in itertools.product(itertools.permutations(self.builds), FORMATS):
            directory, source, manifest = self.new_torrent(kind)
            with self.subTest(first=first, kind=kind), Daemon(directory / "state", directory / "out", programs=first) as daemon:
                with WithholdingSeed(manifest, source, directory, pieces=3):
                    daemon.rpc("torrent-add", metainfo=base64.b64encode(manifest.read_bytes()).decode())
                    wait_for_bytes(daemon, 3 * MIB)
                daemon.programs = second
                daemon.restart()
                wait_for_bytes(daemon, 3 * MIB)
                with Background([first / "shoal", "seed", manifest, source, *LOCAL], directory / "log"):
                    wait_until((directory / "out/model").exists, "the delivery")
                self.call("cmp", source, directory / "out/model")
                daemon.programs = first
                daemon.restart()
                wait_for_bytes(daemon, 8 * MIB)


if __name__ == "__main__":
    unittest.main()
