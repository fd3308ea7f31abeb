"""Channels where no tracker answers: heads come from the DHT, from other followers, or as a file, and are believed by the same rules."""

import hashlib
import json
import signal
import socket
import unittest
import urllib.parse

from channel_support import REFUSED, FollowingCase, Machine
from client_support import FileServer, random_file
from shoal_testing.bittorrent import bdecode, bencode
from shoal_testing.processes import wait_until

NO_WAY = {"SHOAL_PROXY": "http://127.0.0.1:1", "no_proxy": "", "NO_PROXY": ""}  # to the tracker's API; its announces go another way


def stored_item(node, key, salt):
    """The mutable item that a node of the DHT has of this key, as a client of BEP 46 asks for it; none: nothing yet."""
    host, port = node.rsplit(":", 1)
    target = hashlib.sha1(key + salt).digest()
    with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as asker:
        asker.settimeout(1)
        asker.sendto(bencode({"a": {"id": bytes(20), "target": target}, "q": "get", "t": "aa", "y": "q"}), (host, int(port)))
        try:
            return bdecode(asker.recv(65536))["r"].get("v")
        except TimeoutError:
            return None


class WithoutTracker(FollowingCase):
    def dht_node(self):
        self.node = self.start_program("shoal", "dht-node", "--listen", "127.0.0.1:0")
        return self.node.wait_for(r"listening on (\S+)").group(1)

    def test_a_release_reaches_machines_by_the_dht(self):
        node = self.dht_node()
        machine = Machine(self, "one", "--dht-bootstrap", node, environment=NO_WAY)
        machine.follow()
        content = random_file(self.folder / "served" / "today", 300_000, seed=1)
        self.start_program("shoal", "publish", "camera/latest", content, "--key", "camera.key", "--no-lsd", "--listen", "127.0.0.1:0",
                           "--dht-bootstrap", node, cwd=self.folder)
        machine.wait("healthy", 1)
        self.assertEqual(machine.current(), {"today": content.read_bytes()})

    def test_a_standard_client_finds_the_release_by_the_channels_magnet(self):
        node = self.dht_node()
        content = random_file(self.folder / "served" / "today", 300_000, seed=1)
        self.start_program("shoal", "publish", "camera/latest", content, "--key", "camera.key", "--seed-for", "1h", "--no-lsd", "--listen",
                           "127.0.0.1:0", "--dht-bootstrap", node, cwd=self.folder)
        magnet, = json.loads(self.shoal("channel", "show", "camera-latest.channel", "--json"))["magnets"]
        fields = dict(urllib.parse.parse_qsl(magnet.removeprefix("magnet:?")))
        key, salt = bytes.fromhex(fields["xs"].removeprefix("urn:btpk:")), bytes.fromhex(fields["s"])
        item = wait_until(lambda: stored_item(node, key, salt), "the DHT has the head")
        self.shoal("get", f"magnet:?xt=urn:btih:{item['ih'].hex()}&tr={self.url}/announce", "-o", "there", "--no-dht", "--no-lsd",
                   "--listen", "127.0.0.1:0", "--seed-for", "0s", "--timeout", "150s")
        self.assertEqual((self.folder / "there" / "today").read_bytes(), content.read_bytes())

    def test_where_the_dht_is_away_too_machines_stay_and_catch_up(self):
        node = self.dht_node()
        machine = Machine(self, "one", "--dht-bootstrap", node)
        machine.follow()
        first = self.release(1)
        machine.wait("healthy", 1)
        self.node.stop(signal.SIGKILL)
        self.tracker.stop()
        view = wait_until(lambda: machine.view()["trackerTrouble"] and machine.view(), "the machine hears no tracker")
        self.assertEqual((view["state"], view["newest"]), ("healthy", 1))
        self.assertEqual(machine.current(), {"today": first})
        self.tracker.start()
        content = self.release(2)
        machine.wait("healthy", 2)
        self.assertEqual(machine.current(), {"today": content})

    def test_publish_needs_a_tracker_even_with_the_dht(self):
        self.publish()
        self.tracker.stop()
        random_file(self.content, 300_000, seed=2)
        self.assertIn("is shoal-tracker running there?", self.shoal("publish", "camera/latest", self.content, "--key", "camera.key", "--no-lsd",
                                                                    "--listen", "127.0.0.1:0", "--dht-bootstrap", self.dht_node(), code=4))

    def test_a_follower_tells_another_that_hears_no_tracker(self):
        one = Machine(self, "one", "--limit-up", "30kB/s")
        one.follow()
        # The two are connected only while this release is fetched, and the news waits behind its blocks. It must outlast a slow publisher.
        self.release(1, size=3_000_000)
        one.wait("healthy", 1)
        self.shoal("channel", "export", "camera/latest", "-o", "first")
        for publisher in self.running:
            publisher.stop()
        other = Machine(self, "other", environment=NO_WAY)
        other.follow()
        self.shoal("channel", "import", "first", "--rpc", other.rpc)
        other.wait("fetching", 1)
        content = self.release(2)
        other.wait("healthy", 2)
        self.assertEqual(other.current(), {"today": content})
        self.assertNotEqual(other.view()["trackerTrouble"], "")


class AsAFile(FollowingCase):
    def setUp(self):
        super().setUp()
        self.machine = Machine(self, "one", environment=NO_WAY)

    def bundle(self, name):
        told = json.loads(self.shoal("channel", "export", "camera/latest", "-o", name, "--json"))
        return told["release"]

    def take(self, name, *words, code=0):
        return self.shoal("channel", "import", name, "--rpc", self.machine.rpc, *words, code=code)

    def test_a_machine_without_a_network_takes_a_release_from_a_disk(self):
        self.publish()
        self.assertEqual(self.bundle("first"), 1)
        self.tracker.stop()
        self.machine.follow()
        self.assertIn("camera/latest imported", self.take("first", "--content", self.content))
        self.machine.wait("healthy", 1)
        self.assertEqual(self.machine.current(), {"today": self.content.read_bytes()})

    def test_the_file_may_lie_on_a_web_server(self):
        self.publish()
        self.bundle("first")
        server = FileServer({"/camera": (self.folder / "first").read_bytes()})
        self.addCleanup(server.close)
        self.machine.follow()
        self.assertIn("camera/latest imported", self.take(f"{server.url}/camera", "--content", self.content))
        self.machine.wait("healthy", 1)

    def test_a_file_is_believed_no_more_than_a_tracker(self):
        self.publish()
        self.bundle("first")
        random_file(self.content, 300_000, seed=2)
        self.publish()
        self.bundle("second")
        self.assertIn("'shoal follow' it first", self.take("first", code=1))
        self.machine.follow()
        self.take("second", "--content", self.content)
        self.machine.wait("healthy", 2)
        self.assertIn("sequence 2 has already been seen, and this head has sequence 1", self.take("first", code=REFUSED))
        self.assertEqual((self.machine.view()["newest"], self.machine.view()["refused"]), (2, 1))
        damaged = bytearray((self.folder / "second").read_bytes())
        damaged[damaged.index(b"3:sig64:") + 20] ^= 1
        (self.folder / "damaged").write_bytes(damaged)
        self.assertIn("signature is invalid", self.take("damaged", code=REFUSED))
        (self.folder / "junk").write_bytes(b"junk")
        self.take("junk", code=REFUSED)
        self.assertEqual(self.machine.view()["newest"], 2)


if __name__ == "__main__":
    unittest.main()
