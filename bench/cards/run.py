#!/usr/bin/env -S python3 -B
"""Times `shoal push` and `shoal get` on hosts with two cards, of which ssh and the tracker use the slow one. Needs root.

The data card reports 10 Gbit/s and carries --rate. The management card reports 1 Gbit/s and carries a tenth of that rate. "copies" is the time
divided by that of one copy at the data card's rate; the goal is 1.15. The shares are of all bytes that the hosts received, and the goal for the data
card is 95 %. A push is timed until it exits, and `get` until the last host has the file. If "busy" exceeds 70 %, the machine may have limited the result.

examples:
  bench/cards/run.py --json cards.json
  bench/cards/run.py --routes push --hosts 2 --size 32MB --rounds 1"""

import argparse
import contextlib
import filecmp
import functools
import os
import pathlib
import sys
import time
from collections.abc import Callable
from typing import Any

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1]))

from harness import command, content, guard, machine, options, results, table, units  # noqa: E402
from harness.testbed.conditions import Conditions  # noqa: E402
from shoal_testing import clients  # noqa: E402
from shoal_testing.network import Network  # noqa: E402
from shoal_testing.processes import Background, wait_until  # noqa: E402
from shoal_testing.programs import Tracker  # noqa: E402
from shoal_testing.sshd import BIN, DISK, Cluster, SshHost  # noqa: E402

ROUTES = ["push", "get"]


def parse(arguments: list[str]) -> argparse.Namespace:
    parser = options.parser(__file__, __doc__, rounds=3, size=640_000_000, dir=True)
    parser.add_argument("--routes", type=options.names("route", ROUTES), default=ROUTES, metavar="NAMES", help="(push,get)")
    parser.add_argument("--hosts", type=options.checked(options.whole), default=4, metavar="N", help="(4)")
    parser.add_argument("--rate", type=options.checked(units.rate), default=250_000_000, help="of the data card (250mbit)")
    asked: argparse.Namespace = options.parse(parser, arguments)
    return asked


def two_cards(rate: int, network: Network) -> None:
    for host in network.hosts:
        number = f"{host.number // 250}.{host.number % 250 + 1}"
        host.add_card("management", f"10.1.{number}/16", speed=1000, rate=rate // 10)
        host.add_card("data", f"10.99.{number}/16", speed=10_000, rate=rate)


class Fleet:
    """The origin runs the tracker too."""

    def __init__(self, asked: argparse.Namespace, stack: contextlib.ExitStack) -> None:
        self._one_copy = asked.size * 8 / asked.rate
        self._limit = 300 + 30 * self._one_copy  # three copies through the management card
        self._folder = stack.enter_context(guard.Guard(asked.dir, "cards", 2 * self._limit * asked.rounds)).folder
        cluster = stack.enter_context(Cluster(self._folder, asked.hosts, prefix=guard.PREFIX, silent=True,
                                              layout=functools.partial(two_cards, asked.rate)))
        cluster.network.use_congestion_control(Conditions().congestion)
        self._network, self._origin, self._hosts = cluster.network, cluster.control, cluster.hosts
        self._source = content.random_file(self._folder / "model.bin", asked.size)
        self._copies = [host.disk / self._source.name for host in self._hosts]

    def measure(self, route: str) -> dict[str, float]:
        with contextlib.ExitStack() as stack:
            deliver = self._prepare_push(stack) if route == "push" else self._prepare_get(stack)
            os.sync()
            before, processors, start = self._network.traffic(), machine.Processors(()), time.monotonic()
            deliver()
            seconds, busy, after = time.monotonic() - start, processors.busy()[0], self._network.traffic()
        for host, copy in zip(self._hosts, self._copies):
            if not copy.exists() or not filecmp.cmp(self._source, copy, shallow=False):
                raise command.Failure(f"after {route}, the copy on {host.name} is missing or differs")
            copy.unlink()
        management, data = (sum(after[card].received - before[card].received for card in after if card.bridge == bridge)
                            for bridge in ("management", "data"))
        return {"seconds": seconds, "copies": seconds / self._one_copy, "busy": busy,
                "data_share": data / (data + management), "management_share": management / (data + management)}

    def _shoal(self, stack: contextlib.ExitStack, host: SshHost, *words: Any) -> Background:
        environment = {"PATH": os.environ["PATH"], "SHOAL_FLEET": "none"}
        started = Background([f"{BIN}/shoal", *words], self._folder / f"{host.name}.log", host, env=environment)
        stack.enter_context(started)
        return started

    def _prepare_push(self, stack: contextlib.ExitStack) -> Callable[[], None]:
        def deliver() -> None:
            push = self._shoal(stack, self._origin, "push", self._source, "--to", DISK, "--hosts", ",".join(host.name for host in self._hosts))
            if push.wait(self._limit) != 0:
                raise command.Failure(f"the push failed:\n{push.output()[-2000:]}")
        return deliver

    def _prepare_get(self, stack: contextlib.ExitStack) -> Callable[[], None]:
        manifest = self._folder / "model.torrent"
        manifest.unlink(missing_ok=True)
        tracker = stack.enter_context(Tracker("--fleet", "none", host=self._origin))
        info_hash = clients.make_torrent(self._source, manifest, "--announce", tracker.announce_url)
        self._shoal(stack, self._origin, "seed", manifest, self._source)
        wait_until(lambda: clients.seeds(self._origin, info_hash), "the tracker knows the seed", self._limit)

        def deliver() -> None:
            gets = [self._shoal(stack, host, "get", manifest, "-o", DISK) for host in self._hosts]
            wait_until(lambda: all(copy.exists() or get.process.poll() is not None for copy, get in zip(self._copies, gets)),
                       "every host has the file", self._limit)
        return deliver


def main(arguments: list[str]) -> None:
    asked = parse(arguments)
    record: dict[str, Any] = {**results.begin(), "options": vars(asked), "routes": {}}
    with contextlib.ExitStack() as stack:
        fleet = Fleet(asked, stack)
        shown = table.Growing("route", "seconds", "copies", "data card", "management card", "busy")
        for route in asked.routes:
            rounds = [fleet.measure(route) for _ in range(asked.rounds)]
            row = results.medians(rounds)
            record["routes"][route] = {**row, "rounds": rounds}
            shown.add(route, f"{row['seconds']:.2f}", f"{row['copies']:.2f}", f"{row['data_share']:.1%}", f"{row['management_share']:.1%}",
                      f"{row['busy']:.0%}")
            results.write(asked.json, record)


if __name__ == "__main__":
    sys.exit(command.run(__file__, main))
