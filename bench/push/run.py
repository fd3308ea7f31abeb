#!/usr/bin/env -S python3 -B
"""Times `shoal push`, parallel-rsync and sbcast from command to exit, in real time, on hosts with a real sshd and Slurm. Needs root.

Every host, including the sender, has a link of --rate in both directions. Every copy is compared with the original.

One copy is a plain TCP transfer to one host, measured with --copy-size and scaled to each size. The launch time is that of
`ssh HOST true` on all hosts, --parallel at a time. The goal for push is 1.25 times one copy plus the launch time.

rsync sends every copy over the sender's link, and sbcast forwards whole blocks along a tree. Both take many times one copy, so they
get the smaller --other-size: compare the column "÷ one copy". The time of sbcast excludes the allocation of its job.

The defaults take about 8 minutes and 14 GB of disk. They give push 128 pieces; with fewer, hosts wait for their first piece for a
larger share of the time. If "busy" exceeds 70 %, the machine may have limited the result: lower --rate.

example:
  bench/push/run.py --json push.json"""

import argparse
import concurrent.futures
import pathlib
import shlex
import socket
import sys
import time
from collections.abc import Callable
from typing import Any

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1]))

from harness import command, content, guard, machine, options, results, table, units  # noqa: E402
from harness.testbed.conditions import Conditions  # noqa: E402
from shoal_testing import namespaces  # noqa: E402
from shoal_testing.processes import run  # noqa: E402
from shoal_testing.slurm import Slurm  # noqa: E402
from shoal_testing.sshd import DISK, Cluster  # noqa: E402
from shoal_testing.tools import program, tool  # noqa: E402

GOAL = 1.25  # times one copy, plus the launch time


class Bench:
    """The commands to compare. Each method that is named in TOOLS gives the row of one measurement."""

    def __init__(self, asked: argparse.Namespace, cluster: Cluster) -> None:
        self.asked = asked
        self.cluster = cluster
        self.host_file = cluster.folder / "hosts"
        self.host_file.write_text("".join(f"{host.name}\n" for host in cluster.hosts))
        self.slurm_job: tuple[Slurm, str] | None = None
        links = Conditions()
        cluster.network.shape_all([(link, links.host_port(asked.rate), links.switch_port(asked.rate)) for link in cluster.network.hosts])
        cluster.network.use_congestion_control(links.congestion)

    def launch_seconds(self) -> float:
        return self._time([tool("xargs"), "-a", self.host_file, "-P", self.asked.parallel, "-I{}", tool("ssh"), "{}", "true"])

    def seconds_per_byte(self, size: int) -> float:
        """Of one plain TCP transfer from the sender to a host."""
        receiver = self.cluster.hosts[0]
        with namespaces.inside(receiver.namespace):
            server = socket.create_server((receiver.address, 0))
        with server, namespaces.inside(self.cluster.control.namespace):
            sending = socket.create_connection(server.getsockname(), time_limit(self.asked))
            receiving = server.accept()[0]
        with concurrent.futures.ThreadPoolExecutor() as pool, sending, receiving:
            receiving.settimeout(60)
            start = time.monotonic()
            pool.submit(sending.sendall, bytes(size))
            remaining = size
            while remaining:
                remaining -= len(receiving.recv(1 << 20))
            return (time.monotonic() - start) / size

    def push(self, source: pathlib.Path) -> dict[str, float]:
        pieces = ["--piece-size", self.asked.piece_size] if self.asked.piece_size else []
        return self._copy(source, [program("shoal"), "push", source, "--to", DISK, "--hosts", f"@{self.host_file}", "--parallel",
                                   self.asked.parallel, *pieces, *self.asked.push_options])

    def rsync(self, source: pathlib.Path) -> dict[str, float]:
        return self._copy(source, [tool("parallel-rsync"), "--hosts", self.host_file, "--par", self.asked.parallel, "--timeout", 0,
                                   "--archive", source, f"{DISK}/"])

    def sbcast(self, source: pathlib.Path) -> dict[str, float]:
        if not self.slurm_job:
            slurm = Slurm(self.cluster)
            self.slurm_job = slurm, slurm.allocate()
        slurm, job = self.slurm_job
        return self._copy(source, [tool("sbcast"), f"--jobid={job}", f"--timeout={time_limit(self.asked):.0f}", *self.asked.sbcast_options,
                                   source, f"{DISK}/{source.name}"], env=slurm.environment)

    def _time(self, args: list[Any], **more: Any) -> float:
        start = time.monotonic()
        done = run(args, self.cluster.control, timeout=time_limit(self.asked), **more)
        if done.returncode != 0:
            raise command.Failure(f"{args[0]} ended with {done.returncode}:\n{done.stdout}{done.stderr}")
        return time.monotonic() - start

    def _copy(self, source: pathlib.Path, args: list[Any], **more: Any) -> dict[str, float]:
        processors = machine.Processors()
        sent = self._sent_bytes()
        row = {"seconds": self._time(args, **more), "busy": processors.busy()[0],
               "copies_sent": (self._sent_bytes() - sent) / source.stat().st_size}
        for host in self.cluster.hosts:
            copy = host.disk / source.name
            if run([tool("cmp"), source, copy]).returncode != 0:
                raise command.Failure(f"{args[0]} succeeded, but the copy on {host.name} is missing or differs")
            run([tool("find"), f"{host.disk}/", "-mindepth", 1, "-delete"]).check_returncode()
        return row

    def _sent_bytes(self) -> int:
        return int(self.cluster.control.path("/sys/class/net/eth0/statistics/tx_bytes").read_text())


