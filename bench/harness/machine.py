"""The machine that measures: what it is, and what it and the programs on it use, read from outside."""

import collections
import contextlib
import os
import pathlib
import platform
import sys
import time
from collections.abc import Iterable

BUSY = 0.70  # busier than this and the machine, not the programs, may have set the pace
_BUSY_BEFORE = 0.10
_TICK = os.sysconf("SC_CLK_TCK")


def describe():
    model = next((line.partition(":")[2].strip() for line in pathlib.Path("/proc/cpuinfo").read_text().splitlines()
                  if line.startswith("model name")), "unknown")
    memory_bytes = next((int(line.split()[1]) << 10 for line in pathlib.Path("/proc/meminfo").read_text().splitlines()
                         if line.startswith("MemTotal:")), 0)
    sockets = {name: int(pathlib.Path(f"/proc/sys/net/core/{name}").read_text()) for name in ("rmem_default", "rmem_max")}
    return {"processor": model, "cores": os.cpu_count(), "memory_bytes": memory_bytes, "kernel": platform.release(), "socket_bytes": sockets}


def look_before(seconds=0.5):
    """How busy the machine is with something else, before a measurement: 0 to 1. Warns on standard error where that may show in the figures."""
    processors = Processors()
    time.sleep(seconds)
    busy, _ = processors.busy()
    if busy > _BUSY_BEFORE:
        print(f"The machine is {busy:.0%} busy with something else: the figures may tell of that.", file=sys.stderr)
    return round(busy, 3)


class Processors:
    """How busy the machine is, from /proc/stat: everything on it counts, whosever it is, except the processes in `idle_pids`."""

    def __init__(self, idle_pids: Iterable[int] = ()) -> None:
        self._idle_pids = list(idle_pids)
        self._last = self._read()

    def busy(self):
        """Share of all cores' time since the last call that was not idle, 0 to 1, and its core-seconds. The network's own work in the
        kernel is in it, which belongs to no process."""
        now = self._read()
        total = now[0] - self._last[0]
        idle = min(now[1] - self._last[1], total)
        self._last = now
        return ((total - idle) / total if total else 0.0), (total - idle) / _TICK

    def _read(self) -> tuple[float, float]:
        """All ticks, and the idle ones."""
        with open("/proc/stat", encoding="ascii") as file:
            # user nice system idle iowait irq softirq steal; guest time is in user already
            ticks = [int(word) for word in file.readline().split()[1:9]]
        return sum(ticks), ticks[3] + ticks[4] + _TICK * sum(map(processor_seconds, self._idle_pids))


def processor_seconds(pid, children=False):
    """User and system time of a process so far, that of its ended children included where asked. OSError where it is gone."""
    return _processor_seconds(pathlib.Path(f"/proc/{pid}/stat"), children)[1]


def thread_seconds(pid):
    """Thread id -> its name, and its user and system time so far, of those that run. OSError where the process is gone."""
    found = {}
    for folder in pathlib.Path(f"/proc/{pid}/task").iterdir():
        with contextlib.suppress(OSError):  # it ended meanwhile
            found[int(folder.name)] = _processor_seconds(folder / "stat")
    return found


class ThreadTimes:
    """The processor seconds of each thread of some processes from now on. A thread that ends counts until the last `sample` that saw it."""

    def __init__(self, pids: Iterable[int]) -> None:
        self._pids = list(pids)
        self._latest: dict[int, tuple[str, float]] = {}
        self.sample()
        self._before = {thread: seconds for thread, (_, seconds) in self._latest.items()}

    def sample(self) -> None:
        for pid in self._pids:
            with contextlib.suppress(OSError):  # it ended
                self._latest.update(thread_seconds(pid))

    def busiest(self) -> tuple[str, float]:
        """The name and the seconds of the thread that used most."""
        return max(self._used(), key=lambda thread: thread[1], default=("", 0.0))

    def by_name(self) -> dict[str, float]:
        """The sum of the threads of each name."""
        total: dict[str, float] = collections.defaultdict(float)
        for name, seconds in self._used():
            total[name] += seconds
        return total

    def _used(self) -> list[tuple[str, float]]:
        return [(name, seconds - self._before.get(thread, 0)) for thread, (name, seconds) in self._latest.items()]


def _processor_seconds(stat, children=False):
    # The name in parentheses may hold spaces, and parentheses too.
    before, _, after = stat.read_text(errors="replace").rpartition(")")
    return before.partition("(")[2], sum(int(word) for word in after.split()[11:15 if children else 13]) / _TICK


def memory(pid, file="status"):
    """Bytes by the kernel's names: of `status` VmRSS, VmHWM (its peak) and RssAnon (without mapped files, so page cache counts for nobody),
    of `smaps_rollup` Pss, Anonymous and others. OSError where the process is gone."""
    sizes = {}
    for line in pathlib.Path(f"/proc/{pid}/{file}").read_text(errors="replace").splitlines():
        name, _, value = line.partition(":")
        if value.endswith(" kB"):
            sizes[name] = int(value.split()[0]) << 10
    return sizes
