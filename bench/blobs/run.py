#!/usr/bin/env -S python3 -B
"""Thousands of small blobs at once: how long until all of them are on every host.

Each host is a daemon in a network namespace; all of them, the origin and the tracker share this machine's processors and disk. The rows:
`torrentgen create --each` over the blobs, the same again over unchanged ones, the origin's daemon with all of them, a listing of them, and from
`add` on all hosts at once until the last host has verified the last blob. The recently active ones are asked of shoal alone; they include all that were added in the last minute.
Processor time is what the programs took, whatever else the machine did meanwhile. Other clients do the same work with
the same manifests and tracker; they are given as long as --patience says. Needs root.

All hosts share this machine's processors, which may be slower than their links. With --time-scale K the programs' clocks run K times slower:
their work costs them a K-th, links seem K times as fast, and all times in the results are theirs."""

import contextlib
import os
import pathlib
import statistics
import subprocess
import sys
import threading
import time

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1]))

from harness import command, machine, options, results, table, units  # noqa: E402
from harness.guard import PREFIX, Guard  # noqa: E402
from harness.testbed import probes, slow_time  # noqa: E402
from shoal_testing import namespaces  # noqa: E402
from shoal_testing.clients.daemons import DOWNLOADERS  # noqa: E402
from shoal_testing.network import Network  # noqa: E402
from shoal_testing.processes import Background  # noqa: E402
from shoal_testing.tools import program  # noqa: E402

LONGEST_PAUSE_S = 10
PORT = 6969
# What the kernel hands to a network card at once, at least. Here processors carry each piece, which a card would cut into packets itself.
_SEGMENTS = pathlib.Path("/proc/sys/net/ipv4/tcp_min_tso_segs")
ROWS = {"create": "create --each", "create_again": "the same again", "origin_ready": "added to the origin, and checked",
        "listing": "listing all of them", "recently_active": "listing the recently active ones",
        "added": "added to all hosts",
        "everywhere": "all blobs on all hosts, from add", "copies": "part of all copies that were made",
        "origin_copies": "copies that the origin sent",
        "origin_processor": "processor time of the origin", "host_processor": "processor time of a host",
        "tracker_processor": "processor time of the tracker"}


def write_blobs(folder, count, size):
    folder.mkdir()
    for number in range(count):
        (folder / f"{folder.name}-{number:05}").write_bytes(os.urandom(size))


def make_manifests(blobs, manifests, announce, piece_size):
    subprocess.run([program("torrentgen"), "create", "--each", blobs, "-o", manifests, "-a", announce, "--piece-size", str(piece_size)],
                   check=True, capture_output=True)


class Run:
    """One client on fresh folders."""

    def __init__(self, asked, client, folder, network):
        self.asked, self.client, self.folder, self.network = asked, client, folder, network
        self.watch = slow_time.Stopwatch(asked.time_scale)
        self.announce = f"{'udp' if asked.udp else 'http'}://{network.hosts[0].address}:{PORT}/announce"
        self.patience = asked.patience * asked.time_scale  # on this machine's clock
        self.row = {}
        self.daemons = []

    def timed(self, work):
        begin = self.watch.elapsed()
        work()
        return self.watch.elapsed() - begin

    def origin_sent(self):
        """Bytes, with headers and the tracker's answers."""
        with contextlib.closing(probes.Ports(self.network)) as ports:
            return ports.read()[self.network.hosts[0].number][0]

    def start(self, name, downloads, host):
        self.daemons.append(DOWNLOADERS[self.client](self.folder, downloads, name, host))
        self.daemons[-1].start()
        return self.daemons[-1]

    def measure(self, tracker):
        blobs = self.folder / "blob"
        write_blobs(blobs, self.asked.blobs, self.asked.size)
        time.sleep(2.5)  # younger files are read again, see docs/torrentgen.md
        for row in ("create", "create_again"):
            self.row[row] = self.timed(lambda: make_manifests(blobs, self.folder / "manifests", self.announce, self.asked.piece_size))
        manifests = sorted((self.folder / "manifests").glob("*.torrent"))
        origin = self.start("origin", blobs, self.network.hosts[0])
        hosts = [self.start(f"host-{host.number}", self.folder / f"copy-{host.number}", host) for host in self.network.hosts[1:]]
        for host in hosts:
            host.has_content = False
        self.row["origin_ready"] = self.timed(lambda: (origin.add(manifests), origin.wait_until_seeding(self.asked.blobs, self.patience, look=0.5)))
        self.row["listing"] = self.timed(origin.seeding)
        if self.client == "shoal":
            asked = {"ids": "recently-active", "fields": ["status", "leftUntilDone", "errorString"]}
            self.row["recently_active"] = self.timed(lambda: origin.call("torrent-get", asked))
        self.everywhere(origin, hosts, manifests, tracker)
        for host in hosts:
            for blob in list(blobs.iterdir())[:20] if self.row["copies"] == 1 else []:
                assert (host.downloads / blob.name).read_bytes() == blob.read_bytes(), f"{host.name}: {blob.name} is not what was shared"

    def wait(self, host, count, patience, look):
        """Until it has so many, or the patience ends: a row tells of that. A list of thousands takes processor time from what is measured.
        So the next one is asked for when a third of what is missing should be there."""
        begin, first_look = self.watch.elapsed(), time.monotonic()
        first = there = host.seeding()
        while there < count and self.watch.elapsed() - begin < patience:
            passed = time.monotonic() - first_look
            expected = passed * (count - there) / (there - first) if there > first else 0
            time.sleep(max(look, min(expected / 3, passed / 3, LONGEST_PAUSE_S)))
            there = host.seeding()

    def everywhere(self, origin, hosts, manifests, tracker):
        pids = [tracker.process.pid, origin.pid, *(host.pid for host in hosts)]
        before = [machine.processor_seconds(pid) for pid in pids]
        sent = self.origin_sent()
        begin = self.watch.elapsed()
        added, ended = [], []

        def fill(host):
            host.add(manifests)
            added.append(self.watch.elapsed() - begin)
            self.wait(host, self.asked.blobs, self.asked.patience - added[-1], 0.5)
            ended.append(self.watch.elapsed() - begin)

        threads = [threading.Thread(target=fill, args=(host,)) for host in hosts]
        for thread in threads:
            thread.start()
        for thread in threads:
            thread.join()
        used = [machine.processor_seconds(pid) - was for pid, was in zip(pids, before)]
        self.row["added"], self.row["everywhere"] = max(added), max(ended)
        self.row["origin_copies"] = (self.origin_sent() - sent) / (self.asked.blobs * self.asked.size)
        self.row["copies"] = sum(host.seeding() for host in hosts) / (len(hosts) * self.asked.blobs)
        self.row["tracker_processor"], self.row["origin_processor"], self.row["host_processor"] = used[0], used[1], statistics.mean(used[2:])


