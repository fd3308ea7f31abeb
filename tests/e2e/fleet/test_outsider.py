"""An outsider tries every way into a fleet. Each test has a control in which the same steps succeed, because the fleet is open."""

import json
import socket
import struct
import unittest

from client_support import random_file
from fleet_support import REFUSED_PEER, FleetCase, derived
from shoal_testing import namespaces
from shoal_testing.processes import PATIENCE, run, wait_until
from shoal_testing.tools import program
from shoal_testing.web import bearer

TIMED_OUT = 4
ROLLED_BACK = 7
CHANNEL = "/api/v1/channels/llm/prod"


class Outsider(FleetCase):
    def setUp(self):
        super().setUp()
        self.wrong = self.new_fleet("wrong")
        self.content = random_file(self.folder / "weights", 600_000)

    def udp_socket(self, port=0):
        with namespaces.inside(self.outsider.namespace):
            udp = self.enterContext(socket.socket(type=socket.SOCK_DGRAM))
        udp.bind(("", port))
        udp.settimeout(PATIENCE)
        return udp

    def publish(self, fleet, *words):
        return self.shoal(self.origin, "publish", "llm/prod", self.content, "--key", self.operator / "publisher.key",
                          "--token-file", self.operator / "admin.token", *words, fleet=fleet)

    def start_channel(self, fleet):
        """A tracker, an origin with release 1, and a member that follows it as a canary. The commands are those of an open fleet."""
        self.start_tracker(fleet, *(["--admin-token-file", self.operator / "admin.token"] if fleet == "none" else []))
        self.start_daemon(self.origin, fleet, "--metrics-listen", "0.0.0.0:9190")
        self.start_daemon(self.member, fleet)
        self.shoal(self.origin, "channel", "create", "llm/prod", "--root", self.operator / "root.key",
                   "--publisher", self.operator / "publisher.pub", "--tracker", self.tracker_url, fleet=fleet)
        self.shoal(self.origin, "channel", "register", "llm/prod", "--token-file", self.operator / "admin.token", fleet=fleet)
        self.publish(fleet)
        self.shoal(self.member, "follow", "llm/prod", "--to", self.folder / "releases", "--label", "canary")
        self.wait_for_release(self.member, 1)
        self.hash = json.loads(self.request(self.origin, CHANNEL + "?status", headers=bearer(self.token("read")))[1])["release"]["info_hash"]


