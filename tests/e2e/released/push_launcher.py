#!/usr/bin/env python3
"""push_launcher.py HOST COMMAND: a launcher for `shoal push` that runs the command in hosts/HOST, and logs each launch to hosts/HOST.N.log.

hosts/HOST.json has these keys:

    programs   the directory that comes first in the host's PATH
    imitate    "origin" or "agent": messages are reduced to their recorded types and fields, so that this side behaves like the release
    replay     the recorded scenario of each launch, whose replies are sent instead of running the command
"""

import contextlib
import json
import os
import pathlib
import re
import subprocess
import sys
import threading
import traceback

sys.dont_write_bytecode = True

from push_recording import MARKER, as_released, decode, encode, recording


def forward(sender, source, target, imitate, log):
    """Copies one direction until it ends. Bytes that are no message, such as the archive of --install, pass unchanged."""
    try:
        with contextlib.suppress(BrokenPipeError), target:
            while line := source.readline():
                if line.startswith(MARKER.encode()):
                    message = decode(line.decode())
                    # The current origin must recognise a current agent, although it only stands in for the released origin.
                    if imitate and (imitate, message["type"]) != ("origin", "hello"):
                        message = as_released(sender, message)
                        if message is None:
                            continue
                        line = f"{encode(message)}\n".encode()
                    log.write(f"{sender} | ".encode() + line)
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
    threading.Thread(target=forward, args=("origin", open(0, "rb"), agent.stdin, settings.get("imitate"), log), daemon=True).start()
    forward("agent", agent.stdout, open(1, "wb", closefd=False), settings.get("imitate"), log)
    return agent.wait()


def replay(scenario, log):
    """Sends each reply after the requests that preceded it in the recording. Like the agent, it stays only if it has begun to serve."""
    def request_types():
        for line in sys.stdin:
            log.write(f"origin | {line}".encode())
            if message := as_released("origin", decode(line)):
                yield message["type"]

    requests = request_types()
    serving = False
    for sender, line in recording(scenario)[1:]:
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
    settings = json.loads((hosts / f"{host}.json").read_text())
    number = len(list(hosts.glob(f"{host}.*.log")))
    log = open(hosts / f"{host}.{number}.log", "ab", buffering=0)
    log.write(f"command | {command}\n".encode())
    if "replay" in settings:
        return replay(settings["replay"][number], log)
    return relay(command, hosts / host, settings, log)


if __name__ == "__main__":
    sys.exit(launch(*sys.argv[1:]))
