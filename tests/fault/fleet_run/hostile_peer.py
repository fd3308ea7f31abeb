"""A peer that means no good, as a program of its own: `hostile_peer.py KIND SEED INFO_HASH PIECES ADDRESS TRACKER [VICTIM...]`.

It announces itself as a seed, accepts whoever comes, and dials the victims. KIND:
  wrong     claims everything, and sends wrong data
  lacks     claims everything, and never sends a block
  garbage   shakes hands, also for the extensions, and sends noise in every message, also in those that the victim names
  takes     claims nothing, asks for everything, and gives nothing
  stalls    sends half of each block
  crowd     a thousand connections to the first victim that say nothing
  guests    a thousand that shake hands, are interested and ask for nothing; whoever is hung up on comes back"""

import contextlib
import os
import random
import re
import socket
import struct
import sys
import threading
import time
import urllib.parse
import urllib.request

PORT = 7999
BLOCK = 16384
CHOKE, UNCHOKE, INTERESTED, HAVE, BITFIELD, REQUEST, PIECE = 0, 1, 2, 4, 5, 6, 7
HAVE_ALL, HAVE_NONE, EXTENDED = 14, 15, 20
WITH_EXTENSIONS = bytes([0, 0, 0, 0, 0, 0x10, 0, 0x04])  # the reserved bits of BEP 10 and BEP 6


def exactly(connection, count):
    data = b""
    while len(data) < count:
        more = connection.recv(count - len(data))
        if not more:
            raise ConnectionError("closed")
        data += more
    return data


def message(kind, payload=b""):
    return struct.pack(">IB", 1 + len(payload), kind) + payload


def receive(connection):
    return exactly(connection, struct.unpack(">I", exactly(connection, 4))[0])


def bencode(value):
    if isinstance(value, int):
        return b"i%de" % value
    if isinstance(value, list):
        return b"l" + b"".join(map(bencode, value)) + b"e"
    if isinstance(value, dict):
        return b"d" + b"".join(bencode(key.encode()) + bencode(value[key]) for key in sorted(value)) + b"e"
    return b"%d:%s" % (len(value), value)


