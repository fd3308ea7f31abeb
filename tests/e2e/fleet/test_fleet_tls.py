"""The encryption of a fleet, between its hosts and to its tracker."""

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
from fleet_support import FleetCase, derived
from shoal_testing import namespaces
from shoal_testing.capture import Capture
from shoal_testing.certificates import ED25519, make_certificate
from shoal_testing.clients import aria2, transmission
from shoal_testing.mock_http import MockHandler, MockServer
from shoal_testing.processes import PATIENCE, Background, run, wait_until
from shoal_testing.tools import program, tool

USAGE = 2
ED25519_PKCS8_PREFIX = bytes.fromhex("302e020100300506032b657004220420")


class FleetTls(FleetCase):
    def setUp(self) -> None:
        super().setUp()
        self.content = random_file(self.folder / "weights", MIB)
        self.peer = f"{self.origin.address}:6881"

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
        self.init("--tracker", self.tracker_url)
        self.start_tracker(self.fleet, "--tls-cert", "pem", "--tls-key", "key")
        self.seed()
        self.assert_gets(self.fleet, self.magnet)

    def test_with_the_profile_that_prefers_utp(self) -> None:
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

    def test_connections_without_a_handshake_do_not_use_up_the_descriptors(self) -> None:
        descriptors = 256
        self.create_torrent()
        seed = self.keep(Background([tool("prlimit"), f"--nofile={descriptors}", program("shoal"), "seed", "weights.torrent", "weights"],
                                    host=self.origin, **self.next_options(self.fleet)))
        seed.wait_for("listening on")
        with namespaces.inside(self.outsider.namespace):
            for first_bytes in (b"", b"\x16") * descriptors:
                self.enterContext(socket.create_connection((self.origin.address, 6881))).sendall(first_bytes)

        def has_accepted_all() -> bool:
            queues = [line.split()[1] for line in run([tool("ss"), "-Hltn", "sport = 6881"], self.origin).stdout.splitlines()]
            self.assertLess(len(os.listdir(f"/proc/{seed.process.pid}/fd")), descriptors)
            return set(queues) == {"0"}
        wait_until(has_accepted_all, "the seed has accepted all connections")
        self.assert_gets(self.fleet, "weights.torrent", "--peer", self.peer)

    def test_a_file_without_the_setting_means_tls(self) -> None:
        self.fleet.write_text(self.fleet.read_text().replace("format = 2", "format = 1").replace("tls = true\n", ""))
        self.seed()
        self.assert_gets(self.fleet, "weights.torrent", "--peer", self.peer)
        self.assertFalse(json.loads(self.init("--no-tls", "--json"))["tls"])
        self.fleet.write_text(self.fleet.read_text().replace("tls = false", 'tls = "no"'))
        self.assertIn("true or false", self.init("--add-secret", code=USAGE))

    def test_the_tracker_gets_no_token_or_name_in_plain_text(self) -> None:
        self.start_tracker(self.fleet)
        with Capture(self.member.namespace) as capture:
            self.start_daemon(self.origin, self.fleet)
            daemon = self.start_daemon(self.member, self.fleet, "--dormant-after", "1s", "--log-level", "debug")
            self.shoal(self.member, "publish", "llm/prod", "weights", "--no-wait", fleet=self.fleet)
            self.shoal(self.origin, "follow", "llm/prod", fleet=self.fleet)
            self.wait_for_release(self.origin, 1)
            run([program("torrentgen"), "create", "weights", "--announce", self.tracker_url.replace("http", "udp")], cwd=self.folder, check=True)
            self.shoal(self.member, "add", "weights.torrent", "--dir", self.folder)
            daemon.wait_for("torrent is dormant")
            self.assertRegex(self.shoal(self.member, "doctor", "weights.torrent", fleet=self.fleet), "tracker udp.*answers in")
            self.shoal(self.member, "fleet", "status", fleet=self.fleet)
            daemon.stop()
        private = [self.token("admin"), derived(self.fleet, "api"), derived(self.fleet, "announce"), "llm/prod", "weights"]
        self.assertEqual([text for text in private if text.encode() in capture.data], [])

    def test_other_programs_reach_the_tracker_with_or_without_tls(self) -> None:
        self.start_tracker(self.fleet)
        old = (self.operator / "tracker-ca.pem").rename(self.folder / "old.pem")
        self.init("--add-secret")
        for scheme, authorities in (("http", old), ("https", old), ("https", self.operator / "tracker-ca.pem")):
            done = run([tool("curl"), "-sSf", "--cacert", authorities, "--oauth2-bearer", self.token("read"),
                        f"{scheme}://{self.origin.address}:6969/metrics"], self.outsider)
            self.assertIn("shoal_tracker_swarms", done.stdout, done.stderr)
        strict = ssl.create_default_context(cafile=old)
        strict.verify_flags |= ssl.VERIFY_X509_STRICT  # the default from Python 3.13 on
        with namespaces.inside(self.outsider.namespace), socket.create_connection((self.origin.address, 6969)) as plain:
            self.assertEqual(strict.wrap_socket(plain, server_hostname=self.origin.address).version(), "TLSv1.3")

    def test_each_failure_at_the_trackers_port_is_explained(self) -> None:
        def assert_explained(cause: str, fleet: pathlib.Path, code: int) -> None:
            self.assertIn(cause, self.shoal(self.member, "channel", "list", fleet=fleet, code=code))
            self.start(self.member, "get", "weights.torrent", "-o", f"got{len(self.programs)}", fleet=fleet).wait_for(cause)

        self.create_torrent()
        at = (self.origin.address, 6969)
        make_certificate(self.folder / "pem", self.folder / "key", name="proxy", alt_name=f"IP:{self.origin.address}")
        with MockServer(MockHandler, at, self.origin, tls=(self.folder / "pem", self.folder / "key")):
            assert_explained("a proxy that terminates TLS", self.fleet, 4)
        with self.start_tracker("none"):
            assert_explained("answers without TLS", self.fleet, 4)
        old = self.distribute("old")
        self.init("--add-secret")
        self.init("--retire-secrets")
        self.start_tracker(self.fleet)
        assert_explained("has none of the secrets", old, USAGE)

    def test_a_clock_does_not_matter(self) -> None:
        self.start_tracker(self.fleet)
        self.seed()
        (self.folder / "shift").write_text(str(-50 * 365 * 86400))
        with unittest.mock.patch.dict(os.environ, LD_PRELOAD=str(program("libshifted_clock.so")), CLOCK_SHIFT=str(self.folder / "shift")):
            self.assert_gets(self.fleet, "weights.torrent")

    def admit_everyone(self) -> str:
        """Admits the network of the members too, and makes clients.torrent for the standard clients."""
        self.init("--admit", "lab=10.77.0.0/16")
        url = (self.operator / "lab.url").read_text().strip()
        run([program("torrentgen"), "create", "weights", "--piece-size", "64KiB", "--announce", url, "-o", "clients.torrent"], cwd=self.folder, check=True)
        return str(url)

    def test_admitted_clients_download_while_members_use_tls(self) -> None:
        self.admit_everyone()
        self.start_tracker(self.fleet)
        self.seed()
        torrent, content = self.folder / "clients.torrent", self.content.read_bytes()
        for name, options in (("plain", ()), ("obfuscated", ("--bt-require-crypto=true",))):
            run(aria2.command(torrent, self.folder / name, "--seed-time=0", *options), self.outsider, check=True)
            self.assertEqual((self.folder / name / "weights").read_bytes(), content)
        got = self.folder / "transmission" / "weights"
        with Background(transmission.command(torrent, got.parent, self.folder / "config"), self.folder / "transmission.log", self.outsider):
            wait_until(lambda: got.exists() and got.read_bytes() == content, "Transmission has the content")
        self.assert_gets(self.fleet, "weights.torrent", "--peer", self.peer)

    def test_a_member_dials_an_admitted_client(self) -> None:
        self.admit_everyone()
        self.create_torrent()
        seed = aria2.command("clients.torrent", self.folder, "--check-integrity=true", "--seed-ratio=0", "--listen-port=7000")
        self.enterContext(Background(seed, self.folder / "aria2.log", self.outsider, cwd=self.folder))
        wait_until(lambda: ":7000" in run([tool("ss"), "-Hltn"], self.outsider).stdout, "aria2 listens")
        self.shoal(self.member, "get", "weights.torrent", "--peer", f"{self.outsider.address}:7000", "-o", "got", "--seed-for", "0", fleet=self.fleet)
        self.assertEqual((self.folder / "got" / "weights").read_bytes(), self.content.read_bytes())

    def test_a_member_at_an_admitted_address_cannot_go_without_tls(self) -> None:
        self.admit_everyone()
        plain = self.distribute("plain")
        plain.write_text(plain.read_text().replace("tls = true", "tls = false"))
        seed = self.seed()
        with Capture(self.member.namespace) as capture:
            self.start(self.member, "get", "weights.torrent", "--peer", self.peer, "-o", "got", fleet=plain)
            seed.wait_for("it has a fleet file, but does not use TLS")
        self.assertFalse(capture.shows(self.content.read_bytes()))
