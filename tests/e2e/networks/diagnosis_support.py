"""The base of the tests of local discovery and of the messages about networks."""

import pathlib
import tempfile
import unittest

from shoal_testing import clients, content
from shoal_testing.network import Network
from shoal_testing.processes import Background
from shoal_testing.tools import program


class OnNetwork(unittest.TestCase):
    """Has a directory with 1 MiB of `content`."""

    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(prefix="shoal-networks-")))
        self.content = content.large_file(self.folder / "model.bin", 1 << 20)
        self.torrent = self.folder / "model.torrent"
        self._started = 0

    def build(self, count, layout, **options):
        """Returns the hosts of a new `network`."""
        self.network = self.enterContext(Network(count, layout=layout, **options))
        return self.network.hosts

    def make_torrent(self, *options):
        self.info_hash = bytes.fromhex(clients.make_torrent(self.content, self.torrent, *options))

    def start(self, host, *words):
        self._started += 1
        return self.enterContext(Background([program("shoal"), *words], self.folder / f"{self._started}.log", host))

    def seed(self, host, *options):
        seed = self.start(host, "seed", self.torrent, self.content, "--no-dht", *options)
        seed.wait_for("listening on")
        return seed

    def get(self, host, *options):
        return self.start(host, "get", self.torrent, "-o", self.folder / "target", "--no-dht", "--seed-for", "0", *options)

    def assert_arrives(self, get):
        self.assertEqual(get.wait(), 0, get.output())
        self.assertEqual(content.digest(self.folder / "target" / self.content.name), content.digest(self.content))
