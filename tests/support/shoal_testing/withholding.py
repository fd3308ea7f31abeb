"""Transfers that cannot end before the test says so.

    with WithholdingSeed(torrent, content, folder, pieces=4) as seed:
        ...  # Start a download, wait for its four pieces, and act.
        seed.release()

`withheld_data` does the same in a network namespace, for senders that a test cannot replace, such as the origin of a push.
"""

import collections
import contextlib
import json
import pathlib
import re
import socket
import struct
import tempfile
import threading
import urllib.parse
import urllib.request

from .processes import PATIENCE, Background, free_port, run
from .tools import program, tool

_PROTOCOL = b"\x13BitTorrent protocol"
_HANDSHAKE_SIZE = 68
_REQUEST = b"\x06"  # BEP 3
_EXTENSION_HANDSHAKE = b"\x14\x00"  # BEP 10
_STRIPE_OFFER = b"\x14\x20"  # kStripesId in client/session/wire/wire.hpp


class WithholdingSeed:
    """A real `shoal seed` behind a proxy that delays the requests for all but the allowed pieces. Other messages pass at once.

    Peers reach it at `address`, which it also announces to the torrent's first tracker. It refuses encrypted connections.
    `pieces` and `stripe_pieces` are those of a first `allow`, `options` are for `shoal seed`, and its files go into `folder`.
    """

    def __init__(self, torrent, content, folder, *options, pieces=0, stripe_pieces=0):
        self._torrent, self._content, self._options = torrent, content, options
        self._folder = pathlib.Path(tempfile.mkdtemp(prefix="withholding-", dir=folder))
        self._lock = threading.RLock()
        self._limits = {False: pieces, True: stripe_pieces}  # by whether the port is a stripe's
        self._released = False
        self._allowed = collections.defaultdict(set)  # by the seed's port
        self._withheld = []  # (the seed's port, its connection, request), in the order of arrival
        self._proxy_ports = {}  # by the seed's port
        self._sockets = set()
        self._closed = threading.Event()

    def __enter__(self):
        # Without trackers and peer exchange, nobody learns the seed's own address.
        bare = self._folder / "bare.torrent"
        run([program("torrentgen"), "edit", self._torrent, "--no-announce", "-o", bare]).check_returncode()
        self.process = Background([program("shoal"), "seed", bare, self._content, "--listen", "127.0.0.1:0", "--no-dht", "--no-lsd", "--no-pex",
                                   *self._options], self._folder / "seed.log")
        try:
            self._seed_port = int(self.process.wait_for(r"listening on 127\.0\.0\.1:(\d+)").group(1))
            port = self._proxy_port(self._seed_port)
            self.address = f"127.0.0.1:{port}"
            self._join_swarm(port)
        except BaseException:
            self.stop()
            raise
        return self

    def __exit__(self, *_):
        self.stop()

    def allow(self, pieces=0, stripe_pieces=0):
        """Serves that many more pieces over ordinary connections, and in each stripe. They are the next ones that peers request."""
        with self._lock:
            self._limits[False] += pieces
            self._limits[True] += stripe_pieces
            withheld, self._withheld = self._withheld, []
            for request in withheld:
                self._request(*request)

    def release(self):
        """Serves everything from now on."""
        self._released = True
        self.allow()

    def stop(self):
        self._closed.set()
        with self._lock:
            _shut_down(*self._sockets)
        self.process.stop()

    def _join_swarm(self, port):
        shown = json.loads(run([program("torrentgen"), "show", "--json", self._torrent]).stdout)
        if not shown["trackers"]:
            return
        info_hash = bytes.fromhex(shown.get("info_hash_v1") or shown["info_hash_v2"])[:20]
        url = shown["trackers"][0][0] + "?" + urllib.parse.urlencode(
            {"info_hash": info_hash, "peer_id": f"-XX0001-{port:012}", "port": port, "uploaded": 0, "downloaded": 0, "left": 0, "compact": 1})

        def announce():
            with urllib.request.urlopen(url, timeout=PATIENCE) as answer:
                return answer.read()

        def repeat():
            while not self._closed.wait(2):  # shorter than the interval of any test's tracker
                announce()

        assert b"failure reason" not in (answer := announce()), answer
        _in_background(repeat)

    def _proxy_port(self, seed_port):
        with self._lock:
            if seed_port not in self._proxy_ports:
                self._proxy_ports[seed_port] = free_port()
                _in_background(self._accept, socket.create_server(("127.0.0.1", self._proxy_ports[seed_port])), seed_port)
            return self._proxy_ports[seed_port]

    @contextlib.contextmanager
    def _until_stop(self, connection):
        with connection:
            with self._lock:
                self._sockets.add(connection)
                if self._closed.is_set():
                    _shut_down(connection)
            try:
                yield connection
            finally:
                with self._lock:
                    self._sockets.remove(connection)

    def _accept(self, listener, seed_port):
        with self._until_stop(listener):
            while True:
                _in_background(self._serve, listener.accept()[0], seed_port)

    def _serve(self, peer, seed_port):
        with self._until_stop(peer):
            if peer.recv(len(_PROTOCOL), socket.MSG_PEEK | socket.MSG_WAITALL) != _PROTOCOL:
                return  # The peer tries again without encryption.
            with self._until_stop(socket.create_connection(("127.0.0.1", seed_port))) as seed:
                answers = _in_background(_relay, seed, peer, lambda message: self._from_seed(peer, message))
                try:
                    _relay(peer, seed, lambda message: self._from_peer(seed_port, seed, message))
                finally:
                    answers.join()

    def _from_seed(self, peer, message):
        if message.startswith(_STRIPE_OFFER):
            head, ports = message[:3], struct.iter_unpack("!H", message[3:])
            message = head + b"".join(struct.pack("!H", self._proxy_port(port)) for port, in ports)
        _send(peer, message)

    def _from_peer(self, seed_port, seed, message):
        with self._lock:
            if message.startswith(_REQUEST):
                self._request(seed_port, seed, message)
            else:
                _send(seed, message)

    def _request(self, seed_port, seed, message):
        piece, allowed = message[1:5], self._allowed[seed_port]
        if self._released or len(allowed) < self._limits[seed_port != self._seed_port]:
            if seed.fileno() != -1:  # The requests of a closed connection use up no allowance.
                allowed.add(piece)
        if piece in allowed:
            with contextlib.suppress(OSError):
                _send(seed, message)
        else:
            self._withheld.append((seed_port, seed, message))


