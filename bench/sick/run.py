#!/usr/bin/env -S python3 -B
"""Measures what sick hosts cost the healthy ones. Needs root.

"ratio" is the time of the last healthy host, divided by that of the same fleet without faults; the two runs alternate. One copy takes about 20 s.
A slow host has a tenth of the upload rate. Hosts freeze or vanish after a quarter of one copy's time. If "busy" exceeds 70 %, the machine may have
limited the time.

examples:
  bench/sick/run.py --json sick.json
  bench/sick/run.py --cases forty --route push --rounds 1"""

import argparse
import dataclasses
import pathlib
import sys
import time
from typing import Any

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1]))

from harness import command, guard, machine, options, results, table  # noqa: E402
from harness.testbed.conditions import Conditions  # noqa: E402
from shoal_testing import sick  # noqa: E402
from shoal_testing.zones import Zones  # noqa: E402

ROUTES: dict[str, Any] = {"push": sick.ByPush, "get": sick.ByGet, "channel": sick.ByChannel, "mirror": sick.ByMirror}
SIZE = 16 << 20
RATE = 6_700_000
ONE_COPY = SIZE * 8 / RATE
TIMEOUT = 4 * ONE_COPY


@dataclasses.dataclass(frozen=True)
class Case:
    """The numbers are those of receivers, which are counted from 0 through all zones."""

    zones: tuple[int, ...]
    routes: tuple[str, ...]
    warm: tuple[int, ...] = ()  # they have the content before the others begin
    slow: tuple[int, ...] = ()
    frozen: tuple[int, ...] = ()
    gone: tuple[int, ...] = ()
    damaged_copy: tuple[int, ...] = ()
    damaged_packets: tuple[int, ...] = ()  # one in 200
    one_damaged_packet: tuple[int, ...] = ()  # they count as healthy


CASES = {
    "slow-seed": Case((0, 5), ("get",), warm=(0,), slow=(0,)),
    "frozen-seed": Case((0, 5), ("get",), warm=(0,), frozen=(0,)),
    "slow-holder": Case((5,), ("mirror",), slow=(0,)),
    "frozen-holder": Case((5,), ("mirror",), frozen=(0,)),
    "damaged-packet": Case((4,), ("channel", "mirror"), one_damaged_packet=(1,)),
    "damaged-copy": Case((1, 4), ("channel", "mirror"), warm=(0, 1), damaged_copy=(1,)),
    "forty": Case((13, 13, 14), tuple(ROUTES), slow=(3,), frozen=(15,), damaged_packets=(20,), gone=(30,)),
}


def parse(arguments: list[str]) -> argparse.Namespace:
    parser = options.parser(__file__, __doc__, rounds=3, dir=sick.MEMORY_DISK)
    parser.add_argument("--cases", type=options.names("case", list(CASES)), default=list(CASES), metavar="NAMES", help=f"({','.join(CASES)})")
    parser.add_argument("--route", action="append", choices=list(ROUTES), help="instead of the routes of each case; repeatable")
    asked: argparse.Namespace = options.parse(parser, arguments)
    return asked


def deliver(route: Any, case: Case) -> dict[str, float]:
    hosts = route.receivers
    route.start()
    route.offer()
    route.warm(*(hosts[number] for number in case.warm))
    for number in case.slow:
        route.slow_upload(hosts[number])
    for number in case.damaged_copy:
        sick.change_bit(route.served_file(hosts[number]))
    for kind, numbers in (("damage", case.damaged_packets), ("damage-once", case.one_damaged_packet)):
        for number in numbers:
            route.use_cable(hosts[number], kind)
    processors, start = machine.Processors(), time.monotonic()
    route.begin([host for number, host in enumerate(hosts) if number not in case.warm])
    time.sleep(ONE_COPY / 4)
    for number in case.frozen:
        route.freeze(hosts[number])
    for number in case.gone:
        route.unplug(hosts[number])
    left_out = case.warm + case.slow + case.frozen + case.gone + case.damaged_packets
    end = route.await_hosts([host for number, host in enumerate(hosts) if number not in left_out], TIMEOUT)
    return {"seconds": end - start, "busy": processors.busy()[0]}


def measure(case: Case, name: str, directory: str) -> dict[str, float]:
    with guard.Guard(directory, "sick", 5 * TIMEOUT) as guarded, Zones(guarded.folder, case.zones, RATE, prefix=guard.PREFIX, silent=True) as cluster:
        cluster.network.use_congestion_control(Conditions().congestion)
        with ROUTES[name](cluster, SIZE) as route:
            try:
                return deliver(route, case)
            except AssertionError as error:
                raise command.Failure(f"{name}: {error}") from None
            finally:
                for host in (route.origin, *route.receivers):
                    route.thaw(host)
                    host.kill("shoal")  # a daemon would wait for the pull of a sick host


def compare(case: Case, name: str, directory: str) -> dict[str, float]:
    healthy, faulty = measure(Case(case.zones, case.routes, case.warm), name, directory), measure(case, name, directory)
    return {"healthy": healthy["seconds"], "sick": faulty["seconds"], "ratio": faulty["seconds"] / healthy["seconds"],
            "busy": max(healthy["busy"], faulty["busy"])}


def main(arguments: list[str]) -> None:
    asked = parse(arguments)
    record: dict[str, Any] = {**results.begin(), "options": vars(asked), "cases": {}}
    shown = table.Growing("case          ", "route  ", "healthy", "sick   ", "ratio", "busy")
    for title in asked.cases:
        for name in asked.route or CASES[title].routes:
            rounds = record["cases"][f"{title}, {name}"] = [compare(CASES[title], name, asked.dir) for _ in range(asked.rounds)]
            row = results.medians(rounds)
            shown.add(title, name, f"{row['healthy']:.1f} s", f"{row['sick']:.1f} s", f"{row['ratio']:.2f}", f"{row['busy']:.0%}")
            results.write(asked.json, record)


if __name__ == "__main__":
    sys.exit(command.run(__file__, main))
