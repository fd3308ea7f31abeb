"""Hosts find each other although a tracker is dead, a DHT node starts late or most peers are gone, and they announce when they stop."""

import socket
import threading
import unittest

import client_support
from client_support import MIB, ClientTest, random_file
from shoal_testing.bittorrent import bdecode, bencode
from shoal_testing.processes import PATIENCE, free_port, run, wait_until
from shoal_testing.programs import Tracker
from shoal_testing.redis import Redis
from shoal_testing.tools import program

DORMANT = ("--dormant-after", "1s", "--log-level", "debug")


def udp_url(tracker):
    return f"udp://127.0.0.1:{tracker.port}/announce"


class DiscoveryTest(ClientTest):
    def setUp(self):
        super().setUp()
        self.content = random_file(self.folder / "downloads" / "content.bin", MIB)
        self.target = self.folder / "target"

    def tracker(self, *options, **named):
        """No peer expires at it, or announces a second time unasked, before a test gives up."""
        return self.enterContext(Tracker("--interval", "30m", "--max-interval", "30m", *options, **named))

    def manifest(self, *tiers, options=()):
        announces = [word for tier in tiers for word in ("-a", tier)]
        self.torrent = self.make_torrent(self.content, "--piece-size", "256KiB", "--force", *announces, *options)
        self.link = run([program("torrentgen"), "magnet", self.torrent]).stdout.strip()

    def seeding_daemon(self, *options):
        daemon = self.daemon(*options)
        added = run([program("shoal"), "add", self.torrent, "--rpc", daemon.rpc_address])
        self.assertEqual(added.returncode, 0, added.stderr)
        return daemon

    def wait_for_counts(self, tracker, seeds, completions=0):
        def counts():
            torrents = tracker.request("/api/v1/torrents").json()["torrents"]
            return tuple(sum(torrent[name] for torrent in torrents) for name in ("seeds", "leechers", "completed"))
        wait_until(lambda: counts() == (seeds, 0, completions), f"{seeds} seeds, no leecher and {completions} completions")

    def assert_downloads(self, source, *options):
        self.assert_got(self.get(source, self.target, "--seed-for", "0", "--timeout", f"{PATIENCE}s", *options))
        self.assertEqual((self.target / self.content.name).read_bytes(), self.content.read_bytes())


class SeveralTrackers(DiscoveryTest):
    def test_a_seed_announces_to_every_tier(self):
        one, two = self.tracker(), self.tracker()
        self.manifest(one.announce_url, udp_url(two))
        self.seed(self.torrent, self.content)
        self.wait_for_counts(one, seeds=1)
        self.wait_for_counts(two, seeds=1)

    def test_a_webtorrent_tracker_is_not_contacted(self):
        """libtorrent 2.1 would ask a public STUN server first."""
        tracker = self.tracker()
        server = self.enterContext(socket.create_server(("127.0.0.1", 0)))
        self.manifest(tracker.announce_url)
        self.seed(self.torrent, self.content)
        self.assert_downloads(f"{self.link}&tr=ws://127.0.0.1:{server.getsockname()[1]}/")
        server.setblocking(False)
        self.assertRaises(BlockingIOError, server.accept)

    def test_a_magnet_link_finds_a_seed_that_only_its_second_tracker_knows(self):
        one, two = self.tracker(), self.tracker()
        self.manifest(two.announce_url)
        self.seed(self.torrent, self.content)
        self.wait_for_counts(two, seeds=1)
        self.manifest(one.announce_url, two.announce_url)
        self.assert_downloads(self.link, "--profile", "wan")

    def test_a_dormant_torrent_announces_to_every_tier(self):
        one, two = self.tracker(), self.tracker()
        self.manifest(one.announce_url, two.announce_url)
        daemon = self.seeding_daemon(*DORMANT)
        daemon.wait_for("torrent is dormant")
        daemon.stop()
        two.stop()
        two = self.tracker(listen=two.addresses)  # it knows no peer
        daemon.start()
        self.wait_for_counts(two, seeds=1)
        self.assertNotIn("dormant torrent reloaded", daemon.output())

    def test_a_long_interval_does_not_delay_the_other_trackers_of_its_tier(self):
        frequent = self.serve(client_support.Tracker(interval=5, min_interval=1))
        before, after = (self.serve(client_support.Tracker(interval=1800, min_interval=1)) for _ in range(2))
        self.manifest()
        tier = ("--tracker", before.url, "--tracker", frequent.url, "--tracker", after.url)
        self.start(*self.get_args(self.torrent, self.content.parent, *tier, "--seed-for", "1h"))
        wait_until(lambda: len(frequent.heard) >= 3, "two announces after the first")

    def test_a_torrent_has_a_tracker_error_only_when_all_its_trackers_fail(self):
        one, two = self.tracker(), self.tracker()
        self.manifest(one.announce_url, two.announce_url)
        daemon = self.seeding_daemon()

        def state():
            torrent, = daemon.rpc("torrent-get", fields=["error", "trackerStats"])["torrents"]
            return bool(torrent["error"]), [tracker["lastAnnounceSucceeded"] for tracker in torrent["trackerStats"]]

        wait_until(lambda: state() == (False, [True, True]), "both trackers answer")
        two.stop()
        daemon.rpc("torrent-reannounce", ids=1)
        wait_until(lambda: state() == (False, [True, False]), "only the second tracker is reported as failed")
        one.stop()
        daemon.rpc("torrent-reannounce", ids=1)
        wait_until(lambda: state() == (True, [False, False]), "the torrent has an error")

    def test_a_silent_tracker_does_not_prevent_a_download(self):
        silent = self.enterContext(socket.create_server(("127.0.0.1", 0)))
        live = self.tracker()
        self.manifest(f"http://127.0.0.1:{silent.getsockname()[1]}/announce", live.announce_url)
        seed, _ = self.seed(self.torrent, self.content)
        self.wait_for_counts(live, seeds=1)
        self.assert_downloads(self.torrent)
        self.assertEqual(seed.stop(), 0)
        self.assertNotIn("warning", seed.output())
        self.wait_for_counts(live, seeds=0, completions=1)

    def test_trackers_that_share_redis_count_each_host_once(self):
        redis = self.enterContext(Redis())
        trackers = [self.tracker("--shared", redis.url()) for _ in range(2)]
        self.manifest(*(tracker.announce_url for tracker in trackers))
        self.seed(self.torrent, self.content)
        for tracker in trackers:
            self.wait_for_counts(tracker, seeds=1)
        get = self.start(*self.get_args(self.torrent, self.target, "--seed-for", "1h"))
        for tracker in trackers:
            self.wait_for_counts(tracker, seeds=2, completions=1)
        get.stop()
        for tracker in trackers:
            self.wait_for_counts(tracker, seeds=1, completions=1)


