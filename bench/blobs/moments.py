"""When a host that downloads one blob does what, by the packets that it sends and receives. Any client can be watched so."""

import socket
import struct
import time

from shoal_testing import namespaces

MOMENTS = {"announces": "it dials the tracker", "answered": "the tracker has answered", "dials": "it dials the peer",
           "connected": "it is connected", "greeted": "the peer's handshake is here", "first_block": "the first block arrives",
           "last_block": "the last block is here"}
_ALL_PROTOCOLS = 3
_SO_TIMESTAMP = 29
_SO_RCVBUFFORCE = 33
_SYN = 2
_HEADERS = 128  # bytes that are read of a packet
_BLOCK = 1000  # bytes: the other messages are shorter


class Capture:
    """The kernel keeps the packets until moments() reads them, so watching takes next to nothing from what is watched."""

    def __init__(self, host, origin, tracker_port, size):
        self._origin, self._tracker_port = socket.inet_aton(origin.address), tracker_port
        with namespaces.inside(host.namespace):
            self._socket = socket.socket(socket.AF_PACKET, socket.SOCK_DGRAM, socket.htons(_ALL_PROTOCOLS))
        self._socket.setsockopt(socket.SOL_SOCKET, _SO_TIMESTAMP, 1)
        self._socket.setsockopt(socket.SOL_SOCKET, _SO_RCVBUFFORCE, min(4 * size + (16 << 20), 1 << 30))
        self._socket.setblocking(False)
        self._begin = time.time()

    def close(self):
        self._socket.close()

    def moments(self):
        """Seconds since the capture began, by the names of MOMENTS. What was not seen over TCP is left out."""
        seen = {}
        for when, outgoing, port, flags, payload in self._segments():
            if port == self._tracker_port:
                names = ["announces"] if outgoing else ["answered"] if payload else []
            elif flags & _SYN:
                names = ["dials" if outgoing else "connected"]
            else:
                names = [] if outgoing or not payload else ["greeted"]
                if not outgoing and payload >= _BLOCK:
                    names.append("first_block")
                    seen["last_block"] = when
            for name in names:
                seen.setdefault(name, when)
        return seen

    def _segments(self):
        """Of TCP to and from the origin's machine: seconds, whether it was sent, the port there, flags, bytes of payload."""
        while True:
            try:
                packet, notes, _, _ = self._socket.recvmsg(_HEADERS, socket.CMSG_SPACE(16))
            except BlockingIOError:
                return
            if packet[0] >> 4 != 4 or packet[9] != socket.IPPROTO_TCP or self._origin not in (packet[12:16], packet[16:20]):
                continue
            seconds, micros = struct.unpack("ll", notes[0][2])
            start = (packet[0] & 15) * 4
            source, target, offset, flags = struct.unpack_from("!HH8xBB", packet, start)
            outgoing = packet[16:20] == self._origin
            payload = int.from_bytes(packet[2:4], "big") - start - (offset >> 4) * 4
            yield seconds + micros / 1e6 - self._begin, outgoing, target if outgoing else source, flags, payload
