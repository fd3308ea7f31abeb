"""What a transfer reports when the network keeps its content away."""

import re
import unittest

from diagnosis_support import OnNetwork
from shoal_testing import content
from shoal_testing.network import flat
from shoal_testing.processes import run, wait_until
from shoal_testing.programs import NO_DISCOVERY, Daemon, Tracker
from shoal_testing.sshd import DISK, Cluster
from shoal_testing.tools import program

ONLY_SMALL = r"10\.0\.0\.2:\d+ has not answered requests for \S+, and only small packets have ever arrived from it"
LOST = r"large packets to 10\.1\.0\.2:22 are lost, while small ones arrive \(this machine sends up to 9000 bytes\)"


def black_hole(network):
    """The hosts use jumbo frames, which the router's first card drops without an ICMP message."""
    router = network.add_router()
    for number, host in enumerate(network.hosts):
        router.add_card(f"zone{number}", f"10.{number}.0.1/24", mtu=9000 if number else 1500)
        host.add_card(f"zone{number}", f"10.{number}.0.2/24", mtu=9000)
        # A veth passes on a batch of segments whatever their size.
        host.setup += ["link set eth0 gso_max_segs 1", f"route add default via 10.{number}.0.1"]


class LostPackets(OnNetwork):
    def test_get_names_the_peer(self):
        origin, host = self.build(2, black_hole)
        self.make_torrent()
        self.seed(origin)
        self.get(host, "--peer", f"{origin.address}:6881", "--json").wait_for(f'"stalled":"{ONLY_SMALL}')

    def test_the_status_of_a_daemon_names_the_peer(self):
        origin, host = self.build(2, black_hole)
        self.make_torrent("-a", self.enterContext(Tracker(host=origin)).announce_url)
        self.seed(origin)
        daemon = self.enterContext(Daemon(self.folder / "state", self.folder / "target", *NO_DISCOVERY, host=host))
        rpc = ("--rpc", daemon.rpc_address)
        run([program("shoal"), "add", self.torrent, *rpc], host).check_returncode()
        wait_until(lambda: re.search(ONLY_SMALL, run([program("shoal"), "status", "1", *rpc], host).stdout), "the reason")

    def test_push_names_the_ssh_connection(self):
        cluster = self.enterContext(Cluster(self.folder, 1, layout=black_hole))
        source = content.folder_of_real_files(self.folder / "dataset", count=100)  # its manifest needs a large packet
        done = run([program("shoal"), "push", source, "--to", DISK, "--hosts", "node1", "--timeout", "20s"], cluster.control)
        self.assertNotEqual(done.returncode, 0)
        self.assertRegex(done.stderr, "shoal: node1: .*" + LOST)
        self.assertNotIn("--timeout", done.stderr)


class ExcludedPeers(OnNetwork):
    def test_get_names_the_option_and_the_peer(self):
        origin, host = self.build(2, flat)
        self.make_torrent("-a", self.enterContext(Tracker(host=origin)).announce_url)
        self.seed(origin, "--no-lsd")
        get = self.get(host, "--no-lsd", "--peers-from", "10.99.0.0/24", "--json")
        get.wait_for(f'"stalled":"--peers-from excludes the only known peer, {origin.address}:6881')

    def test_the_timeout_does_not_blame_the_seed(self):
        origin, host = self.build(2, flat)
        self.make_torrent()
        get = self.get(host, "--peer", f"{origin.address}:6881", "--peers-from", "10.99.0.0/24", "--timeout", "3s")
        self.assertEqual(get.wait(), 4)
        self.assertIn(f"timed out: --peers-from excludes the only known peer, {origin.address}:6881\n", get.output())


if __name__ == "__main__":
    unittest.main()
