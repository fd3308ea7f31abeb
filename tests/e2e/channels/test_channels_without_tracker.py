"""Channels where no tracker answers: heads come from the DHT, from other followers, or as a file, and are believed by the same rules."""

import hashlib
import json
import shutil
import signal
import socket
import unittest
import urllib.parse

from channel_support import QUICK, REFUSED, ChannelCase, FollowingCase, Machine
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

    def publish_alone(self, seed, *network):
        """Release 2, while no tracker answers. The content."""
        content = random_file(self.folder / "alone" / "today", 300_000, seed=seed)
        publisher = self.start_program("shoal", "publish", "camera/latest", content, "--key", "camera.key", "--no-lsd", "--listen", "127.0.0.1:0",
                                       *network, cwd=self.folder)
        publisher.wait_for("published: camera/latest release 2")
        self.assertIn("followers get it from the DHT", publisher.output())
        return content.read_bytes()

    def test_a_release_reaches_machines_by_the_dht(self):
        node = self.dht_node()
        machine = Machine(self, "one", "--dht-bootstrap", node)
        machine.follow()
        self.release(1)
        machine.wait("healthy", 1)
        self.tracker.stop()
        content = self.publish_alone(2, "--dht-bootstrap", node)
        machine.wait("healthy", 2)
        self.assertEqual(machine.current(), {"today": content})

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
        content = self.publish_alone(2, "--dht-bootstrap", node)
        view = wait_until(lambda: machine.view()["trackerTrouble"] and machine.view(), "the machine hears no tracker")
        self.assertEqual((view["state"], view["newest"]), ("healthy", 1))
        self.assertEqual(machine.current(), {"today": first})
        self.tracker.start()
        self.shoal("publish", "camera/latest", self.folder / "alone" / "today", "--key", "camera.key", *QUICK)
        machine.wait("healthy", 2)
        self.assertEqual(machine.current(), {"today": content})

    def test_what_was_said_long_ago_is_published_when_a_tracker_is_back(self):
        with self.days_ago(8):  # what is said is good for seven
            self.publish()
            self.tracker.stop()
            random_file(self.content, 300_000, seed=2)
            self.publish(code=4)
        self.assertIn("already published: camera/latest release 2", self.publish())
        self.assertEqual((self.latest()["release"], self.latest()["stale"]), (2, False))

    def test_who_said_nothing_yet_needs_a_tracker(self):
        self.tracker.stop()
        self.assertIn("is shoal-tracker running there?", self.publish(code=4))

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


class UnsentRelease(ChannelCase):
    """Releases 1 to 3 and three renewals reach the tracker. Release 6, which skips numbers and has sequence 9, does not."""

    def setUp(self):
        super().setUp()
        self.channel()
        for seed in range(3):
            random_file(self.content, 300_000, seed=seed)
            self.publish()
        for _ in range(3):
            self.renew()
        self.tracker.stop()
        random_file(self.content, 300_000, seed=3)
        self.assertIn("is shoal-tracker running there?", self.publish(code=4))
        self.tracker.start()

    def renew(self, code=0):
        return self.run_program("shoal", "channel", "renew", "camera/latest", "--key", "camera.key", code=code, cwd=self.folder)

    def roll_back(self):
        return self.shoal("rollback", "camera/latest", "--key", "camera.key")

    def roll_back_on_another_machine(self):
        (other := self.folder / "other-machine").mkdir()
        shutil.copy(self.folder / "camera-latest.channel", other)
        self.run_program("shoal", "rollback", "camera/latest", "--key", self.folder / "camera.key", cwd=other)
        self.assertEqual((self.latest()["release"], self.latest()["sequence"]), (2, 7))

    def test_it_waits_for_the_next_publish_while_the_channel_is_unchanged(self):
        self.assertIn("release 6: no tracker keeps it: publish its content again", self.renew(code=REFUSED).stderr)
        self.assertIn("already published: camera/latest release 6", self.publish())
        self.assertIn("renewed: camera/latest release 6", self.renew().stdout)

    def test_a_rollback_withdraws_it_while_the_channel_is_unchanged(self):
        self.assertIn("to release 3 from 6", self.roll_back())

    def test_a_renewal_keeps_a_later_rollback_and_passes_its_sequence(self):
        self.roll_back_on_another_machine()
        self.assertIn("ignoring release 6: it did not reach the trackers", self.renew().stderr)
        self.assertEqual((self.latest()["release"], self.latest()["sequence"]), (2, 10))
        self.assertEqual(self.renew().stderr, "")

    def test_a_rollback_does_not_lead_to_a_release_that_was_withdrawn_later(self):
        self.roll_back_on_another_machine()
        self.assertIn("to release 1 from 2", self.roll_back())
        self.assertRegex(self.publish(), "^published: camera/latest release 7")

    def test_its_content_follows_a_later_rollback_as_a_new_release(self):
        self.roll_back_on_another_machine()
        self.assertRegex(self.publish(), "^published: camera/latest release 7")
        self.assertIn("to release 2 from 7", self.roll_back())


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
