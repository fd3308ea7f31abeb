#!/usr/bin/env -S python3 -B
"""Times `shoal push` of an hf:// or s3:// URL to hosts with a real sshd, beside one download of the same files with curl. Needs root.

The hub and the object store are local mocks on a further host, and every link has the same rate. Each push starts with empty caches, and every
copy is compared with the original. "ratio" is the time of the push divided by that of the download; the goal is 1.15. If "busy" exceeds 70 %,
the machine may have limited the result.

examples:
  bench/sources/run.py --json sources.json
  bench/sources/run.py --sources hf --size 500MB --rounds 1"""

import argparse
import contextlib
import hashlib
import os
import pathlib
import sys
import time
from typing import Any

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1]))

from harness import command, content, guard, machine, options, results, table, units  # noqa: E402
from harness.testbed.conditions import Conditions  # noqa: E402
from shoal_testing import namespaces  # noqa: E402
from shoal_testing.hub import Hub  # noqa: E402
from shoal_testing.processes import run  # noqa: E402
from shoal_testing.s3 import ObjectStore  # noqa: E402
from shoal_testing.sshd import BIN, DISK, Cluster, SshHost  # noqa: E402
from shoal_testing.tools import tool  # noqa: E402

SOURCES = {"hf": "hf://org/model", "s3": "s3://models/model/"}
FILES = [f"model-{number}.safetensors" for number in range(4)]


def parse(arguments: list[str]) -> argparse.Namespace:
    parser = options.parser(__file__, __doc__, rounds=3, dir=True)
    parser.add_argument("--sources", type=options.names("source", SOURCES), default=list(SOURCES), metavar="NAMES", help="(hf,s3)")
    parser.add_argument("--hosts", type=options.checked(options.whole), default=8, metavar="N", help="(8)")
    parser.add_argument("--size", type=options.checked(units.size), default=128_000_000, help="(128MB)")
    parser.add_argument("--rate", type=options.checked(units.rate), default=100_000_000, help="of every link (100mbit)")
    asked: argparse.Namespace = options.parse(parser, arguments)
    return asked


class Fleet:
    """The last host of the cluster runs the servers."""

    def __init__(self, asked: argparse.Namespace, stack: contextlib.ExitStack) -> None:
        self._size = asked.size
        self._limit = 300 + 2 * asked.hosts * asked.size * 8 / asked.rate
        folder = stack.enter_context(guard.Guard(asked.dir, "sources", 4 * self._limit * asked.rounds)).folder
        cluster = stack.enter_context(Cluster(folder, asked.hosts + 1, prefix=guard.PREFIX, silent=True))
        self._origin, self._hosts, upstream = cluster.control, cluster.hosts[:-1], cluster.hosts[-1]
        links = Conditions()
        cluster.network.shape_all([(link, links.host_port(asked.rate), links.switch_port(asked.rate)) for link in cluster.network.hosts])
        cluster.network.use_congestion_control(links.congestion)
        with namespaces.inside(upstream.namespace):
            self._hub = stack.enter_context(contextlib.closing(Hub((upstream.address, 0))))
            self._store = stack.enter_context(contextlib.closing(ObjectStore(at=(upstream.address, 0))))
        self._original = folder / "model"
        self._original.mkdir()
        for name in FILES:
            content.random_file(self._original / name, asked.size // len(FILES))
            data = self._store.objects[f"/models/model/{name}"] = (self._original / name).read_bytes()
            self._store.etags[f"/models/model/{name}"] = hashlib.md5(data).hexdigest()
        self._store.public.add("models")
        self._hub.commit("org/model", {name: self._original / name for name in FILES})

    def measure(self, source: str) -> dict[str, float]:
        base = f"{self._hub.endpoint}/org/model/resolve/main" if source == "hf" else f"{self._store.endpoint}/models/model"
        direct = self._time([tool("curl"), "-fsSL", "--create-dirs", "--output-dir", f"{DISK}/model", "--remote-name-all",
                             *(f"{base}/{name}" for name in FILES)], [self._origin])["seconds"]
        push = self._time([f"{BIN}/shoal", "push", SOURCES[source], "--to", DISK, "--hosts", ",".join(host.name for host in self._hosts)], self._hosts)
        return {**push, "direct_seconds": direct, "ratio": push["seconds"] / direct}

    def _time(self, args: list[Any], receivers: list[SshHost]) -> dict[str, float]:
        os.sync()
        self._hub.body_bytes = self._store.body_bytes = 0
        processors, start = machine.Processors(()), time.monotonic()
        done = run(args, self._origin, timeout=self._limit, env={"PATH": os.environ["PATH"], **self._hub.environment(), **self._store.environment()})
        row = {"seconds": time.monotonic() - start, "busy": processors.busy()[0],
               "upstream_copies": (self._hub.body_bytes + self._store.body_bytes) / self._size}
        if done.returncode != 0:
            raise command.Failure(f"{args[0]} ended with {done.returncode}:\n{done.stdout[-2000:]}{done.stderr}")
        for host in receivers:
            if run([tool("diff"), "-rq", self._original, host.disk / "model"], timeout=self._limit).returncode != 0:
                raise command.Failure(f"the copy on {host.name} is missing or differs")
            run([tool("rm"), "-rf", self._origin.home / ".cache", host.home / ".cache", *host.disk.iterdir()]).check_returncode()
        return row


def main(arguments: list[str]) -> None:
    asked = parse(arguments)
    record: dict[str, Any] = {**results.begin(), "options": vars(asked), "sources": {}}
    with contextlib.ExitStack() as stack:
        fleet = Fleet(asked, stack)
        shown = table.Growing("source", "download s", "push s", "ratio", "upstream copies", "busy")
        for source in asked.sources:
            rounds = [fleet.measure(source) for _ in range(asked.rounds)]
            row = results.medians(rounds)
            record["sources"][source] = {**row, "rounds": rounds}
            shown.add(source, *(f"{row[key]:.2f}" for key in ("direct_seconds", "seconds", "ratio", "upstream_copies")), f"{row['busy']:.0%}")
            results.write(asked.json, record)


if __name__ == "__main__":
    sys.exit(command.run(__file__, main))