def run_once(asked, client):
    os.environ.update(slow_time.environment(asked.time_scale))
    deadline = (3 * asked.patience + 600) * asked.time_scale
    with Guard(asked.dir, "blobs", deadline) as guard, Network(1 + asked.hosts, prefix=PREFIX) as network:
        folder = guard.folder
        network.use_congestion_control(asked.congestion)
        if asked.rate:
            shape = f"tbf rate {asked.rate}bit burst 128k latency 50ms"
            network.shape_all([(host, shape, shape) for host in network.hosts])
            for host in network.hosts:
                with namespaces.inside(host.namespace):
                    _SEGMENTS.write_text("16", encoding="ascii")
        with Background([program("shoal-tracker"), "--listen", f"{network.hosts[0].address}:{PORT}", "--db", ":memory:"],
                        folder / "tracker.log", network.hosts[0]) as tracker:
            tracker.wait_for("listening")
            run = Run(asked, client, folder, network)
            try:
                run.measure(tracker)
            finally:
                for daemon in run.daemons:
                    daemon.stop()
            return {name: round(value, 4) for name, value in run.row.items()}


def main(arguments):
    parser = options.parser(__file__, __doc__, rounds=1, size=64 << 10, dir=True)
    parser.add_argument("--blobs", type=options.checked(options.whole), default=2000, metavar="N", help="how many (%(default)s)")
    parser.add_argument("--piece-size", type=options.checked(units.size), default=5 << 20, metavar="SIZE", help="(5MiB)")
    parser.add_argument("--hosts", type=options.checked(options.whole), default=3, metavar="N", help="beside the origin (%(default)s)")
    parser.add_argument("--rate", type=options.checked(units.rate), default=0, metavar="RATE", help="of each host's link, both ways (no limit)")
    parser.add_argument("--time-scale", type=options.checked(options.whole), default=1, metavar="K",
                        help="the programs' clocks run K times slower (%(default)s)")
    parser.add_argument("--client", type=options.names("client", DOWNLOADERS), default=["shoal"],
                        metavar="NAME,...", help=f"of {', '.join(DOWNLOADERS)} (shoal)")
    parser.add_argument("--congestion", metavar="NAME", default="cubic", help="TCP's congestion control (%(default)s)")
    parser.add_argument("--udp", action="store_true", help="announce over UDP, not HTTP")
    parser.add_argument("--patience", type=options.checked(options.whole), default=900, metavar="S", help="for all copies (%(default)s)")
    asked = options.parse(parser, arguments)
    record = {**results.begin(), "blobs": asked.blobs, "size": asked.size, "piece_size": asked.piece_size,
              "hosts": asked.hosts, "rate": asked.rate, "udp": asked.udp,
              "time_scale": asked.time_scale, "congestion": asked.congestion, "rows": {}}
    for client in asked.client:
        record["rows"][client] = [run_once(asked, client) for _ in range(asked.rounds)]
    print(f"{asked.blobs} blobs of {asked.size} bytes, {asked.hosts} hosts; seconds\n")
    if asked.rate:
        print(f"one copy of all over one link: {8 * asked.blobs * asked.size / asked.rate / asked.time_scale:.1f}\n")
    medians = {client: results.medians(rows) for client, rows in record["rows"].items()}
    print(table.draw([["", *medians], *([what, *(f"{median[name]:.4f}" if name in median else "-" for median in medians.values())]
                                        for name, what in ROWS.items())]))
    results.write(asked.json, record)


if __name__ == "__main__":
    sys.exit(command.run(__file__, main))
