#!/usr/bin/env -S python3 -B
"""Counts the copies that enter each zone during a delivery, and times it. Needs root.

Each zone has a subnet, and no option names it. The origin is in the first zone; the tracker and the mirror's upstream are outside all zones.
"into a zone" is the largest count of any zone, from the router's counters, with headers and messages. "time" is in copies: it is divided by the
time of one copy through a host's link or an uplink, whichever is slower. If "busy" exceeds 70 %, the machine may have limited the time.

examples:
  bench/zones/run.py --json zones.json
  bench/zones/run.py --cases slow-uplinks --rounds 1"""

import argparse
import contextlib
import dataclasses
import pathlib
import shlex
import sys
import time
from collections.abc import Callable
from typing import Any

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1]))

from harness import command, guard, machine, options, results, table, units  # noqa: E402
from harness.testbed.conditions import Conditions  # noqa: E402
from harness.testbed.delay_line import DelayLine  # noqa: E402
from shoal_testing.routes import TIMEOUT, Channel, Route  # noqa: E402
from shoal_testing.tools import tool  # noqa: E402
from shoal_testing.zones import ColdMirror, GetInPieces, PushWithHostFile, Zones, require_copies  # noqa: E402


class Chain(Route):
    """tee passes the file from host to host, zone after zone. Like a push, it logs in to each host."""

    def deliver(self) -> list[pathlib.Path]:
        socat, lines, send = f"{tool('socat')} -u -b 262144", [], ""
        copies = [self.folder / f"{host.name}.bin" for host in self.receivers]
        for host, copy in reversed(list(zip(self.receivers, copies))):
            receive = f"{socat} TCP-LISTEN:7000,reuseaddr - | tee {copy} " + (f"| {send}" if send else ">/dev/null")
            lines.append(shlex.join(["ssh", "-n", host.name, receive]) + " &")
            send = f"{socat} - TCP:{host.name}:7000,retry=6000,interval=0.01"
        self.finish(self.spawn(self.origin, tool("bash"), "-c", "\n".join([*lines, f"{send} <{self.source}", "wait"])))
        return copies


class SeedInEachZone(GetInPieces):
    def __init__(self, cluster: Zones, size: int) -> None:
        super().__init__(cluster, size)
        self._seeds = [cluster.members(zone)[0] for zone in range(1, len(cluster.uplinks))]

    def offer(self) -> None:
        self.add_seeds(self._seeds)


MakeRoute = Callable[[Zones, int], Any]


def variant(kind: Any, *words: str, **attributes: Any) -> MakeRoute:
    """`words` are options for each program, and `attributes` replace those of the class."""
    def make(cluster: Zones, size: int) -> Any:
        route = kind(cluster, size)
        route.options = lambda host: words
        vars(route).update(attributes)
        return route
    return make


ROUTES: dict[str, MakeRoute] = {
    "push": PushWithHostFile,
    "get": variant(GetInPieces, pieces=512),
    "channel": Channel,
    "mirror": ColdMirror,
    "chain": Chain,
    "get, wan": variant(GetInPieces, "--profile", "wan", pieces=512),
    "get, two threads": variant(GetInPieces, "--network-threads", "2", pieces=512),
    "get, 48 pieces": variant(GetInPieces, pieces=48),
    "the same, wan": variant(GetInPieces, "--profile", "wan", pieces=48),
    "get, 8 pieces": variant(GetInPieces, pieces=8),
    "get, in turn": variant(GetInPieces, pieces=512, pause=1.5),
    "get, a seed in each": variant(SeedInEachZone, pieces=512),
    "mirror, 16 layers": variant(ColdMirror, layers=16),
    "mirror, in turn": variant(ColdMirror, layers=16, pause=1.5),
    "push, one zone": lambda cluster, size: PushWithHostFile(cluster, size, lambda host: "all"),
    "get, one zone": variant(GetInPieces, "--zone", "all", pieces=512),
    "mirror, one zone": variant(ColdMirror, "--zone", "all"),
}


@dataclasses.dataclass(frozen=True)
class Case:
    zones: tuple[int, ...]
    routes: tuple[str, ...]
    rate: int = 16_000_000
    size: int = 32 << 20
    uplink: int | None = None
    round_trip: float = 0  # seconds that are added on the way into each zone but the first
    send_buffer: int | None = None  # bytes, in place of the kernel's maximum for TCP


