#!/usr/bin/env -S python3 -B
"""Measures channels and mirrors beside other work, on four hosts with links of 16 Mbit/s and FIFO queues of 50 ms. Needs root.

urgent       the time of a release of 4 MiB behind 60 MiB of another channel, divided by its time alone
urgent-blob  the same for two blobs that one mirror downloads from the upstream, and the others from it
connections  the connections to the tracker of a host that follows 50 channels
service      the share of the origin's link that one TCP stream keeps beside four network threads
yielding     the same with --yield
idle         the rate of a release with --yield on idle links, divided by its rate without"""

import argparse
import contextlib
import os
import pathlib
import statistics
import sys
import time
from collections.abc import Callable, Iterator
from typing import Any

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1]))

from harness import command, guard, options, results, table  # noqa: E402
from harness.testbed.conditions import Conditions  # noqa: E402
from shoal_testing.processes import run, wait_until  # noqa: E402
from shoal_testing.routes import Channel, Mirror  # noqa: E402
from shoal_testing.sick import MEMORY_DISK  # noqa: E402
from shoal_testing.zones import Zones  # noqa: E402

MIB = 1 << 20
RATE = 16_000_000
QUEUE = f"tbf rate {RATE}bit burst 32k latency 50ms"
THREADS = ("--network-threads", "4")
TIMEOUT = 120


def publish(route: Any, name: str, size: int) -> Callable[[], float]:
    """Returns a function that waits for the hosts, and returns the seconds since this call."""
    source = route.folder / f"content-{time.monotonic_ns()}"
    source.write_bytes(os.urandom(size))
    copies = [route.directory(host) / name / "current" / source.name for host in route.receivers]
    start = time.monotonic()
    route.finish(route.shoal(route.origin, "publish", name, source, "--no-wait"))

    def seconds() -> float:
        wait_until(lambda: all(copy.exists() for copy in copies), "the hosts have the release", TIMEOUT)
        return time.monotonic() - start

    return seconds


def pull(route: Any, size: int) -> Callable[[], float]:
    """Like publish(), for a new blob. The origin asks first, so it is the host that downloads from the upstream."""
    name = f"blob-{time.monotonic_ns()}"
    route.upstream.commit(f"org/{name}", {name: os.urandom(size)})

    def curl(host: Any) -> Any:
        return route.spawn(host, "curl", "-fsSL", "-o", route.directory(host) / name, f"http://127.0.0.1:9180/hub/org/{name}/resolve/main/{name}")

    start = time.monotonic()
    clients = [curl(route.origin)]
    wait_until((route.directory(route.origin) / name).exists, "the origin has the first byte", TIMEOUT)
    clients += map(curl, route.receivers)

    def seconds() -> float:
        route.finish(*clients)
        return time.monotonic() - start

    return seconds


@contextlib.contextmanager
def daemons(directory: str, kind: Any, *daemon_options: str) -> Iterator[tuple[Any, Any]]:
    with guard.Guard(directory, "busy", 5 * TIMEOUT) as guarded, Zones(guarded.folder, (4,), RATE, prefix=guard.PREFIX) as cluster:
        cluster.network.use_congestion_control(Conditions().congestion)
        with kind(cluster, 1, options=lambda host: daemon_options) as route:
            for host in (route.origin, *route.receivers):
                cluster.network.shape(host.link.cards[0], QUEUE, QUEUE)
            route.start()
            yield route, cluster.network


@contextlib.contextmanager
def fleet(directory: str, channels: list[str], *daemon_options: str) -> Iterator[tuple[Any, Any]]:
    with daemons(directory, Channel, *daemon_options) as (route, network):
        for name in channels:
            wait = publish(route, name, 1000)
            route.finish(*[route.shoal(host, "follow", name) for host in route.receivers])
        wait()
        yield route, network


def urgent(directory: str) -> float:
    with fleet(directory, ["bulk", "urgent"]) as (route, _):
        alone = publish(route, "urgent", 4 * MIB)()
        publish(route, "bulk", 60 * MIB)
        time.sleep(3)
        return publish(route, "urgent", 4 * MIB)() / alone


def urgent_blob(directory: str) -> float:
    with daemons(directory, Mirror) as (route, _):
        alone = pull(route, 4 * MIB)()
        pull(route, 60 * MIB)
        time.sleep(3)
        return pull(route, 4 * MIB)() / alone


def connections(directory: str) -> float:
    with fleet(directory, [f"model{number}" for number in range(50)]) as (route, _):
        counts = []
        for _ in range(20):
            time.sleep(0.25)
            counts.append(len(run(["ss", "-Htn", "state", "established", "dst", route.server.address], route.receivers[0]).stdout.splitlines()))
        return statistics.median(counts)


def service(directory: str, *daemon_options: str) -> float:
    with fleet(directory, ["bulk"], *THREADS, *daemon_options) as (route, network):
        route.spawn(route.server, "socat", "-u", "TCP-LISTEN:5001", "/dev/null")
        route.spawn(route.origin, "socat", "-u", "/dev/zero", f"TCP:{route.server.address}:5001,retry=10")
        time.sleep(2)
        publish(route, "bulk", 60 * MIB)
        time.sleep(4)
        before = network.traffic()
        time.sleep(12)
        after, origin, server = network.traffic(), route.origin.link.cards[0], route.server.link.cards[0]
        return float((after[server].received - before[server].received) / (after[origin].sent - before[origin].sent))


def idle(directory: str) -> float:
    seconds = []
    for daemon_options in (THREADS, (*THREADS, "--yield")):
        with fleet(directory, ["bulk"], *daemon_options) as (route, _):
            seconds.append(publish(route, "bulk", 32 * MIB)())
    return seconds[0] / seconds[1]


CASES: dict[str, Callable[[str], float]] = {"urgent": urgent, "urgent-blob": urgent_blob, "connections": connections, "service": service,
                                            "yielding": lambda directory: service(directory, "--yield"), "idle": idle}


def main(arguments: list[str]) -> None:
    parser = options.parser(__file__, __doc__, rounds=3, dir=MEMORY_DISK)
    parser.add_argument("--cases", type=options.names("case", list(CASES)), default=list(CASES), metavar="NAMES", help=f"({','.join(CASES)})")
    asked: argparse.Namespace = options.parse(parser, arguments)
    record: dict[str, Any] = {**results.begin(), "cases": {}}
    shown = table.Growing("case       ", "median", "range")
    for name in asked.cases:
        rounds = record["cases"][name] = [CASES[name](asked.dir) for _ in range(asked.rounds)]
        shown.add(name, f"{statistics.median(rounds):.2f}", f"{min(rounds):.2f} to {max(rounds):.2f}")
        results.write(asked.json, record)


if __name__ == "__main__":
    sys.exit(command.run(__file__, main))
