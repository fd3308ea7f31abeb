"""The additional ports of a shoal with several network threads, and what the kernel says was sent over them."""

import re
import socket
import threading

from shoal_testing.processes import free_port, run, wait_until
from shoal_testing.tools import tool


def consecutive_ports(count):
    """Returns free loopback ports, reserved in the same way as free_port() reserves one."""
    while True:
        first = free_port()
        marks = []
        try:
            for port in range(first + 1, first + count):
                marks.append(socket.socket(socket.AF_UNIX))
                marks[-1].bind(f"\0shoal-test-port-{port}")
                with socket.socket() as tcp, socket.socket(type=socket.SOCK_DGRAM) as udp:
                    tcp.bind(("127.0.0.1", port))
                    udp.bind(("127.0.0.1", port))
        except OSError:
            for mark in marks:
                mark.close()
            continue
        for mark in marks:
            mark.detach()
        return range(first, first + count)


class ExtraPorts:
    """Samples the connections that were accepted on `count` ports, until the test ends. `options` make a shoal use those ports."""

    def __init__(self, test, count, host=None):
        self.ports = consecutive_ports(count)
        self.options = ("--network-threads", str(count), "--extra-ports", str(self.ports[0]))
        self._host = host
        self._sent = {}  # by port and peer
        self._ended = threading.Event()
        sampler = threading.Thread(target=self._sample)
        sampler.start()
        test.addCleanup(sampler.join)
        test.addCleanup(self._ended.set)

    def connections(self):
        """Returns the bytes that each open connection has sent, by port and peer."""
        lines = run([tool("ss"), "-HOtin", "state", "established", f"sport >= :{self.ports[0]} and sport <= :{self.ports[-1]}"],
                    host=self._host).stdout.splitlines()
        found = {}
        for line in lines:
            local, peer = line.split()[2:4]
            sent = re.search(r"bytes_acked:(\d+)", line)
            found[int(local.rpartition(":")[2]), peer] = int(sent.group(1)) if sent else 0
        return found

    def sent(self):
        """Returns the bytes that each port has sent, up to the last sample of each connection."""
        samples = self._sent.copy()
        return [sum(sent for (own, _), sent in samples.items() if own == port) for port in self.ports]

    def wait_for_transfer(self, size=1 << 18):
        """Waits until every port has sent `size` more bytes."""
        before = self.sent()
        wait_until(lambda: all(now - then >= size for now, then in zip(self.sent(), before)), "a transfer on every extra port")

    def _sample(self):
        while not self._ended.wait(0.1):
            self._sent.update(self.connections())