CASES = {
    "four": Case((4, 4, 4), ("push", "push, one zone", "get", "get, one zone", "channel", "mirror", "mirror, one zone")),
    "sixteen": Case((16, 16, 16), ("push", "get", "channel", "mirror"), rate=6_000_000),
    "kinds": Case((4, 4, 4), ("get, wan", "get, two threads", "get, 8 pieces", "get, in turn", "get, a seed in each", "mirror, 16 layers",
                              "mirror, in turn"), size=16 << 20),
    "slow-uplinks": Case((4, 4, 4), ("chain", "push"), uplink=16_000_000),
    "far-site": Case((4, 4), ("chain", "push"), uplink=8_000_000, size=16 << 20, round_trip=0.08),
    "far-hosts": Case((0, *[1] * 24), ("get", "get, wan"), rate=3_000_000, size=8 << 20, round_trip=0.08),
    "far-host": Case((0, 1), ("get, 48 pieces", "the same, wan"), rate=200_000_000, size=240 << 20, round_trip=0.2, send_buffer=32 << 20),
    "own-subnets": Case((0, *[1] * 12), ("get", "get, one zone")),
}


def parse(arguments: list[str]) -> argparse.Namespace:
    parser = options.parser(__file__, __doc__, rounds=3, dir=True)
    parser.add_argument("--cases", type=options.names("case", list(CASES)), default=list(CASES), metavar="NAMES", help=f"({','.join(CASES)})")
    parser.add_argument("--route", action="append", choices=list(ROUTES), metavar="NAME", help="instead of the routes of each case; repeatable")
    parser.add_argument("--size", type=options.checked(units.size), help="instead of that of each case")
    asked: argparse.Namespace = options.parse(parser, arguments)
    return asked


def measure(cluster: Zones, case: Case, name: str) -> dict[str, float]:
    with ROUTES[name](cluster, case.size) as route:
        try:
            route.start()
            route.offer()
            with cluster.counting(case.size) as entered:
                processors, start = machine.Processors(), time.monotonic()
                copies = route.deliver()
                seconds, busy = time.monotonic() - start, processors.busy()[0]
            require_copies(route, copies)
        except AssertionError as error:
            raise command.Failure(f"{name}: {error}{route.logs()}") from None
    for copy in copies:
        copy.unlink()
    one_copy = case.size * 8 / min(case.rate, case.uplink or case.rate)
    return {"into_a_zone": max(entered), "into_all": sum(entered), "seconds": seconds, "copies": seconds / one_copy, "busy": busy}


def run_case(case: Case, asked: argparse.Namespace) -> dict[str, list[dict[str, float]]]:
    """Alternates the routes, so that their times can be compared."""
    rounds: dict[str, list[dict[str, float]]] = {name: [] for name in case.routes}
    with contextlib.ExitStack() as stack:
        folder = stack.enter_context(guard.Guard(asked.dir, "zones", 3 * TIMEOUT * len(rounds) * asked.rounds)).folder
        cluster = stack.enter_context(Zones(folder, case.zones, case.rate, case.uplink, prefix=guard.PREFIX, silent=True))
        cluster.network.use_congestion_control(Conditions().congestion)
        for host in cluster.network.hosts if case.send_buffer else ():
            host.run([tool("sysctl"), "-q", f"net.ipv4.tcp_wmem=4096 16384 {case.send_buffer}"], check=True)
        if case.round_trip:
            stack.enter_context(DelayLine(cluster.network, case.round_trip, cluster.uplinks[1:]))
        for _ in range(asked.rounds):
            for name, rows in rounds.items():
                rows.append(measure(cluster, case, name))
    return rounds


def main(arguments: list[str]) -> None:
    asked = parse(arguments)
    record: dict[str, Any] = {**results.begin(), "options": vars(asked), "cases": {}}
    shown = table.Growing("case        ", "route              ", "into a zone", "into all", "time", "busy")
    for title in asked.cases:
        case = CASES[title]
        case = dataclasses.replace(case, routes=tuple(asked.route or case.routes), size=asked.size or case.size)
        record["cases"][title] = run_case(case, asked)
        for name, rounds in record["cases"][title].items():
            row = results.medians(rounds)
            shown.add(title, name, f"{row['into_a_zone']:.2f}", f"{row['into_all']:.2f}", f"{row['copies']:.2f}", f"{row['busy']:.0%}")
        results.write(asked.json, record)


if __name__ == "__main__":
    sys.exit(command.run(__file__, main))