class Garbage:
    """What is said on one connection. A victim hangs up at the first message that it cannot bear, so each connection
    spoils one thing only: what comes before is right, and the noise gets as far as the code that reads it."""

    OURS = ("shoal_origins", "shoal_slots", "shoal_zone", "shoal_item", "ut_pex", "ut_metadata", "lt_donthave", "upload_only")
    KEYS = {"ut_pex": ("added", "added.f", "added6", "added6.f", "dropped", "dropped6"),
            "ut_metadata": ("msg_type", "piece", "total_size")}
    # Bytes that follow the kind: have, request, cancel, and suggest, have all, have none, reject and allowed fast of BEP 6.
    SIZES = {4: 4, 6: 12, 8: 12, 13: 4, 14: 0, 15: 0, 16: 12, 17: 4}

    def __init__(self, noise, pieces):
        self.noise, self.pieces = noise, pieces

    @staticmethod
    def announced(handshake):
        """The ids by name in the "m" of an extension handshake."""
        listed = handshake.partition(b"1:md")[2].partition(b"ee")[0] + b"e"
        return {name.decode(): int(number) for name, number in re.findall(rb"\d+:(\w+?)i(\d+)e", listed)}

    def number(self):
        return self.noise.choice([-1, 0, 1, 2, self.noise.randrange(self.pieces), self.pieces, 255, 256, 2**31 - 1, 2**31, 2**63 - 1, -2**63])

    def value(self):
        text = self.noise.randbytes(self.noise.choice([0, 1, 4, 6, 8, 18, 60, 61, 1201]))
        return self.noise.choice([self.number(), self.number(), text, text, [text, [self.number()]], {"m": text}])

    def words(self, size):
        return b"".join(struct.pack(">I", self.number() % 2**32) for _ in range(size // 4))

    def body(self, keys):
        """A dictionary with these keys and any values, whole or cut; or bytes, of the sizes that shoal's own messages have and of others."""
        whole = bencode({key: self.value() for key in keys if self.noise.random() < 0.8})
        return self.noise.choice([
            whole, whole, whole + self.noise.randbytes(BLOCK), whole[: self.noise.randrange(len(whole))], b"l" * 2000, b"d99999999999:",
            b"", bytes([self.noise.randrange(8)]), self.words(4), self.words(8), bytes([self.noise.randrange(14)]) + self.words(20),
            self.noise.randbytes(self.noise.choice([1, 7, 800, 1201]))])

    def handshake(self):
        """That of a shoal, leecher or origin: a victim listens to some messages only from its like."""
        role = self.noise.choice([{}, {"ration": self.noise.getrandbits(62)}])
        zone = {"shoal_zone": self.noise.choice([b"far", b"10.77.0.0/16"]), "shoal_zone_host": self.noise.getrandbits(62)}
        return {"m": {name: number for number, name in enumerate(self.OURS, 1)}, "shoal": role, "p": PORT, "reqq": 250, **zone}

    def wrong_handshake(self):
        fields = self.handshake()
        inner, keys = self.noise.choice([(fields["m"], self.OURS), (fields["shoal"], ("ration", "unknown")), (fields, ("shoal_zone", "shoal_zone_host")),
                                         (fields, ("m", "shoal", "p", "v", "reqq", "metadata_size", "yourip", "upload_only"))])
        inner.update({key: self.value() for key in self.noise.sample(keys, 2)})
        return bencode(fields) if self.noise.random() < 0.8 else self.body(list(fields))

    def messages(self, ids):
        """What is spoilt, and all that is to be sent."""
        spoilt = self.noise.choice(["anything", "numbers", "handshake", "handshake", "unknown id", *sorted(ids)])
        rations = "shoal_origins" in ids
        if rations and self.noise.random() < 0.5:  # an origin names it only until the swarm has everything
            spoilt = "shoal_origins"
        # A seed hangs up on another seed before it reads on.
        has = HAVE_ALL if not rations and self.noise.random() < 0.3 else HAVE_NONE
        first = self.wrong_handshake() if spoilt == "handshake" else bencode(self.handshake())
        out = [message(has), message(EXTENDED, b"\0" + first), message(INTERESTED), message(UNCHOKE)]
        for _ in range(50):
            if spoilt == "anything":
                out.append(message(self.noise.randrange(30), self.noise.randbytes(self.noise.randrange(64))))
            elif spoilt == "numbers":
                kind = self.noise.choice(sorted(self.SIZES))
                out.append(message(kind, self.words(self.SIZES[kind])))
            elif spoilt == "handshake":
                out.append(message(EXTENDED, b"\0" + self.wrong_handshake()))
            else:
                number = ids.get(spoilt, self.noise.randrange(32, 256))
                out.append(message(EXTENDED, bytes([number]) + self.body(self.KEYS.get(spoilt, ("v", "seq", "sig")))))
        return spoilt, b"".join(out)


class Peer:
    def __init__(self, kind, seed, info_hash, pieces, address, tracker):
        self.kind, self.info_hash, self.pieces, self.address, self.tracker = kind, info_hash, pieces, address, tracker
        self.noise = random.Random(seed)

    def handshake(self):
        reserved, client = bytes(8), b"-XX0001-"
        if self.kind == "garbage" and self.noise.random() < 0.9:
            reserved, client = WITH_EXTENSIONS, self.noise.choice([client, b"-SH0001-", b"-TR3000-"])  # shoal treats these two apart
        return b"\x13BitTorrent protocol" + reserved + self.info_hash + client + os.urandom(12)

    def announce(self):
        while True:
            query = urllib.parse.urlencode({"info_hash": self.info_hash, "peer_id": b"-XX0001-123456789012", "port": PORT, "uploaded": 0,
                                            "downloaded": 0, "left": 0, "compact": 1, "event": "started"})
            with contextlib.suppress(OSError):
                urllib.request.urlopen(f"{self.tracker}?{query}", timeout=5).read()
            time.sleep(3)

    def talk(self, connection, first):
        with connection, contextlib.suppress(OSError, struct.error):
            connection.settimeout(30)
            ours = self.handshake()
            if first:
                connection.sendall(ours)
            exactly(connection, 68)
            if not first:
                connection.sendall(ours)
            if self.kind == "garbage" and ours[20:28] == WITH_EXTENSIONS:
                self.send_garbage_in_extensions(connection)
                return
            if self.kind == "garbage":
                self.send_garbage(connection)
                return
            if self.kind != "takes":
                bits = bytearray(b"\xff" * ((self.pieces + 7) // 8))
                if self.pieces % 8:
                    bits[-1] = 0xff << (8 - self.pieces % 8) & 0xff
                connection.sendall(message(BITFIELD, bytes(bits)) + message(UNCHOKE))
            else:
                connection.sendall(message(INTERESTED))
            self.serve(connection)

    def send_garbage(self, connection):
        for _ in range(200):
            kind = self.noise.randrange(30)
            connection.sendall(message(kind, self.noise.randbytes(self.noise.randrange(64))))
        connection.sendall(b"\xff" * 64)

    def send_garbage_in_extensions(self, connection):
        theirs = b""
        while theirs[:2] != bytes([EXTENDED, 0]):
            theirs = receive(connection)
        spoilt, data = Garbage(self.noise, self.pieces).messages(Garbage.announced(theirs))
        print(f"garbage in {spoilt}", flush=True)
        connection.sendall(data)
        # To close with unread bytes resets the connection, and the victim would drop what it has not read yet.
        connection.settimeout(0.3)
        while connection.recv(1 << 16):
            pass

    def serve(self, connection):
        while True:
            body = receive(connection)
            if not body:
                continue
            if body[0] == UNCHOKE and self.kind == "takes":
                for piece in range(self.pieces):
                    connection.sendall(message(REQUEST, struct.pack(">III", piece, 0, BLOCK)))
            if body[0] != REQUEST:
                continue
            piece, begin, size = struct.unpack(">III", body[1:13])
            if self.kind == "wrong":
                connection.sendall(message(PIECE, struct.pack(">II", piece, begin) + self.noise.randbytes(min(size, 1 << 17))))
            elif self.kind == "stalls":
                whole = message(PIECE, struct.pack(">II", piece, begin) + bytes(min(size, 1 << 17)))
                connection.sendall(whole[: len(whole) // 2])
                time.sleep(30)

    def dial(self, victim):
        while True:
            with contextlib.suppress(OSError):
                self.talk(socket.create_connection((victim, 6881), 5), first=True)
            time.sleep(0.05 if self.kind == "garbage" else 1)

    def crowd(self, victim):
        held = []
        while True:
            if len(held) < 1000:
                with contextlib.suppress(OSError):
                    held.append(socket.create_connection((victim, 6881), 2))
                    if self.kind == "guests":
                        held[-1].sendall(self.handshake() + message(INTERESTED))
                    continue
            time.sleep(0.2)
            held = [connection for connection in held if self.is_open(connection)]

    @staticmethod
    def is_open(connection):
        """What it has said is read; a closed one is let go of."""
        with contextlib.suppress(BlockingIOError):
            try:
                while connection.recv(1 << 16, socket.MSG_DONTWAIT):
                    pass
            except ConnectionError:
                pass
            connection.close()
            return False
        return True

    def run(self, victims):
        if self.kind in ("crowd", "guests"):
            self.crowd(victims[0])
        threading.Thread(target=self.announce, daemon=True).start()
        for victim in victims:
            threading.Thread(target=self.dial, args=(victim,), daemon=True).start()
        with socket.create_server((self.address, PORT)) as server:
            while True:
                connection, _ = server.accept()
                threading.Thread(target=self.talk, args=(connection, False), daemon=True).start()


def main():
    kind, seed, info_hash, pieces, address, tracker, *victims = sys.argv[1:]
    Peer(kind, seed, bytes.fromhex(info_hash), int(pieces), address, tracker).run(victims)


if __name__ == "__main__":
    main()