class SlowToConfirm(client_support.Tracker):
    """Answers `completed` only after `stopped` has arrived."""

    def __init__(self):
        super().__init__()
        self.stopped = threading.Event()

    def answer(self, query):
        if query.get("event") == "stopped":
            self.stopped.set()
        if query.get("event") == "completed":
            self.stopped.wait(PATIENCE)
        return super().answer(query)


class Stops(DiscoveryTest):
    def setUp(self):
        super().setUp()
        self.udp = self.tracker()
        self.manifest(udp_url(self.udp))

    def wait_until_announced(self, daemon):
        def seeds():
            torrent, = daemon.rpc("torrent-get", fields=["trackerStats"])["torrents"]
            return torrent["trackerStats"][0]["seederCount"]
        wait_until(lambda: seeds() == 1, "the tracker's answer")
        self.wait_for_counts(self.udp, seeds=1)

    def test_seed_and_get_announce_their_stop_over_udp(self):
        seed, _ = self.seed(self.torrent, self.content)
        self.wait_for_counts(self.udp, seeds=1)
        self.assert_downloads(self.torrent)
        self.wait_for_counts(self.udp, seeds=1, completions=1)
        self.assertEqual(seed.stop(), 0)
        self.wait_for_counts(self.udp, seeds=0, completions=1)

    def test_a_daemon_announces_its_stop_over_udp(self):
        daemon = self.seeding_daemon()
        self.wait_until_announced(daemon)
        self.assertEqual(daemon.stop(), 0)
        self.wait_for_counts(self.udp, seeds=0)

    def test_a_daemon_announces_the_stop_of_a_dormant_torrent_over_udp(self):
        daemon = self.seeding_daemon(*DORMANT)
        daemon.wait_for("torrent is dormant")
        self.wait_until_announced(daemon)
        self.assertEqual(daemon.stop(), 0)
        self.wait_for_counts(self.udp, seeds=0)

    def test_get_announces_its_stop_while_its_completion_is_unanswered(self):
        tracker = self.serve(SlowToConfirm())
        self.manifest(tracker.url)
        self.seed(self.torrent, self.content)
        wait_until(lambda: tracker.heard, "the seed's announce")
        self.assert_downloads(self.torrent)
        self.assertTrue(tracker.stopped.wait(PATIENCE))


