"""A cable that loses, delays, doubles and reorders packets: what the kernel's netem does, for where there is none.

It can also damage packets in a way that TCP's checksum misses. A program in the switch's namespace, `bad_cable.py ONE OTHER lose|damage|damage-once`,
carries every packet between two of its ports. Both must get whole packets, see whole_packets()."""

import contextlib
import ctypes
import fcntl
import heapq
import os
import random
import select
import socket
import struct
import sys
import time

from shoal_testing import namespaces
from shoal_testing.network import Host
from shoal_testing.processes import Background, run
from shoal_testing.tools import tool

LOST, DOUBLED, LATE = 0.02, 0.01, 0.1  # of all packets
DAMAGED = 0.005  # of the large packets
DAMAGED_ONCE = 1000  # the number of that large packet
DELAY, MORE_DELAY = 0.01, 0.05  # seconds at most, and for those that come late

_SIOCETHTOOL = 0x8946
_OFFLOADS = (0x17, 0x1f, 0x24)  # ETHTOOL_STXCSUM, ETHTOOL_STSO, ETHTOOL_SGSO


@contextlib.contextmanager
def bad_cable(network, card, log, kind):
    """Replaces the cable of a card within the block."""
    def switch(*lines):
        for line in lines:
            run([tool("ip"), "-n", network.switch, "link", *line.split()], check=True)

    inner, outer = f"{card.port}in", f"{card.port}out"
    switch(f"add {inner} up type veth peer name {outer}", f"set {outer} up")
    for namespace, port in ((card.namespace, card.name), (network.switch, outer)):
        with namespaces.inside(namespace):
            whole_packets(port)
    environment = {**os.environ, "PYTHONPATH": os.pathsep.join(sys.path)}
    with Background([sys.executable, "-Bm", __name__, card.port, inner, kind], log, Host(network.switch, 0), env=environment) as carrier:
        carrier.wait_for("carries")
        switch(f"set {card.port} nomaster", f"set {outer} master {card.bridge}")
        yield
    switch(f"del {inner}", f"set {card.port} master {card.bridge}")


def whole_packets(port):
    """Has the kernel finish packets before they leave by this port: else what we read are checksums that nobody has
    made yet, and packets of 64 KiB."""
    with socket.socket() as any_socket:
        for offload in _OFFLOADS:
            off = ctypes.create_string_buffer(struct.pack("II", offload, 0))
            fcntl.ioctl(any_socket, _SIOCETHTOOL, struct.pack("16sP", port.encode(), ctypes.addressof(off)))


def _open(port):
    raw = socket.socket(socket.AF_PACKET, socket.SOCK_RAW, socket.htons(3))  # ETH_P_ALL
    raw.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 8 << 20)
    raw.bind((port, 0))
    raw.setblocking(False)
    return raw


def _fates(source):
    """After how many seconds each copy of a packet goes on; none: it is lost."""
    if source.random() < LOST:
        return []
    delay = source.uniform(0, DELAY) + (source.uniform(0, MORE_DELAY) if source.random() < LATE else 0)
    return [delay, delay] if source.random() < DOUBLED else [delay]


def main():
    one, other, kind = sys.argv[1:]
    source = random.Random(one)
    ends = [_open(one), _open(other)]
    print("carries", flush=True)
    under_way, serial, large = [], 0, 0
    while True:
        patience = max(0, under_way[0][0] - time.monotonic()) if under_way else None
        for end in select.select(ends, [], [], patience)[0]:
            packet, (_, _, direction, *_) = end.recvfrom(1 << 16)
            if direction == socket.PACKET_OUTGOING:
                continue  # one of ours
            large += len(packet) > 1400
            if len(packet) > 1400 and {"damage": source.random() < DAMAGED, "damage-once": large == DAMAGED_ONCE}.get(kind):
                packet = packet[:-4] + packet[-2:] + packet[-4:-2]  # the checksum is a sum of 16-bit words, in any order
            for delay in _fates(source) if kind == "lose" else [0]:
                serial += 1
                heapq.heappush(under_way, (time.monotonic() + delay, serial, ends[end is ends[0]], packet))
        while under_way and under_way[0][0] <= time.monotonic():
            _, _, end, packet = heapq.heappop(under_way)
            try:
                end.send(packet)
            except OSError:
                pass  # the port is gone or full: lost too


if __name__ == "__main__":
    main()
