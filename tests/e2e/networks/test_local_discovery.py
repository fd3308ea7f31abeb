"""Local discovery (BEP 14) on hosts with several cards and no route for multicast."""

import re
import socket
import struct
import unittest

from diagnosis_support import OnNetwork
from shoal_testing import clients, namespaces
from shoal_testing.processes import PATIENCE, Background, run, wait_until
from shoal_testing.programs import Daemon
from shoal_testing.tools import program, tool

GROUP = "239.192.152.143"


def shared_second_card(prefix, bits):
    """Each host's default route leads to a network of its own."""
    def layout(network):
        for number, host in enumerate(network.hosts, 1):
            host.add_card(f"own{number}", f"10.{number}.0.2/24")
            host.add_card("shared", prefix and f"{prefix}{number}/{bits}")
            host.setup.append(f"route add default via 10.{number}.0.1")
    return layout


IPV4 = shared_second_card("10.99.0.", 24)


class LocalDiscovery(OnNetwork):
    def listen(self, host):
        """Returns a socket that receives the announces on the host's second card."""
        with namespaces.inside(host.namespace):
            listener = self.enterContext(socket.socket(type=socket.SOCK_DGRAM))
        listener.bind((GROUP, 6771))
        membership = struct.pack("4s4s", socket.inet_aton(GROUP), socket.inet_aton(host.cards[1].address))
        listener.setsockopt(socket.IPPROTO_IP, socket.IP_ADD_MEMBERSHIP, membership)
        listener.settimeout(PATIENCE)
        return listener

    def assert_finds(self, origin, host):
        self.make_torrent()
        self.seed(origin)
        self.assert_arrives(self.get(host))

    def test_uses_a_card_without_the_default_route(self):
        self.assert_finds(*self.build(2, IPV4))

    def test_uses_ipv6(self):
        self.assert_finds(*self.build(2, shared_second_card("fd99::", 64)))

    def test_uses_loopback(self):
        host, _ = self.build(2, lambda network: network.hosts[1].add_card("unused"))
        self.assert_finds(host, host)

    def test_follows_an_address_that_comes_late(self):
        origin, host = self.build(2, shared_second_card(None, 0))
        self.make_torrent()
        self.seed(origin)
        get = self.get(host, "--json")
        get.wait_for("no peers found")
        for number, one in enumerate((origin, host), 1):
            run([tool("ip"), "address", "add", f"10.99.0.{number}/24", "dev", "eth1"], one).check_returncode()
        self.assert_arrives(get)

    def test_announces_from_the_address_of_listen_and_repeats_it(self):
        origin, host = self.build(2, IPV4)
        run([tool("ip"), "address", "add", "10.99.0.77/24", "dev", "eth1"], origin).check_returncode()
        listener = self.listen(host)
        self.make_torrent()
        self.seed(origin, "--listen", "10.99.0.77:7000", "--profile", "internet")
        for _ in range(3):
            packet, (sender, _) = listener.recvfrom(1500)
            self.assertEqual(sender, "10.99.0.77")
            self.assertIn(b"\r\nPort: 7000\r\n", packet)

    def test_announces_no_private_or_paused_torrent(self):
        origin, host = self.build(2, IPV4)
        listener = self.listen(host)
        daemon = self.enterContext(Daemon(self.folder / "state", self.folder / "downloads", "--no-dht", host=origin))

        def add(name, *options, paused=False):
            data = self.folder / name
            data.write_text(name)
            info_hash = clients.make_torrent(data, self.folder / f"{name}.torrent", *options)
            run([program("shoal"), "add", self.folder / f"{name}.torrent", *["--paused"] * paused, "--rpc", daemon.rpc_address],
                origin).check_returncode()
            return info_hash

        def next_hashes(count):
            return {re.search(rb"Infohash: (\w+)", listener.recv(1500))[1].decode() for _ in range(count)}

        add("private", "--private", "-a", "http://127.0.0.1:1/announce")
        paused = add("paused", paused=True)
        public = add("public")
        self.assertEqual(next_hashes(3), {public})
        run([program("shoal"), "resume", paused, "--rpc", daemon.rpc_address], origin).check_returncode()
        wait_until(lambda: next_hashes(1) == {paused}, "the announce of the resumed torrent")

    def test_aria2_understands_the_announces(self):
        origin, host = self.build(2, IPV4)
        self.make_torrent()
        # A seed of aria2 announces once, before the download starts, and connects to those whose announces it receives.
        self.enterContext(Background(
            [tool("aria2c"), "--no-conf", "--enable-dht=false", "--bt-enable-lpd", "--bt-lpd-interface=eth1", "--seed-ratio=0",
             "--check-integrity", "--log=-", "--log-level=info", "--dir", self.folder, self.torrent],
            self.folder / "aria2.log", origin)).wait_for("Sending LPD message is complete")
        self.assert_arrives(self.get(host))


if __name__ == "__main__":
    unittest.main()