class UnluckyTracker(client_support.Tracker):
    """Lists the only seed behind a hundred dead peers, as a random sample may."""

    def __init__(self, seed_port):
        super().__init__()
        closed = free_port()
        self.peers = [socket.inet_aton(f"127.0.1.{number}") + closed.to_bytes(2, "big") for number in range(1, 101)]
        self.peers.append(socket.inet_aton("127.0.0.1") + seed_port.to_bytes(2, "big"))

    def answer(self, query):
        self.heard.append(query)
        return bencode({"interval": 5, "min interval": 1, "peers": b"".join(self.peers[:int(query["numwant"])])})


class DeadPeers(DiscoveryTest):
    def test_a_stalled_download_asks_for_a_long_list_and_finds_the_only_seed(self):
        self.manifest()
        _, address = self.seed(self.torrent, self.content)
        tracker = self.serve(UnluckyTracker(int(address.split(":")[1])))
        get = self.start(*self.get_args(self.link, self.target, "--tracker", tracker.url, "--seed-for", "1h"))
        get.wait_for('"event":"done"')
        self.assertEqual(tracker.heard[0]["numwant"], "20")
        wait_until(lambda: tracker.heard[-1]["numwant"] == "20", "the usual list size")


class LateDhtNode(DiscoveryTest):
    def test_a_seed_joins_through_a_node_that_missed_its_first_query(self):
        port = free_port()
        self.manifest(options=("--dht-node", f"127.0.0.1:{port}"))
        with socket.socket(type=socket.SOCK_DGRAM) as absent:
            absent.bind(("127.0.0.1", port))
            absent.settimeout(PATIENCE)
            self.start("seed", self.torrent, self.content, "--listen", "127.0.0.2:0", "--no-lsd")
            absent.recv(2000)
        self.start("dht-node", "--listen", f"127.0.0.1:{port}").wait_for("listening")
        get = self.start("get", self.link, "-o", self.target, "--listen", "127.0.0.3:0", "--no-lsd", "--seed-for", "0")
        self.assertEqual(get.wait(), 0, get.output())
        self.assertEqual((self.target / self.content.name).read_bytes(), self.content.read_bytes())


class DhtNodeIds(DiscoveryTest):
    """An ID that its node no longer has sends searches in circles."""

    def udp_socket(self):
        opened = self.enterContext(socket.socket(type=socket.SOCK_DGRAM))
        opened.bind(("127.0.0.1", 0))
        opened.settimeout(PATIENCE)
        return opened

    def start_node(self, *options):
        self.node = ("127.0.0.1", free_port())
        self.start("dht-node", "--listen", f"127.0.0.1:{self.node[1]}", *options).wait_for("listening")

    def named_ids(self, sender, own_id, **flags):
        sender.sendto(bencode({"t": b"aa", "y": "q", "q": "find_node", "a": {"id": own_id, "target": own_id}, **flags}), self.node)
        while (message := bdecode(sender.recv(2000)))["y"] != b"r":
            pass
        nodes = message["r"]["nodes"]
        return [nodes[at:at + 20] for at in range(0, len(nodes), 26)]

    def ids_for_a_stranger(self):
        return self.named_ids(self.udp_socket(), b"s" * 20, ro=1)

    def test_only_the_new_id_of_a_restarted_node_is_passed_on(self):
        self.start_node()
        restarted = self.udp_socket()
        for own_id in (b"1" * 20, b"2" * 20):
            for _ in range(3):
                self.named_ids(restarted, own_id)
            self.assertEqual(self.ids_for_a_stranger(), [own_id])

    def test_an_id_that_another_node_has_named_is_not_passed_on(self):
        known, silent = self.udp_socket(), self.udp_socket()
        self.start_node("--dht-bootstrap", f"127.0.0.1:{known.getsockname()[1]}")
        named = b"2" * 20 + socket.inet_aton("127.0.0.1") + silent.getsockname()[1].to_bytes(2, "big")
        known.sendto(bencode({"t": bdecode(known.recv(2000))["t"], "y": "r", "r": {"id": b"1" * 20, "nodes": 2 * named}}), self.node)
        self.assertEqual(self.ids_for_a_stranger(), [b"1" * 20])


class PrivateLinks(DiscoveryTest):
    def test_torrentgen_warns_about_the_link_of_a_private_torrent(self):
        for options, warnings in (((), 0), (("--private",), 1)):
            self.manifest("http://127.0.0.1:9/announce", options=options)
            printed = run([program("torrentgen"), "magnet", self.torrent])
            self.assertEqual((printed.returncode, printed.stdout.strip()), (0, self.link))
            self.assertEqual(printed.stderr.count("warning: the torrent is private"), warnings)


if __name__ == "__main__":
    unittest.main()
