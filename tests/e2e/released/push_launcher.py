#!/usr/bin/env python3
"""push_launcher.py HOST COMMAND: a launcher for `shoal push` that runs the command in hosts/HOST, and logs each launch to hosts/HOST.N.log.

hosts/HOST.json has these keys:

    programs   the directory that comes first in the host's PATH
    imitate    "origin" or "agent": messages are reduced to their recorded types and fields, so that this side behaves like the release
    release    the commit whose recording is imitated or replayed; by default that of 0.2.0
    replay     the recorded scenario of each launch, whose replies are sent instead of running the command
"""

import contextlib
import fcntl
import json
import os
import pathlib
import re
import struct
import subprocess
import sys
import threading
import traceback
import typing

sys.dont_write_bytecode = True

from push_recording import MARKER, REVISION_1, as_released, decode, encode, messages, recording

UNCHANGED = 2
FRAME_START = b"\x01"
FRAME_HEADER = struct.Struct(">ccQQ")  # the start, the kind, a number, and the size of the bytes before the line break


class PortTurn:
    """Lets one agent at a time choose its port. All hosts share a network, and if two agents of 0.3.0 bind a port at once, one fails."""

    LONGEST_SECONDS = 2  # the agent may be waiting for the origin, and the origin for another host

    def __init__(self, hosts: pathlib.Path) -> None:
        self.descriptor = os.open(hosts, os.O_RDONLY)
        self.timer = threading.Timer(self.LONGEST_SECONDS, self.end)

    def see(self, kind: str) -> None:
        """Call it with the type of each message, before that is forwarded."""
        if kind == "setup":
            self.timer.cancel()
            fcntl.flock(self.descriptor, fcntl.LOCK_EX)
            self.timer = threading.Timer(self.LONGEST_SECONDS, self.end)
            self.timer.daemon = True
            self.timer.start()
        elif kind in ("ready", "done", "failed"):
            self.end()

    def end(self) -> None:
        fcntl.flock(self.descriptor, fcntl.LOCK_UN)


def rest_of_frame(start: bytes, source: typing.BinaryIO) -> bytes:
    """A frame may contain line breaks, so a line is only its start."""
    rest = source.read(max(0, FRAME_HEADER.size - len(start)))
    if len(start + rest) < FRAME_HEADER.size:
        return rest
    size: int = FRAME_HEADER.unpack_from(start + rest)[-1]
    return rest + source.read(FRAME_HEADER.size + size + 1 - len(start + rest))


def forward(sender, source, target, imitate, release, turn, log):
    """Copies one direction until it ends. Bytes that are no message, such as the archive of --install, pass unchanged."""
    try:
        with contextlib.suppress(BrokenPipeError), target:
            while line := source.readline():
                if line.startswith(MARKER.encode()):
                    message = decode(line.decode())
                    turn.see(message["type"])
                    # The current origin must recognise a current agent, although it only stands in for the origin of 0.2.0.
                    if imitate and (imitate, release, message["type"]) != ("origin", REVISION_1, "hello"):
                        message = as_released(sender, message, release)
                        if message is None:
                            continue
                        line = f"{encode(message)}\n".encode()
                    log.write(f"{sender} | ".encode() + line)
                elif line.startswith(FRAME_START):
                    line += rest_of_frame(line, source)
                    log.write(b"frame | %s\n" % line[1:2])
                elif re.fullmatch(rb"(\d+ \w{64} )?\d{1,10}\n", line):  # the size of the archive or the relay, which end without a line break
                    line += source.read(int(line.split()[-1]))
                target.write(line)
                target.flush()
    except AssertionError:
        traceback.print_exc()
        os._exit(1)


def relay(command, home, settings, log):
    environment = {**os.environ, "HOME": str(home), "PATH": f"{settings['programs']}:{os.environ['PATH']}"}
    agent = subprocess.Popen(["sh", "-c", command], cwd=home, env=environment, stdin=subprocess.PIPE, stdout=subprocess.PIPE)
    shared = (settings.get("imitate"), settings["release"], PortTurn(home.parent), log)
    threading.Thread(target=forward, args=("origin", open(0, "rb"), agent.stdin, *shared), daemon=True).start()
    forward("agent", agent.stdout, open(1, "wb", closefd=False), *shared)
    return agent.wait()


def replay(scenario, release, log):
    """Sends each reply after the requests that preceded it in the recording.

    Like the agent, it stays only if it has begun to serve or, from 0.3.0 on, if a real push has found it up to date.
    """
    def request_types():
        for line in sys.stdin:
            log.write(f"origin | {line}".encode())
            if message := as_released("origin", decode(line), release):
                yield message["type"]

    requests = request_types()
    lines = recording(scenario, release)[1:]
    unchanged = any(done["outcome"] == UNCHANGED for done in messages(lines, "agent", "done"))
    serving = release != REVISION_1 and unchanged and not messages(lines, "origin", "setup")[0]["dry_run"]
    for sender, line in lines:
        kind = decode(line)["type"]
        if sender == "agent":
            serving |= kind == "ready"
            print(line, flush=True)
        elif kind in ("setup", "content") and kind not in requests:
            return
    if serving:
        list(requests)


def launch(host, command):
    hosts = pathlib.Path("hosts").resolve()
    settings = {"release": REVISION_1, **json.loads((hosts / f"{host}.json").read_text())}
    number = len(list(hosts.glob(f"{host}.*.log")))
    log = open(hosts / f"{host}.{number}.log", "ab", buffering=0)
    log.write(f"command | {command}\n".encode())
    if "replay" in settings:
        return replay(settings["replay"][number], settings["release"], log)
    return relay(command, hosts / host, settings, log)


if __name__ == "__main__":
    sys.exit(launch(*sys.argv[1:]))
