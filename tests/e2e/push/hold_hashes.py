"""Passes the messages of a push's origin on, but holds the hashes back until the file "release" exists."""

import os
import sys
import threading
import time

FRAME_START = b"\x01"  # see client/portable/frames.hpp
writing = threading.Lock()


def messages(stream):
    """Yields each line and each binary frame."""
    while first := stream.read(1):
        if first == FRAME_START:
            header = stream.read(17)
            yield first + header + stream.read(int.from_bytes(header[-8:], "big") + 1)
        else:
            yield first + stream.readline()


def send(message):
    with writing:
        sys.stdout.buffer.write(message)
        sys.stdout.buffer.flush()


def send_after_release(message):
    while not os.path.exists("release"):
        time.sleep(0.02)
    send(message)


if __name__ == "__main__":
    for received in messages(sys.stdin.buffer):
        if b'"type":"hashes"' in received:
            threading.Thread(target=send_after_release, args=[received], daemon=True).start()
        else:
            send(received)
