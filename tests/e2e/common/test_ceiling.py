"""Every route carries a large manifest, and refuses content above the ceiling from its listing.

Empty files with long paths give the manifest of a far larger tree. tests/large/run.py uses the real sizes."""

import os
import socket
import struct
import unittest

from channel_support import QUICK, TOKEN, ChannelCase, Machine
from shoal_testing.bittorrent import bdecode, bencode, peer_id
from shoal_testing.processes import PATIENCE, free_port, wait_until
from shoal_testing.web import bearer

MIB = 1 << 20
LOCAL = ("--no-dht", "--no-lsd", "--listen", "127.0.0.1:0")
DEEP = os.path.join(*["d" * 230] * 15)
BYTES_PER_FILE = 3540


class Ceiling(ChannelCase):
    def setUp(self):
        super().setUp()
        self.channel()
        self.disk = self.small_disk("disk", "200M")
        self.content = self.disk / "set"

    def make_tree(self, manifest_bytes):
        self.write(self.content / "index", "data")
        (self.content / DEEP).mkdir(parents=True)
        directory = os.open(self.content / DEEP, os.O_RDONLY)
        self.addCleanup(os.close, directory)
        self.files = manifest_bytes // BYTES_PER_FILE
        for number in range(self.files):
            os.mknod(f"{number:06}", dir_fd=directory)

    def assert_arrived(self, tree):
        self.assertEqual(((tree / "index").read_text(), len(os.listdir(tree / DEEP))), ("data", self.files))

    def test_content_above_the_ceiling_is_refused_with_advice(self):
        self.make_tree(260 * MIB)
        launcher = self.script("login", 'shift; exec sh -c "$*"')
        for name, *words in (("torrentgen", "create", self.content, "--dry-run"),
                             ("shoal", "share", self.content, *LOCAL),
                             ("shoal", "push", self.content, "--to", self.disk / "to", "--hosts", "host", "--launcher", launcher),
                             ("shoal", "publish", "camera/latest", self.content, "--key", "camera.key", *QUICK)):
            with self.subTest(words[0]):
                done = self.run_program(name, *words, code=2, cwd=self.folder)
                self.assertRegex(done.stderr, r"too large: its manifest would have 2\d\d\.\d\d MiB, and the limit is 256MiB.*\s.*separately")

    def test_a_large_manifest_goes_by_magnet_link_and_to_the_daemon(self):
        self.make_tree(50 * MIB)
        share = self.start_program("shoal", "share", self.content, "--tracker", self.tracker.announce_url, *LOCAL, cwd=self.folder)
        link = share.wait_for(r"magnet:\?[^'\s]*")[0]
        self.shoal("get", link, "-o", self.disk / "got", "--seed-for", "0", *LOCAL)
        self.assert_arrived(self.disk / "got/set")
        machine = Machine(self, "host")
        self.assertIn("set", self.shoal("add", "set.torrent", "--paused", "--rpc", machine.rpc))

    def test_a_large_release_reaches_a_follower(self):
        self.make_tree(17 * MIB)
        machine = Machine(self, "host")
        machine.to = self.disk / "to"
        machine.follow()
        self.start_program("shoal", "publish", "camera/latest", self.content, "--key", "camera.key", "--token-file", "token",
                           "--seed-for", "1h", *LOCAL, cwd=self.folder).wait_for("published: ")
        self.shoal("wait", "camera/latest", "--release", "1", "--timeout", f"{PATIENCE}s", "--rpc", machine.rpc)
        self.assert_arrived(machine.to / "current")

    def test_publish_asks_for_a_token_before_it_hashes(self):
        self.make_tree(2 * MIB)
        self.assertRegex(self.publish(code=2), r"will have at least [12]\.\d\d MiB.*\s?.*--token-file")
        self.publish("--token-file", "token")
        self.publish()  # It only seeds the current release.

    def test_the_tracker_names_the_ceiling_to_a_caller_with_a_token(self):
        status, body = self.call("PUT", headers={"Content-Length": str(257 * MIB), **bearer(TOKEN)})
        self.assertEqual(status, 413)
        self.assertIn(b"256 MiB", body)


