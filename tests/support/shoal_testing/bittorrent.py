"""Bencoding (BEP 3), and the parts of a tracker's answer."""

import socket


def bencode(value):
    if isinstance(value, int):
        return b"i%de" % value
    if isinstance(value, str):
        value = value.encode()
    if isinstance(value, bytes):
        return b"%d:%s" % (len(value), value)
    if isinstance(value, list):
        return b"l" + b"".join(bencode(v) for v in value) + b"e"
    pairs = sorted((k.encode() if isinstance(k, str) else k, v) for k, v in value.items())
    return b"d" + b"".join(bencode(k) + bencode(v) for k, v in pairs) + b"e"


def bdecode(data):
    """The value of a bencoded text. Insists on sorted keys and on nothing behind the value."""
    value, end = _bdecode(data, 0)
    if end != len(data):
        raise ValueError(f"{len(data) - end} bytes behind the value: {data!r}")
    return value


def _bdecode(data, at):
    kind = data[at:at + 1]
    if kind == b"i":
        end = data.index(b"e", at)
        return int(data[at + 1:end]), end + 1
    if kind == b"l":
        items, at = [], at + 1
        while data[at:at + 1] != b"e":
            item, at = _bdecode(data, at)
            items.append(item)
        return items, at + 1
    if kind == b"d":
        items, at, last = {}, at + 1, None
        while data[at:at + 1] != b"e":
            key, at = _bdecode(data, at)
            if last is not None and key <= last:
                raise ValueError(f"key {key!r} after {last!r}")
            items[key.decode()], at = _bdecode(data, at)
            last = key
        return items, at + 1
    colon = data.index(b":", at)
    length = int(data[at:colon])
    if colon + 1 + length > len(data):
        raise ValueError("string is cut off")
    return data[colon + 1:colon + 1 + length], colon + 1 + length


def peer_id(number):
    return b"-SH0001-%012d" % number


def peers(answer):
    """(address, port) of every peer of a compact answer, both families."""
    found = []
    for key, size, family in (("peers", 6, socket.AF_INET), ("peers6", 18, socket.AF_INET6)):
        packed = answer.get(key, b"")
        assert len(packed) % size == 0, packed
        for i in range(0, len(packed), size):
            one = packed[i:i + size]
            found.append((socket.inet_ntop(family, one[:-2]), int.from_bytes(one[-2:], "big")))
    return found
