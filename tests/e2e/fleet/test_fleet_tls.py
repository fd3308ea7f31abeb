"""A fleet that was set up with `shoal init --tls`."""

import hashlib
import hmac
import json
import os
import pathlib
import re
import socket
import ssl
import tomllib
import unittest.mock

from client_support import MIB, random_file
from fleet_support import FleetCase
from shoal_testing import namespaces
from shoal_testing.capture import Capture
from shoal_testing.certificates import ED25519, make_certificate
from shoal_testing.processes import PATIENCE, Background, run, wait_until
from shoal_testing.tools import program, tool

USAGE = 2
ED25519_PKCS8_PREFIX = bytes.fromhex("302e020100300506032b657004220420")


class FleetTls(FleetCase):
    def setUp(self) -> None:
        super().setUp()
        self.content = random_file(self.folder / "weights", MIB)
        self.peer = f"{self.origin.address}:6881"
        self.init("--tls")

    def init(self, *words: str, code: int = 0) -> str:
        return str(self.shoal(self.origin, "init", "-o", self.fleet.parent, *words, code=code))

    def change(self, option: str, *running: Background) -> None:
        def reloads() -> list[int]:
            return [one.output().count("fleet file reloaded") for one in running]
        before = reloads()
        self.init(option)
        wait_until(lambda: all(now > then for now, then in zip(reloads(), before)), "all have read the file")

    def create_torrent(self) -> str:
        done = run([program("torrentgen"), "create", "weights", "--piece-size", "64KiB", "--announce", self.tracker_url, "--json"], cwd=self.folder)
        return str(json.loads(done.stdout)["magnet"])

    def seed(self, *options: str) -> Background:
        self.magnet = self.create_torrent()
        seed: Background = self.start(self.origin, "seed", "weights.torrent", "weights", *options, fleet=self.fleet)
        seed.wait_for("listening on")
        return seed

    def assert_gets(self, fleet: pathlib.Path, *words: str) -> None:
        target = self.folder / f"got{len(self.outputs)}"
        with Capture(self.member.namespace) as capture:
            self.shoal(self.member, "get", *words, "-o", target, "--seed-for", "0", "--timeout", f"{PATIENCE:.0f}s", fleet=fleet)
        self.assertEqual((target / "weights").read_bytes(), self.content.read_bytes())
        self.assertGreater(len(capture.data), MIB)
        self.assertFalse(capture.shows(self.content.read_bytes()))

    def test_a_seed_stops_in_order_during_handshakes(self) -> None:
        # The C library then overwrites freed memory.
        with unittest.mock.patch.dict(os.environ, GLIBC_TUNABLES="glibc.malloc.tcache_count=0:glibc.malloc.perturb=165"):
            seed = self.seed()
        with namespaces.inside(self.member.namespace):
            for _ in range(5):
                self.enterContext(socket.create_connection((self.origin.address, 6881))).sendall(b"\x16")
        self.assert_gets(self.fleet, "weights.torrent", "--peer", self.peer)  # it has accepted the earlier connections by then
        self.assertEqual(seed.stop(), 0)

    def test_running_services_follow_the_file(self) -> None:
        self.init("--no-tls")
        self.start_tracker(self.fleet)
        daemons = [self.start_daemon(host, self.fleet) for host in (self.origin, self.member)]
        for number, option in enumerate(("--tls", "--no-tls"), 1):
            self.change(option, *daemons)
            content = random_file(self.folder / "model" / "part", MIB, seed=10 + number).read_bytes()
            with Capture(self.member.namespace) as capture:
                self.shoal(self.origin, "publish", "llm/prod", "model", fleet=self.fleet)
                if number == 1:
                    self.shoal(self.member, "follow", "llm/prod", fleet=self.fleet)
                self.wait_for_release(self.member, number)
            self.assertGreater(len(capture.data), MIB)
            self.assertEqual(capture.shows(content), option == "--no-tls")
            self.assertIn("0.0.0.0:6881", run([tool("ss"), "-Hltn"], self.origin).stdout)

    def test_one_secret_in_common_is_enough(self) -> None:
        seed = self.seed()
        old = self.distribute("old")
        self.change("--add-secret", seed)
        both = self.distribute("both")
        self.assert_gets(old, "weights.torrent", "--peer", self.peer)
        self.change("--retire-secrets", seed)
        self.assert_gets(both, "weights.torrent", "--peer", self.peer)
        self.start(self.outsider, "get", "weights.torrent", "--peer", self.peer, "-o", "late", fleet=old).wait_for("TLS handshake failed")

    def test_a_magnet_link_with_an_https_tracker(self) -> None:
        make_certificate(self.folder / "pem", self.folder / "key", name="tracker", alt_name=f"IP:{self.origin.address}", algorithm=ED25519)
        self.enterContext(unittest.mock.patch.dict(os.environ, SSL_CERT_FILE=str(self.folder / "pem")))
        self.tracker_url = f"https://{self.origin.address}:6969/announce"
        self.fleet = self.folder / "https" / "fleet.toml"
        self.init("--tls", "--tracker", self.tracker_url)
        self.start_tracker(self.fleet, "--tls-cert", "pem", "--tls-key", "key")
        self.seed()
        self.assert_gets(self.fleet, self.magnet)

    def test_over_utp(self) -> None:
        self.seed("--profile", "internet")
        self.assert_gets(self.fleet, "weights.torrent", "--peer", self.peer, "--profile", "internet")

    def test_a_peer_wakes_a_dormant_torrent(self) -> None:
        self.create_torrent()
        daemon = self.start_daemon(self.origin, self.fleet, "--dormant-after", "1s", "--log-level", "debug")
        self.shoal(self.origin, "add", "weights.torrent", "--dir", self.folder)
        daemon.wait_for("torrent is dormant")
        self.assert_gets(self.fleet, "weights.torrent", "--peer", self.peer)

    def test_the_ports_survive_a_new_address_and_the_end_of_tls(self) -> None:
        def listens_on(*addresses: str) -> bool:
            return all(run([tool("bash"), "-c", f": </dev/tcp/{address}/6881"], self.member).returncode == 0 for address in addresses)
        daemon = self.start_daemon(self.origin, self.fleet)
        run([tool("ip"), "address", "add", "10.77.9.9/16", "dev", "eth0"], self.origin).check_returncode()
        daemon.wait_for("listening for peers address=10.77.9.9:6881")
        self.assertTrue(listens_on(self.origin.address, "10.77.9.9"))
        self.change("--no-tls", daemon)
        wait_until(lambda: daemon.output().count("listening for peers address=10.77.9.9:6881") == 2, "it has opened its plain ports")
        self.assertTrue(listens_on(self.origin.address, "10.77.9.9"))

    def test_a_certificate_with_only_the_right_name_is_refused(self) -> None:
        """The name is visible on the path. Even the authorities that the host trusts for HTTPS do not count."""
        def derive(key: bytes, label: bytes) -> bytes:
            return hmac.digest(key, label, hashlib.sha256)
        peer_key = derive(tomllib.loads(self.fleet.read_text())["secrets"][0].encode(), b"shoal fleet 1 peer")
        make_certificate(self.folder / "pem", self.folder / "key", name=derive(peer_key, b"shoal tls 1 name").hex(), algorithm=ED25519)
        self.enterContext(unittest.mock.patch.dict(os.environ, SSL_CERT_FILE=str(self.folder / "pem")))
        self.seed()

        def connect(*options: str) -> str:
            # A handshake for no torrent makes the host close a connection that it has accepted.
            done = self.outsider.run([tool("openssl"), "s_client", "-connect", self.peer, "-requestCAfile", "pem", "-ign_eof", *options],
                                     input="\x13BitTorrent protocol" + "x" * 48, cwd=self.folder, capture_output=True, text=True, timeout=PATIENCE)
            return str(done.stdout + done.stderr)
        self.assertRegex(connect("-cert", "pem", "-key", "key"), "alert unknown ca")
        self.assertRegex(connect("-tls1_2"), "alert protocol version")
        anonymous = connect()
        self.assertRegex(anonymous, "alert certificate required")
        (self.folder / "member.pem").write_text(re.findall("(?s)-----BEGIN.*END CERTIFICATE-----", anonymous)[0])
        (self.folder / "member.der").write_bytes(ED25519_PKCS8_PREFIX + derive(peer_key, b"shoal tls 1 key"))
        accepted = connect("-cert", "member.pem", "-key", "member.der", "-keyform", "DER")
        self.assertIn("TLS_AES_", accepted)
        self.assertNotIn("alert", accepted)

        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(self.folder / "pem", self.folder / "key")
        with namespaces.inside(self.outsider.namespace), socket.create_server(("", 7000)) as server:
            server.settimeout(PATIENCE)
            self.start(self.member, "get", "weights.torrent", "--peer", f"{self.outsider.address}:7000", "-o", "got", fleet=self.fleet)
            with self.assertRaisesRegex(ssl.SSLError, "unknown ca"):
                context.wrap_socket(server.accept()[0], server_side=True)

    def test_a_connection_without_a_handshake_is_closed(self) -> None:
        self.seed()
        with namespaces.inside(self.outsider.namespace), socket.create_connection((self.origin.address, 6881), 15 + PATIENCE) as idle:
            self.assertEqual(idle.recv(1), b"")

    def test_the_file_and_standard_clients(self) -> None:
        self.assertEqual(tomllib.loads(self.fleet.read_text())["format"], 2)
        self.assertIn("--no-tls", self.init("--admit", "nas=10.77.0.50", code=USAGE))
        self.assertFalse(json.loads(self.init("--no-tls", "--json"))["tls"])
        self.init("--admit", "nas=10.77.0.50")
        self.assertIn("--revoke", self.init("--tls", code=USAGE))
        plain = self.fleet.read_text()
        for value, message in (("true", "cannot join"), ('"yes"', "true or false")):
            self.fleet.write_text(plain.replace("format = 1", f"format = 2\ntls = {value}"))
            self.assertIn(message, self.init("--add-secret", code=USAGE))