class AtTheTracker(Outsider):
    def pages(self, info_hash, channel):
        queries = ("", "?part=head", "?part=manifest", "?part=release", "?part=signature", "?part=root", "?status", "?hosts", "?log", "?events")
        return ["/", "/metrics", "/api/v1/status", "/api/v1/events", "/api/v1/torrents", f"/api/v1/torrents/{info_hash}", "/api/v1/channels",
                *(channel + query for query in queries)]

    def udp(self, action, body):
        """(action of the answer, its rest)"""
        udp = self.udp_socket()
        udp.connect((self.origin.address, 6969))
        udp.send(struct.pack(">QII", 0x41727101980, 0, 1))
        udp.send(udp.recv(2048)[8:16] + struct.pack(">II", action, 2) + body)
        answer = udp.recv(2048)
        return struct.unpack(">I", answer[:4])[0], answer[8:]

    def swarm_answers(self, info_hash, key=""):
        raw = bytes.fromhex(info_hash)
        path = f"/announce/{key}".encode()
        announce = raw + b"-XX0000-000000000001" + struct.pack(">QQQIIIiH", 0, 1, 0, 0, 0, 0, 50, 1) + bytes([2, len(path)]) + path
        return {"announce": self.announce(self.outsider, info_hash, key),
                "scrape": self.request(self.outsider, f"/scrape/{key}?info_hash=" + "".join(f"%{byte:02x}" for byte in raw))[1],
                "udp announce": self.udp(1, announce), "udp scrape": self.udp(2, raw)}

    def report(self, channel, headers=None):
        body = json.dumps({"host": "fake", "name": "fake", "labels": ["canary"], "state": "failed", "why": "made up",
                           "current": 0, "newest": 1, "sequence": 1})
        return self.request(self.outsider, channel + "?host", method="PUT", body=body, headers=headers)

    def daemon_metrics(self, headers=None):
        return self.request(self.outsider, "/metrics", headers=headers, server=(self.origin.address, 9190))

    def test_control_an_open_tracker_answers(self):
        self.start_channel("none")
        token = bearer(self.token("admin"))
        answers = [self.request(self.outsider, path, headers=token) for path in self.pages(self.hash, CHANNEL)]
        self.assertEqual({status for status, _ in answers}, {200})
        for known in ("llm/prod", "weights", self.hash):
            self.assertIn(known.encode(), b"".join(body for _, body in answers))
        swarm = self.swarm_answers(self.hash)
        self.assertIn(socket.inet_aton(self.origin.address), swarm["announce"])
        self.assertIn(b"8:complete", swarm["scrape"])
        self.assertEqual((swarm["udp announce"][0], swarm["udp scrape"][0]), (1, 2))
        self.assertEqual(self.report(CHANNEL, token)[0], 200)
        self.assertIn(b"weights", self.daemon_metrics()[1])

    def test_a_closed_tracker_gives_one_answer_whatever_exists(self):
        self.start_channel(self.fleet)
        absent = "ab" * 20
        paths = [*self.pages(self.hash, CHANNEL), *self.pages(absent, "/api/v1/channels/no/such"), "/no/such/route", "/healthz/"]
        wrong_tokens = (derived(self.wrong, "api"), derived(self.fleet, "announce"), "",
                        (self.wrong.parent / "operator/admin.token").read_text().strip())
        answers = set()
        for headers in ({}, {"Authorization": "Basic eDo="}, *map(bearer, wrong_tokens)):
            answers |= {self.request(self.outsider, path, headers=headers) for path in paths}
            answers |= {self.report(channel, headers) for channel in (CHANNEL, "/api/v1/channels/no/such")}
            answers |= {self.request(self.outsider, path, method=method, body=b"{}", headers=headers)
                        for method in ("POST", "PUT", "DELETE") for path in (CHANNEL, "/api/v1/channels", "/api/v1/torrents", "/healthz")}
            self.assertEqual(self.daemon_metrics(headers), (401, b"401: send the fleet's read token\n"))
        self.assertEqual([(status, json.loads(body)) for status, body in answers],
                         [(401, {"error": "this tracker belongs to a closed fleet, and requires its current fleet file or a token"})])
        self.assertEqual(self.request(self.outsider, "/healthz"), (200, b"ok\n"))

        refused = self.swarm_answers(absent)
        self.assertIn(b"closed fleet", refused["announce"])
        self.assertEqual(refused["scrape"], refused["announce"])
        self.assertEqual((refused["udp announce"][0], refused["udp scrape"][0]), (3, 3))
        for key in ("", derived(self.wrong, "announce"), derived(self.fleet, "api")):
            self.assertEqual(self.swarm_answers(self.hash, key), refused)

        self.assertEqual(self.swarm_answers(self.hash, derived(self.fleet, "announce"))["udp announce"][0], 1)
        self.assertIn(b"weights", self.daemon_metrics(bearer(self.token("read")))[1])
        self.assertEqual(len(json.loads(self.shoal(self.origin, "channel", "hosts", "llm/prod", "--json", fleet=self.fleet))), 1)


class AsACanary(Outsider):
    def roll_out(self, fleet, own_fleet, reached, code):
        """The outsider has got hold of the channel file, and follows it with a check that always fails."""
        self.start_channel(fleet)
        self.start_daemon(self.outsider, own_fleet)
        self.shoal(self.outsider, "follow", "llm-prod.channel", "--to", self.folder / "stolen", "--label", "canary", "--check", "/bin/false")
        self.content = random_file(self.folder / "next" / "weights", 600_000, seed=2)
        self.publish(fleet, "--staged")
        wait_until(reached, "the outsider's daemon has contacted the tracker")
        self.shoal(self.origin, "rollout", "llm/prod", "2", "--waves", "label=canary,100%", "--soak", "1s", "--stop-at", "0",
                   "--key", self.operator / "publisher.key", "--token-file", self.operator / "admin.token", fleet=fleet, code=code)

    def hosts(self, fleet):
        return json.loads(self.shoal(self.origin, "channel", "hosts", "llm/prod", "--json", fleet=fleet))

    def check_closed(self, own_fleet, refusal):
        self.roll_out(self.fleet, own_fleet, lambda: refusal in self.shoal(self.outsider, "follow", "--json"), 0)
        self.assertEqual([(host["state"], host["current"]) for host in self.hosts(self.fleet)], [("healthy", 2)])
        self.assertEqual(list((self.folder / "stolen").rglob("weights")), [])
        self.assert_no_secret_leaked(self.fleet)

    def test_control_it_stops_the_rollout_of_an_open_fleet(self):
        self.roll_out("none", "none", lambda: len(self.hosts("none")) == 2, ROLLED_BACK)

    def test_without_a_secret_it_has_no_influence(self):
        self.check_closed("none", "401 Unauthorized")

    def test_with_a_wrong_secret_it_has_no_influence(self):
        self.check_closed(self.wrong, "none of the secrets")