class ClaimedMetadata(ChannelCase):
    """A peer of this test claims a size for the metadata of a magnet link."""

    def setUp(self):
        super().setUp()
        self.machine = Machine(self, "host", "--encryption", "off")

    def claim(self, number, size):
        """Adds a magnet link, and returns whether the daemon accepts the size from its peer."""
        info_hash = bytes([number]) * 20
        listener = self.enterContext(socket.create_server(("127.0.0.1", 0)))
        listener.settimeout(PATIENCE)
        link = f"magnet:?xt=urn:btih:{info_hash.hex()}&x.pe=127.0.0.1:{listener.getsockname()[1]}"
        self.shoal("add", link, "--rpc", self.machine.rpc)
        peer = self.enterContext(listener.accept()[0])
        peer.settimeout(PATIENCE)
        stream = self.enterContext(peer.makefile("rb"))

        def send(message, fields, data=b""):
            body = bytes([20, message]) + bencode(fields) + data
            peer.sendall(struct.pack(">I", len(body)) + body)

        def next_request():
            while length := stream.read(4):
                body = stream.read(int.from_bytes(length, "big"))
                if body[:2] == b"\x14\x07":
                    return bdecode(body[2:])
            return None

        stream.read(68)
        peer.sendall(b"\x13BitTorrent protocol\0\0\0\0\0\x10\0\0" + info_hash + peer_id(number))
        send(0, {"m": {"ut_metadata": 7}, "metadata_size": size})
        self.assertIsNotNone(next_request())
        send(2, {"msg_type": 1, "piece": 0, "total_size": size}, bytes(16384))
        try:
            return next_request() is not None
        except ConnectionResetError:
            return False

    def test_above_the_ceiling_the_peer_is_dropped_with_a_warning(self):
        self.assertFalse(self.claim(1, 256 * MIB + 1))
        self.machine.daemon.wait_for("larger than any manifest may be.*info_hash=" + "01" * 20)
        self.assertFalse(self.claim(2, 200 * MIB - 2**32))

    def test_large_metadata_shares_a_budget(self):
        self.assertEqual([self.claim(number, 200 * MIB) for number in (1, 2, 3)], [True, True, False])
        self.machine.daemon.wait_for("waits until others have received their large metadata")
        self.assertTrue(self.claim(4, 30 * MIB))
        self.shoal("remove", "01" * 20, "--rpc", self.machine.rpc)
        numbers = iter(range(5, 256))
        wait_until(lambda: self.claim(next(numbers), 200 * MIB), "a removed torrent returns its share")


class ClaimedVersion(ChannelCase):
    def test_a_v1_magnet_link_accepts_no_v2_message(self):
        port, info_hash = free_port(), bytes([1]) * 20
        machine = Machine(self, "host", "--encryption", "off", "--listen", f"127.0.0.1:{port}")
        self.shoal("add", f"magnet:?xt=urn:btih:{info_hash.hex()}", "--rpc", machine.rpc)

        def connect():
            peer = self.enterContext(socket.create_connection(("127.0.0.1", port), PATIENCE))
            peer.sendall(b"\x13BitTorrent protocol\0\0\0\0\0\0\0\x10" + info_hash + peer_id(1))  # with the bit of BEP 52
            stream = self.enterContext(peer.makefile("rb"))
            return len(stream.read(68)) == 68 and (peer, stream)

        peer, stream = wait_until(connect, "the daemon accepts a peer that offers v2")
        hash_request, hash_reject = b"\x15", b"\x17"
        peer.sendall(struct.pack(">I", 49) + hash_request + bytes(48))
        while length := stream.read(4):
            self.assertNotEqual(stream.read(int.from_bytes(length, "big"))[:1], hash_reject, "the daemon speaks v2")


if __name__ == "__main__":
    unittest.main()