TOOLS: dict[str, Callable[[Bench, pathlib.Path], dict[str, float]]] = {"push": Bench.push, "rsync": Bench.rsync, "sbcast": Bench.sbcast}


def time_limit(asked: argparse.Namespace) -> float:
    """Seconds after which a command has failed: even sending every copy over one link is faster."""
    return float(180 + 2 * asked.hosts * max(asked.size, asked.other_size, asked.copy_size) * 8 / asked.rate)


def parse(arguments: list[str]) -> argparse.Namespace:
    parser = options.parser(__file__, __doc__, rounds=1, size=640 << 20, dir=True)
    size, whole, words = options.checked(units.size), options.checked(options.whole), options.checked(shlex.split)
    parser.add_argument("--tools", type=options.names("tool", TOOLS), default=list(TOOLS), metavar="NAMES", help=f"({','.join(TOOLS)})")
    parser.add_argument("--hosts", type=whole, default=20, metavar="N", help="that receive the file (%(default)s)")
    parser.add_argument("--rate", type=options.checked(units.rate), default="20Mbit/s", help="of every link (%(default)s)")
    parser.add_argument("--piece-size", type=size, default="5MiB", metavar="SIZE", help="of push; 0 lets it choose (%(default)s)")
    parser.add_argument("--other-size", type=size, default="4MiB", metavar="SIZE", help="for rsync and sbcast (%(default)s)")
    parser.add_argument("--copy-size", type=size, default="16MiB", metavar="SIZE", help="to measure one copy (%(default)s)")
    parser.add_argument("--parallel", type=whole, default=64, metavar="N", help="ssh connections at a time (%(default)s)")
    for name in ("push", "sbcast"):
        parser.add_argument(f"--{name}-options", type=words, default=[], metavar="OPTIONS", help=f"more options of {name}, written with '='")
    asked: argparse.Namespace = options.parse(parser, arguments)
    if not (asked.size and asked.other_size and asked.copy_size and asked.rate):
        raise command.UsageError("--size, --other-size, --copy-size and --rate must be above 0")
    return asked


def main(arguments: list[str]) -> None:
    asked = parse(arguments)
    for name in asked.tools:  # a missing program must not show only after the first measurement
        program("shoal") if name == "push" else tool({"rsync": "parallel-rsync", "sbcast": "sbatch"}[name])
    record: dict[str, Any] = {**results.begin(), "time": "real", "options": vars(asked), "tools": {}}
    deadline = time_limit(asked) * (len(asked.tools) + 2) * asked.rounds
    with guard.Guard(asked.dir, "push", deadline) as guarded, \
            Cluster(guarded.folder, asked.hosts, prefix=guard.PREFIX, silent=True) as cluster:
        bench = Bench(asked, cluster)
        launch = record["launch_s"] = sorted(bench.launch_seconds() for _ in range(3))[1]
        per_byte = bench.seconds_per_byte(asked.copy_size)
        print(f"{asked.hosts} hosts, {units.show_rate(asked.rate)}, real time. Launch: {launch:.2f} s. One copy of "
              f"{units.show_size(asked.copy_size)}: {per_byte * asked.copy_size:.2f} s, scaled to each size below.\n")
        shown = table.Growing("tool  ", "size     ", "seconds", "one copy", "÷ one copy", "copies sent", "busy ")
        for name in asked.tools:
            size = asked.size if name == "push" else asked.other_size
            source = content.random_file(guarded.folder / "content.bin", size)
            rounds = [TOOLS[name](bench, source) for _ in range(asked.rounds)]
            row = record["tools"][name] = {**results.medians(rounds), "bytes": size, "one_copy_s": per_byte * size, "rounds": rounds}
            row["over_one_copy"] = row["seconds"] / row["one_copy_s"]
            shown.add(name, units.show_size(size), *(f"{row[key]:.2f}" for key in ("seconds", "one_copy_s", "over_one_copy", "copies_sent")),
                      f"{row['busy']:.0%}")
            if name == "push":
                row["over_goal"] = row["seconds"] / (GOAL * row["one_copy_s"] + launch)
            results.write(asked.json, record)
    if "push" in asked.tools:
        print(f"\npush ÷ ({GOAL} × one copy + launch) = {record['tools']['push']['over_goal']:.2f}; the goal is at most 1")


if __name__ == "__main__":
    sys.exit(command.run(__file__, main))
