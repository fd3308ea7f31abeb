"""A verified copy without any protocol: the least work that a transfer can be.

    bare_copy.py send FILE PORT
    bare_copy.py receive FILE PORT ADDRESS SHA1

Both run until they are stopped, as the other clients do. The interpreter runs once for each 256 KiB, so it adds little."""

import contextlib
import hashlib
import os
import signal
import socket
import sys
import threading


def send_to(connection: socket.socket, path: str) -> None:
    with connection, open(path, "rb") as file, contextlib.suppress(ConnectionError):
        if connection.recv(1):  # a check that the port is open asks for nothing
            connection.sendfile(file)


def send(path: str, port: str) -> None:
    with socket.create_server(("", int(port))) as server:
        while True:
            threading.Thread(target=send_to, args=(server.accept()[0], path)).start()


def receive(path: str, port: str, address: str, expected: str) -> None:
    buffer, digest = memoryview(bytearray(256 << 10)), hashlib.sha1()
    with socket.create_connection((address, int(port))) as connection, open(f"{path}.part", "wb") as file:
        connection.sendall(b"?")
        while count := connection.recv_into(buffer, 0, socket.MSG_WAITALL):
            digest.update(buffer[:count])
            file.write(buffer[:count])
    if digest.hexdigest() != expected:
        sys.exit(f"bare_copy.py: {path}.part: its SHA-1 is not {expected}")
    os.rename(f"{path}.part", path)
    signal.pause()


if __name__ == "__main__":
    if sys.argv[1] == "send":
        send(*sys.argv[2:])
    else:
        receive(*sys.argv[2:])
