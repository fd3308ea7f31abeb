"""Of a new version only what the old one does not have is fetched, wherever in it that is."""

import json
import random
import subprocess
import unittest

from channel_support import ChannelCase, Machine
from client_support import MIB, ClientTest, digest, random_file, tree
from shoal_testing.bittorrent import bencode
from shoal_testing.processes import PATIENCE, run
from shoal_testing.tools import program, tool

SIZE = 24 * MIB


def chunk_index(torrent):
    return subprocess.run([program("torrentgen"), "show", torrent, "--chunk-index"], capture_output=True, check=True, timeout=PATIENCE).stdout


class ReuseTest(ClientTest):
    def setUp(self):
        super().setUp()
        self.old = random_file(self.folder / "old" / "model.bin", SIZE)
        self.new = self.folder / "new" / "model.bin"
        self.new.parent.mkdir()

    def update(self, torrent, old=None, new=None):
        """Downloads what `torrent` describes where `old` is; the bytes that came from a peer."""
        new = new or self.new
        _, address = self.seed(torrent, new)
        target = self.folder / "target"
        self.result = self.get(torrent, target, "--reuse", old or self.old, "--peer", address, "--seed-for", "0")
        done = self.assert_got(self.result)
        compare = tree if new.is_dir() else digest
        self.assertEqual(compare(target / new.name), compare(new))
        return done["downloaded"]


class Reuse(ReuseTest):
    def test_a_byte_in_front_moves_all_and_costs_a_chunk(self):
        self.new.write_bytes(b"!" + self.old.read_bytes())
        self.assertLess(self.update(self.make_torrent(self.new, "--chunk-index")), 300_000)

    def test_what_was_overwritten_comes_by_blocks_and_not_by_pieces(self):
        content = bytearray(self.old.read_bytes())
        content[8 * MIB:9 * MIB] = random.Random(2).randbytes(MIB)
        self.new.write_bytes(content)
        fetched = self.update(self.make_torrent(self.new, "--chunk-index"))
        self.assertGreaterEqual(fetched, MIB)
        self.assertLess(fetched, MIB + 600_000)

    def test_files_that_were_renamed_cost_nothing(self):
        for number in range(20):
            random_file(self.folder / "a" / "day" / f"{number}.jpg", 150_000, seed=number)
            random_file(self.folder / "b" / "day" / "more" / f"{100 - number}.jpg", 150_000, seed=number)
        torrent = self.make_torrent(self.folder / "b" / "day", "--chunk-index", "--format", "hybrid")
        self.assertEqual(self.update(torrent, self.folder / "a" / "day", self.folder / "b" / "day"), 0)

    def test_a_wrong_index_costs_time_and_nothing_else(self):
        """It says of a part of each piece that the old version has it, and that is not so."""
        old = self.old.read_bytes()
        content, other = bytearray(old), bytearray(old)
        for piece in range(0, SIZE, MIB):
            content[piece + 1000] ^= 1
            other[piece + MIB // 2] ^= 1
        self.new.write_bytes(content)
        lie = self.folder / "other" / "model.bin"
        lie.parent.mkdir()
        lie.write_bytes(other)
        options = ("--chunk-index", "--piece-size", "1MiB")
        index = chunk_index(self.make_torrent(lie, *options, name="other.torrent"))
        torrent = self.make_torrent(self.new, *options)
        torrent.write_bytes(torrent.read_bytes().replace(bencode(chunk_index(torrent)), bencode(index)))
        self.assertLess(self.update(torrent), 2 * SIZE)
        self.assertIn("chunk index is wrong", self.result[2] + str(self.result[1]))


class Casync(ReuseTest):
    def test_it_cuts_a_file_as_we_do_and_writes_the_same_index(self):
        torrent = self.make_torrent(self.old, "--chunk-index")
        theirs = self.folder / "model.caibx"
        made = run([tool("casync"), "make", f"--store={self.folder}/store", theirs, self.old])
        self.assertEqual(made.returncode, 0, made.stderr)
        self.assertEqual(chunk_index(torrent), theirs.read_bytes())


class Releases(ChannelCase):
    def publish_and_serve(self, number, content):
        path = self.folder / f"content{number}" / "model.bin"
        path.parent.mkdir()
        path.write_bytes(content)
        publisher = self.start_program("shoal", "publish", "camera-latest.channel", path, "--key", "camera.key", "--no-daemon", "--no-dht",
                                       "--no-lsd", "--listen", "127.0.0.1:0", cwd=self.folder)
        publisher.wait_for("published: ")

    def test_who_follows_a_channel_fetches_what_is_new_in_a_release(self):
        self.channel()
        machine = Machine(self, "one")
        machine.follow()
        content = random.Random(3).randbytes(SIZE)
        for number in (1, 2):
            self.publish_and_serve(number, content)
            machine.wait("healthy", number)
            self.assertEqual(machine.current(), {"model.bin": content})
            content = b"new" + content
        torrents = json.loads(self.shoal("list", "--rpc", machine.rpc, "--json"))
        fetched = [torrent["downloaded"] for torrent in sorted(torrents, key=lambda torrent: torrent["id"])]
        self.assertGreaterEqual(fetched[0], SIZE)
        self.assertLess(fetched[1], 300_000)


if __name__ == "__main__":
    unittest.main()