class AsAPeer(Outsider):
    def start_swarm(self, fleet):
        """The outsider has the manifest, runs the DHT nodes that it names, and listens to local discovery."""
        self.start(self.outsider, "dht-node", "--listen", f"{self.outsider.address}:7000").wait_for("listening")
        self.dht_packets = self.udp_socket(7001)
        self.lsd_packets = self.udp_socket(6771)
        self.lsd_packets.setsockopt(socket.IPPROTO_IP, socket.IP_ADD_MEMBERSHIP, socket.inet_aton("239.192.152.143") + bytes(4))
        self.start_tracker(fleet)
        made = run([program("torrentgen"), "create", "weights", "--piece-size", "256KiB", "--announce", self.tracker_url, "--json",
                    *(f"--dht-node={self.outsider.address}:{port}" for port in (7000, 7001))], cwd=self.folder)
        self.hash = json.loads(made.stdout)["info_hash_v1"]
        run([program("torrentgen"), "edit", "weights.torrent", "--no-announce", "--no-dht-node", "-o", "bare.torrent"], cwd=self.folder)
        self.seed = self.start(self.origin, "seed", "weights.torrent", "weights", fleet=fleet)
        self.seed.wait_for("listening")
        # This member is connected to the seed, and has no piece to offer for over an hour.
        self.start(self.member, "get", "weights.torrent", "-o", "slow", "--limit-down", "50B/s", "--peer", f"{self.origin.address}:6881", fleet=fleet)
        wait_until(lambda: b'"leechers":1' in self.request(self.origin, f"/api/v1/torrents/{self.hash}", headers=bearer(self.token("read")))[1],
                   "the member has announced")

    def ways(self):
        magnet, seed = f"magnet:?xt=urn:btih:{self.hash}", f"{self.origin.address}:6881"
        only_peers = ("--no-dht", "--no-lsd", "--no-pex")
        return {"tracker": ("weights.torrent", *only_peers),
                "manifest": ("bare.torrent", "--peer", seed, *only_peers),
                "magnet": (magnet, "--peer", seed, *only_peers),
                "pex": ("bare.torrent", "--peer", f"{self.member.address}:6881", "--no-dht", "--no-lsd"),
                "dht": (magnet, "--dht-bootstrap", f"{self.outsider.address}:7000", "--no-lsd", "--no-pex"),
                "lsd": (magnet, "--no-dht", "--no-pex")}

    def test_control_each_way_leads_into_an_open_fleet(self):
        self.start_swarm("none")
        while self.hash.encode() not in self.lsd_packets.recv(2048):
            pass
        self.assertIn(b"1:y1:q", self.dht_packets.recv(2048))
        self.lsd_packets.close()
        for way, words in self.ways().items():  # One at a time, so that they cannot help each other.
            with self.subTest(way):
                self.shoal(self.outsider, "get", *words, "-o", way, "--seed-for", "0", "--timeout", f"{PATIENCE}s")
                self.assertEqual((self.folder / way / "weights").read_bytes(), self.content.read_bytes())

    def test_no_way_leads_into_a_closed_fleet(self):
        self.start_swarm(self.fleet)
        self.shoal(self.member, "get", *self.ways()["magnet"], "-o", "inside", "--seed-for", "0", fleet=self.fleet)
        for packets in (self.dht_packets, self.lsd_packets):
            packets.setblocking(False)
            self.assertRaises(BlockingIOError, packets.recv, 2048)
            packets.close()
        # A program with a fleet file uses neither the DHT nor local discovery.
        attempts = [(way, words, fleet) for fleet in ("none", self.wrong) for way, words in self.ways().items()
                    if fleet == "none" or way not in ("dht", "lsd")]
        # Local discovery announces one port for all addresses. If the attempts raced for ports, a magnet link's own announce could
        # lead it to an attempt that has the manifest.
        running = [self.start(self.outsider, "get", *words, "-o", f"loot/{number}", "--timeout", "5s", "--json",
                              *(f"--listen={address}:{6881 + number}" for address in ("0.0.0.0", "[::]")), fleet=fleet)
                   for number, (_, words, fleet) in enumerate(attempts)]
        for (way, words, fleet), attempt in zip(attempts, running):
            with self.subTest(way, fleet=fleet):
                self.assertEqual(attempt.wait(), TIMED_OUT, attempt.output())
                if words[0].startswith("magnet"):
                    self.assertNotIn("weights", attempt.output())
        self.seed.wait_for(REFUSED_PEER)
        content = self.content.read_bytes()
        for path in filter(lambda path: path.is_file(), (self.folder / "loot").rglob("*")):
            stored = path.read_bytes()
            self.assertFalse(any(content[at:at + 64] in stored for at in range(0, len(content), 16384)), path)


if __name__ == "__main__":
    unittest.main()