def _in_background(function, *args):
    def until_disconnected():
        with contextlib.suppress(OSError):
            function(*args)

    thread = threading.Thread(target=until_disconnected, daemon=True)
    thread.start()
    return thread


def _relay(source, target, forward):
    """Copies the handshake and passes each message to `forward`, without its length, until either side closes."""
    try:
        target.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        with source.makefile("rb") as stream:
            target.sendall(stream.read(_HANDSHAKE_SIZE))
            while len(prefix := stream.read(4)) == 4:
                size = int.from_bytes(prefix, "big")
                if len(message := stream.read(size)) < size:
                    return
                if message.startswith(_EXTENSION_HANDSHAKE):
                    # With the other's listening port, either side could connect past the proxy.
                    message = re.sub(rb"1:pi\d+e", b"", message)
                forward(message)
    finally:
        _shut_down(source, target)


def _send(connection, message):
    connection.sendall(len(message).to_bytes(4, "big") + message)


def _shut_down(*connections):
    for connection in connections:
        with contextlib.suppress(OSError):
            connection.shutdown(socket.SHUT_RDWR)


@contextlib.contextmanager
def withheld_data(host, after):
    """Within the block, `host` drops the large packets of each connection that has carried `after` bytes. Control messages are small and pass.

    TCP doubles its retransmission timeout meanwhile, so the transfer may pause for as long again after the block.
    """
    run([tool("nft"), "add table inet withheld; add chain inet withheld in { type filter hook input priority 0; }; "
                      f"add rule inet withheld in meta length > 4096 ct bytes > {after} drop"], host).check_returncode()
    try:
        yield
    finally:
        run([tool("nft"), "delete table inet withheld"], host).check_returncode()
