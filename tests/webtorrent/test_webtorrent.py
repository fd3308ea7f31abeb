"""WebTorrent 3 and shoal exchange a directory in both directions, through the UDP port of shoal-tracker. Run it with run.sh."""

import os
import unittest

from client_support import MIB, ClientTest, random_file, tree
from shoal_testing.processes import PATIENCE, Background, run, wait_until
from shoal_testing.programs import Tracker
from shoal_testing.tools import program

# It uses only the trackers of the manifest or link. WebTorrent adds its public ones only to torrents that it creates.
PEER = """
import WebTorrent from 'webtorrent'
const [torrent, path] = process.argv.slice(1)
const client = new WebTorrent({ dht: false, lsd: false, natUpnp: false, natPmp: false })
client.on('error', error => { console.error(error.message); process.exit(1) })
client.add(torrent, { path }).on('done', () => console.log('content complete'))
"""


class WebTorrent(ClientTest):
    def setUp(self):
        super().setUp()
        self.content = self.folder / "source" / "dataset"
        random_file(self.content / "large.bin", 11 * MIB + 1)
        random_file(self.content / "nested" / "small.bin", 1000, seed=2)
        self.target = self.folder / "target"
        self.tracker = self.enterContext(Tracker())
        self.torrent = self.make_torrent(self.content, "-a", f"udp://127.0.0.1:{self.tracker.port}/announce")
        self.link = run([program("torrentgen"), "magnet", self.torrent]).stdout.strip()

    def webtorrent(self, source, folder):
        """Returns when WebTorrent has the whole content. It goes on seeding."""
        command = ["node", "--input-type=module", "-e", PEER, source, folder]
        peer = self.enterContext(Background(command, self.folder / "webtorrent.log", cwd=os.environ["SHOAL_WEBTORRENT"]))
        peer.wait_for("content complete")

    def wait_for_a_peer(self):
        def peers():
            return sum(torrent["seeds"] + torrent["leechers"] for torrent in self.tracker.request("/api/v1/torrents").json()["torrents"])
        wait_until(peers, "the seed's announce")

    def send(self, source):
        self.seed(self.torrent, self.content)
        self.wait_for_a_peer()
        self.webtorrent(source, self.target)
        self.assertEqual(tree(self.target / "dataset"), tree(self.content))

    def receive(self, source):
        self.webtorrent(self.torrent, self.content.parent)
        self.wait_for_a_peer()
        self.assert_got(self.get(source, self.target, "--seed-for", "0", "--timeout", f"{PATIENCE}s"))
        self.assertEqual(tree(self.target / "dataset"), tree(self.content))

    def test_it_downloads_by_manifest(self):
        self.send(self.torrent)

    def test_it_downloads_by_magnet_link(self):
        self.send(self.link)

    def test_it_seeds_to_a_host_with_the_manifest(self):
        self.receive(self.torrent)

    def test_it_seeds_to_a_host_with_a_magnet_link(self):
        self.receive(self.link)


if __name__ == "__main__":
    unittest.main()
