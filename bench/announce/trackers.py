"""The trackers under measurement, and the little that the scripts of this folder need to talk to them."""

import pathlib
import socket
import subprocess
import time

from harness import machine
from harness.command import Failure
from shoal_testing.clients.trackers import opentracker_command
from shoal_testing.processes import Background, free_port
from shoal_testing.programs import Tracker
from shoal_testing.tools import program, tool
from shoal_testing.web import WebClient

FIRST_CPU = ("taskset", "-c", "0")  # for a tracker; the load has the second
SWARMS = 1000
PEERS = 100_000


def info_hash(torrent):
    """As announce.lua and udp_load.cpp name their torrents."""
    return bytes.fromhex("a5%038x" % (torrent * 2654435761 % 2**32))


def escaped(torrent):
    """The same as a query has it."""
    return "".join(f"%{byte:02x}" for byte in info_hash(torrent))


class Server(WebClient):
    """A tracker on 127.0.0.1 from its start to the end of its `with` block. `start()` returns its Background. Ready on return."""

    def __init__(self, name, start, port):
        super().__init__(port)
        self.name = name
        self.started = time.monotonic()
        self.running = start()
        self.process = self.running.process
        while time.monotonic() < self.started + 60:
            try:
                socket.create_connection(("127.0.0.1", self.port), 1).close()
                return
            except OSError:
                if self.process.poll() is not None:
                    break
                time.sleep(0.01)
        raise Failure(f"{self.name} does not answer on port {self.port}")

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.running.stop(timeout=10)

    def peers(self):
        return sum(self.metric(f'shoal_tracker_peers{{state="{state}"}}') for state in ("seed", "leecher"))

    def load(self, mode, seconds, torrents=SWARMS, peers=PEERS):
        """Announces as fast as it answers. `mode`: close, keep or udp. Over UDP and with 0 seconds each peer announces once."""
        url = f"http://127.0.0.1:{self.port}"
        if mode == "udp":
            words = [program("udp_load"), str(self.port), str(seconds), str(torrents), str(peers)]
        else:
            words = [tool("wrk"), "-t1", "-c64", f"-d{seconds}s", "-s", pathlib.Path(__file__).with_name("announce.lua"), url, "--", mode,
                     str(torrents), str(peers)]
        before = self.cpu_seconds()
        output = subprocess.run(["taskset", "-c", "1", *words], capture_output=True, text=True, check=True).stdout
        cpu = self.cpu_seconds() - before
        fields = next(line for line in output.splitlines() if line.startswith("RESULT")).split()[1:]
        rate = float(fields[0])
        p50, p99 = (int(fields[2]), int(fields[3])) if mode == "udp" else (int(fields[1]), int(fields[2]))
        return {"rate": rate, "p50_us": p50, "p99_us": p99, "cpu_us_each": cpu * 1e6 / max(1, rate * seconds)}

    def cpu_seconds(self):
        return machine.processor_seconds(self.process.pid)

    def resident_bytes(self):
        return machine.memory(self.process.pid)["VmRSS"]


def shoal_tracker(folder, *options, port=None, database="swarms.db", prefix=()):
    port = port or free_port()
    return Server("shoal-tracker", lambda: Tracker(*options, listen=[f"127.0.0.1:{port}"], db=database, prefix=prefix, wait=False,
                                                   cwd=folder, start_new_session=True), port)


def opentracker(folder, torrents, prefix=()):
    port = free_port()
    command = [*prefix, *opentracker_command(folder, [info_hash(torrent).hex() for torrent in torrents], "127.0.0.1", port)]
    return Server("opentracker", lambda: Background(command, folder / "opentracker.log", cwd=folder, start_new_session=True), port)
