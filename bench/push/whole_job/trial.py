"""Sets up the hosts of a case, and times commands on them."""

import concurrent.futures
import contextlib
import json
import os
import pathlib
import resource
import shlex
import statistics
import time
from collections.abc import Callable, Iterator
from typing import Any

from harness import command, machine
from harness.testbed import slow_time
from harness.testbed.conditions import Conditions
from harness.testbed.program import cores_kept_awake
from harness.testbed.warm_memory import WarmMemory
from shoal_testing import namespaces
from shoal_testing.processes import run
from shoal_testing.sshd import BIN, Cluster
from shoal_testing.tools import program, tool

from .cases import Case
from .channel import CURRENT, Channel
from .original import Original, remove_trees

Row = dict[str, float]


def push_phases(output: str, seconds: float) -> Row:
    """Reading runs beside the launch and the transfer, so its figure is the time at which it ended."""
    events = [json.loads(line) for line in output.splitlines()]
    done = [event["elapsed"] for event in events if event["event"] == "host_done"]
    ready = min(max((event["elapsed"] for event in events if event["event"] == "host_ready"), default=seconds), max(done))
    return {"launch": ready, "reading": events[-1]["hashed_after"], "transfer": max(done) - ready, "exit": seconds - max(done),
            "median_host": statistics.median(done)}


class Trial:
    def __init__(self, case: Case, cluster: Cluster, original: Original) -> None:
        self._case = case
        self._cluster = cluster
        self._folder = cluster.folder
        self._original = original
        if case.rate:
            links = Conditions(mtu=case.mtu)
            rates = [case.rate] * case.hosts + [case.slow_host or case.rate]
            cluster.network.shape_all([(link, links.host_port(rate), links.switch_port(rate)) for link, rate in zip(cluster.network.hosts, rates)])
            cluster.network.use_congestion_control(links.congestion)
        if case.time_scale > 1:
            self._slow_down()

    def measure(self, name: str, command_for: Callable[[pathlib.Path], list[Any]]) -> dict[str, Row]:
        """One round of a tool, by step. It begins with empty hosts and without cached hashes."""
        rows = {}
        compared_at = 0.0
        with contextlib.ExitStack() as stack, concurrent.futures.ThreadPoolExecutor(os.cpu_count()) as pool:
            channel = stack.enter_context(Channel(self._cluster, self._case.time_limit)) if name == "publish" else None
            for step in self._case.steps:
                if self._case.steps != ("first",):  # otherwise several tools may be reading it
                    self._original.change(step)
                with self._source() as source, self._original.cached():
                    rows[step] = self._time(name, command_for(source), channel)
                if step == "unchanged":
                    continue
                since, compared_at = compared_at, time.time() - 0.1  # the file system's clock is coarse
                equal = {host.name: pool.submit(self._original.equals, host.disk / (CURRENT if channel else source.name), since)
                         for host in self._cluster.hosts}
                for host_name, result in equal.items():
                    if not result.result():
                        raise command.Failure(f"{name} succeeded, but the copy on {host_name} is missing or differs")
        remove_trees(path for host in (self._cluster.control, *self._cluster.hosts) for path in (host.home / ".cache", *host.disk.iterdir()))
        return rows

    def login_cost(self) -> float:
        """The processor seconds that the origin spends on one login, with ssh's default key exchange."""
        logins = 5
        before = resource.getrusage(resource.RUSAGE_CHILDREN)
        for _ in range(logins):
            run(["ssh", "-F", "none", "-o", "BatchMode=yes", self._cluster.hosts[0].name, "true"], self._cluster.control).check_returncode()
        after = resource.getrusage(resource.RUSAGE_CHILDREN)
        return (after.ru_utime + after.ru_stime - before.ru_utime - before.ru_stime) / logins

    def _slow_down(self) -> None:
        case = self._case
        variables = {**slow_time.environment(case.time_scale, self._folder), "SLOW_CPU_CORES": str(case.cores)}
        words = ["exec", "env", *(f"{name}={value}" for name, value in variables.items()), str(program("shoal"))]
        card = f"mount -n -t tmpfs cards $0; mkdir -p $0/eth0/device; echo {case.rate * case.time_scale // 10**6} > $0/eth0/speed"
        for host in (self._cluster.control, *self._cluster.hosts):
            run([tool("bash"), "-ec", card, "/sys/class/net"], host).check_returncode()
            script = host.path(f"{BIN}/shoal")
            script.unlink()
            script.write_text(f'#!/bin/sh\n{shlex.join(words)} "$@"\n')
            script.chmod(0o755)

    @contextlib.contextmanager
    def _source(self) -> Iterator[pathlib.Path]:
        if not self._case.source:
            yield self._original.path
            return
        mount = self._folder / "mount"
        mount.mkdir(exist_ok=True)
        self._cluster.control.run([tool("bindfs"), f"--read-rate={self._case.rate // 8}", "-o", self._case.source, self._original.path.parent, mount],
                                  check=True)
        yield mount / self._original.path.name
        self._cluster.control.run([tool("umount"), "-n", mount], check=True)

    def _time(self, name: str, args: list[Any], channel: Channel | None) -> Row:
        case = self._case
        slowed = case.time_scale > 1
        os.sync()
        if slowed:
            self._evict_copies()
        with contextlib.ExitStack() as stack:
            warm = stack.enter_context(contextlib.closing(WarmMemory(case.size * case.hosts if slowed else 0)))
            processors = machine.Processors(stack.enter_context(cores_kept_awake(self._folder)) if slowed else ())
            sent, memory, start = self._sent_bytes(), 0, time.monotonic()
            running = stack.enter_context(concurrent.futures.ThreadPoolExecutor()).submit(
                lambda: channel.publish(args) if channel else (run(args, self._cluster.control, timeout=case.time_limit), time.monotonic()))
            while not concurrent.futures.wait([running], max(0.2, case.hosts / (10 if name in case.concurrent else 50))).done:
                warm.free_up_to((self._sent_bytes() - sent) * case.hosts)
                memory = max(memory, self._largest_process())
            done, end = running.result()
            row = {"seconds": (end - start) / case.time_scale, "busy": processors.busy()[0], "origin_bytes": self._sent_bytes() - sent,
                   "memory_bytes": memory}
        if done.returncode != 0:
            raise command.Failure(f"{name} ended with {done.returncode}:\n{done.stdout[-2000:]}{done.stderr}")
        if case.rate:
            row["copies"] = row["seconds"] / case.one_copy_seconds
        return {**row, **(push_phases(done.stdout, row["seconds"]) if name in ("push", "no_sync") else {})}

    def _evict_copies(self) -> None:
        """The older versions of all hosts would fill this one machine's memory, and leave none to warm for the new copies."""
        for file in (path for host in self._cluster.hosts for path in host.disk.rglob("*.bin")):
            with open(file, "rb") as opened:
                os.posix_fadvise(opened.fileno(), 0, 0, os.POSIX_FADV_DONTNEED)

    def _sent_bytes(self) -> int:
        return int(self._cluster.control.path("/proc/1/net/dev").read_text().partition("eth0:")[2].split()[8])

    def _largest_process(self) -> int:
        """Anonymous memory, on the origin or the first host."""
        largest = 0
        for pids in namespaces.processes([self._cluster.control.namespace, self._cluster.hosts[0].namespace]).values():
            for pid in pids:
                with contextlib.suppress(OSError):  # it has ended
                    largest = max(largest, machine.memory(pid).get("RssAnon", 0))
        return largest
