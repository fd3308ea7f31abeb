"""Records the frames of a test host, as someone on the network path sees them."""

import socket
import threading

from . import namespaces

_ETH_P_ALL = 3
_SO_RCVBUFFORCE = 33


class Capture:
    """A context manager. Afterwards, `data` has all frames that passed the interface in that namespace."""

    def __init__(self, namespace: str, interface: str = "eth0") -> None:
        with namespaces.inside(namespace):
            self._socket = socket.socket(socket.AF_PACKET, socket.SOCK_RAW)
            self._socket.setsockopt(socket.SOL_SOCKET, _SO_RCVBUFFORCE, 128 << 20)
            self._socket.bind((interface, _ETH_P_ALL))
        self._socket.settimeout(0.05)
        self._ended = threading.Event()
        self._reader = threading.Thread(target=self._read)
        self.data = bytearray()

    def __enter__(self) -> "Capture":
        self._reader.start()
        return self

    def __exit__(self, *_: object) -> None:
        self._ended.set()
        self._reader.join()
        self._socket.close()

    def shows(self, content: bytes) -> bool:
        """Whether any of 64 samples of the content can be read."""
        return any(content[at:at + 32] in self.data for at in range(0, len(content) - 32, len(content) // 64))

    def _read(self) -> None:
        while True:
            ended = self._ended.is_set()
            try:
                self.data += self._socket.recv(1 << 17)
            except TimeoutError:
                if ended:
                    return
