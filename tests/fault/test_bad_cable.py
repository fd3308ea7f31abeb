"""The fleet test's bad cables lose packets, which TCP repairs, or damage them, which it does not notice."""

import pathlib
import random
import socket
import tempfile
import threading
import unittest

from shoal_testing import namespaces
from shoal_testing.bad_cable import bad_cable
from shoal_testing.network import Network


class Cable(unittest.TestCase):
    def setUp(self):
        self.network = self.enterContext(Network(2, prefix="shoalcable"))
        folder = self.enterContext(tempfile.TemporaryDirectory(prefix="shoal-cable-"))
        self.log = pathlib.Path(folder) / "cable.log"

    def cable(self, kind):
        return bad_cable(self.network, self.network.hosts[1].cards[0], self.log, kind)

    def carry(self, content):
        """What arrives of it."""
        here, there = self.network.hosts
        with namespaces.inside(here.namespace):
            server = socket.create_server((here.address, 7000))
        with namespaces.inside(there.namespace):
            sender = socket.create_connection((here.address, 7000), 60)
        with server, sender, server.accept()[0] as receiver:
            thread = threading.Thread(target=lambda: (sender.sendall(content), sender.shutdown(socket.SHUT_WR)))
            thread.start()
            with receiver.makefile("rb") as arriving:
                arrived = arriving.read()
            thread.join()
        with namespaces.inside(there.namespace):
            counters = pathlib.Path("/proc/thread-self/net/snmp").read_text().splitlines()
        names, values = (line.split() for line in counters if line.startswith("Tcp:"))
        self.sent_again = int(values[names.index("RetransSegs")])
        return arrived

    def test_it_loses_packets_and_tcp_brings_them_all(self):
        content = random.Random(1).randbytes(1 << 20)
        self.assertEqual(self.carry(content), content)
        before = self.sent_again
        with self.cable("lose"):
            self.assertEqual(self.carry(content), content)
        self.assertGreater(self.sent_again, before)
        self.assertEqual(self.carry(content), content)

    def test_damage_passes_the_checksum(self):
        content = random.Random(1).randbytes(4 << 20)
        with self.cable("damage"):
            arrived = self.carry(content)
        self.assertEqual(len(arrived), len(content))
        self.assertTrue(arrived != content)
