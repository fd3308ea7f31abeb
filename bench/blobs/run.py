#!/usr/bin/env -S python3 -B
"""Thousands of small blobs at once: how long until all of them are on every host.

Each host is a daemon in a network namespace; all of them, the origin and the tracker share this machine's processors and disk. The rows:
`torrentgen create --each` over the blobs, the same again over unchanged ones, the origin's daemon with all of them, a listing of them, and from
`add` on all hosts at once until the last host has verified the last blob. "One blob alone" is from `add` to done, the median of five, while
nothing else goes on; the rows below it are moments since `add`, from the host's packets. The recently active ones are asked of shoal alone; they include all that were added in the last minute.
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
from moments import MOMENTS, Capture  # noqa: E402
from shoal_testing import namespaces  # noqa: E402
from shoal_testing.clients.daemons import DOWNLOADERS  # noqa: E402
from shoal_testing.network import Network  # noqa: E402
from shoal_testing.processes import Background  # noqa: E402
from shoal_testing.tools import program  # noqa: E402

ALONE = 5
ALONE_PATIENCE_S = 10
LARGE_EVERY = 5
LONGEST_PAUSE_S = 10
PORT = 6969
# What the kernel hands to a network card at once, at least. Here processors carry each piece, which a card would cut into packets itself.
_SEGMENTS = pathlib.Path("/proc/sys/net/ipv4/tcp_min_tso_segs")
ROWS = {"create": "create --each", "create_again": "the same again", "origin_ready": "added to the origin, and checked",
        "listing": "listing all of them", "recently_active": "listing the recently active ones",
        "alone": "one blob alone, from add to done", **{name: f"- {what}" for name, what in MOMENTS.items()},
        "added": "added to all hosts",
        "everywhere": "all blobs on all hosts, from add", "copies": "part of all copies that were made",
        "half": "half of them on the slowest host", "origin_copies": "copies that the origin sent",
        "origin_processor": "processor time of the origin", "host_processor": "processor time of a host",
        "tracker_processor": "processor time of the tracker"}


def sizes_of(asked):
    return [asked.large if asked.large and number % LARGE_EVERY == LARGE_EVERY - 1 else asked.size for number in range(asked.blobs)]


def write_blobs(folder, sizes):
    folder.mkdir()
    for number, size in enumerate(sizes):
        (folder / f"{folder.name}-{number:05}").write_bytes(os.urandom(size))


def make_manifests(blobs, manifests, announce, piece_size):
    """All of a folder; their names."""
    subprocess.run([program("torrentgen"), "create", "--each", blobs, "-o", manifests, "-a", announce, "--piece-size", str(piece_size)],
                   check=True, capture_output=True)
    return sorted(manifests.glob("*.torrent"))


def reached(seen, count):
    """When there were so many, between the two looks around it; the last look where there never were."""
    for (before, fewer), (after, more) in zip(seen, seen[1:]):
        if more >= count:
            return before + (after - before) * (count - fewer) / (more - fewer)
    return seen[-1][0]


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
        write_blobs(blobs, sizes_of(self.asked))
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
        self.row.update(self.alone(origin, hosts[0]))
        self.everywhere(origin, hosts, manifests, tracker)
        for host in hosts:
            for blob in list(blobs.iterdir())[:20] if self.row["copies"] == 1 else []:
                assert (host.downloads / blob.name).read_bytes() == blob.read_bytes(), f"{host.name}: {blob.name} is not what was shared"

    def alone(self, origin, host):
        single = self.folder / "single"
        write_blobs(single, [self.asked.size] * ALONE)
        times = {}
        for had, manifest in enumerate(make_manifests(single, self.folder / "singles", self.announce, self.asked.piece_size)):
            origin.add([manifest], single)
            origin.wait_until_seeding(self.asked.blobs + had + 1, self.patience, look=0.05)
            with contextlib.closing(Capture(self.network.hosts[1], self.network.hosts[0], PORT, self.asked.size)) as capture:
                whole = self.timed(lambda: (host.add([manifest]), self.wait(host, had + 1, ALONE_PATIENCE_S, 0.005)))
                times.setdefault("alone", []).append(whole)
                for name, when in capture.moments().items():
                    times.setdefault(name, []).append(when / self.asked.time_scale)
        return {name: statistics.median(seconds) for name, seconds in times.items()}

    def wait(self, host, count, patience, look):
        """Until it has so many, or the patience ends: a row tells of that. A list of thousands takes processor time from what is measured.
        So the next one is asked for when a third of what is missing should be there. Returns what it saw: (when, how many)."""
        begin, first_look = self.watch.elapsed(), time.monotonic()
        first = there = host.seeding()
        seen = [(begin, there)]
        while there < count and self.watch.elapsed() - begin < patience:
            passed = time.monotonic() - first_look
            expected = passed * (count - there) / (there - first) if there > first else 0
            time.sleep(max(look, min(expected / 3, passed / 3, LONGEST_PAUSE_S)))
            there = host.seeding()
            seen.append((self.watch.elapsed(), there))
        return seen

    def everywhere(self, origin, hosts, manifests, tracker):
        pids = [tracker.process.pid, origin.pid, *(host.pid for host in hosts)]
        before = [machine.processor_seconds(pid) for pid in pids]
        had = [host.seeding() for host in hosts]
        sent = self.origin_sent()
        begin = self.watch.elapsed()
        added, halves, ended = [], [], []

        def fill(host, already):
            host.add(manifests)
            added.append(self.watch.elapsed() - begin)
            seen = self.wait(host, self.asked.blobs + already, self.asked.patience - added[-1], 0.5)
            halves.append(reached([(begin, already), *seen], already + self.asked.blobs / 2) - begin)
            ended.append(self.watch.elapsed() - begin)

        threads = [threading.Thread(target=fill, args=pair) for pair in zip(hosts, had)]
        for thread in threads:
            thread.start()
        for thread in threads:
            thread.join()
        used = [machine.processor_seconds(pid) - was for pid, was in zip(pids, before)]
        self.row["added"], self.row["half"], self.row["everywhere"] = max(added), max(halves), max(ended)
        self.row["origin_copies"] = (self.origin_sent() - sent) / sum(sizes_of(self.asked))
        self.row["copies"] = sum(host.seeding() - already for host, already in zip(hosts, had)) / (len(hosts) * self.asked.blobs)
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
    parser.add_argument("--large", type=options.checked(units.size), default=0, metavar="SIZE", help="of every fifth blob (as the others)")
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
    record = {**results.begin(), "blobs": asked.blobs, "size": asked.size, "large": asked.large, "piece_size": asked.piece_size,
              "hosts": asked.hosts, "rate": asked.rate, "udp": asked.udp,
              "time_scale": asked.time_scale, "congestion": asked.congestion, "rows": {}}
    for client in asked.client:
        record["rows"][client] = [run_once(asked, client) for _ in range(asked.rounds)]
    print(f"{asked.blobs} blobs of {asked.size} bytes, {asked.hosts} hosts; seconds\n")
    if asked.rate:
        print(f"one copy of all over one link: {8 * sum(sizes_of(asked)) / asked.rate / asked.time_scale:.1f}\n")
    medians = {client: {name: statistics.median(row[name] for row in rows if name in row)
                        for name in rows[0]} for client, rows in record["rows"].items()}
    print(table.draw([["", *medians], *([what, *(f"{median[name]:.4f}" if name in median else "-" for median in medians.values())]
                                        for name, what in ROWS.items())]))
    results.write(asked.json, record)


if __name__ == "__main__":
    sys.exit(command.run(__file__, main))
