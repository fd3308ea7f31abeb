"""The hosts of one group of rows, and the timing of a job on them."""

import argparse
import contextlib
import dataclasses
import os
import pathlib
import shlex
from collections.abc import Callable, Iterable
from typing import Any

from harness import command, content, guard, machine
from shoal_testing.processes import Background, run
from shoal_testing.programs import Daemon, Tracker
from shoal_testing.sshd import DISK, HOME, PATH, Cluster, SshHost, as_user

ANNOUNCE = "http://10.77.0.1:6969/announce"


@dataclasses.dataclass(frozen=True)
class Timing:
    seconds: float
    processor_seconds: float


@dataclasses.dataclass(frozen=True, eq=False)
class Job:
    """A bash script. Its time is divided by `repeats`, for a script that does its work several times."""

    host: SshHost
    script: str
    before: Callable[[], object] = lambda: None
    once: bool = False
    repeats: int = 1


@dataclasses.dataclass(frozen=True)
class Row:
    name: str
    ours: Timing
    rival: str
    theirs: Timing

    @property
    def ratio(self) -> float:
        return self.ours.seconds / self.theirs.seconds

    def as_json(self) -> dict[str, Any]:
        return {**dataclasses.asdict(self), "ratio": self.ratio}


@dataclasses.dataclass(frozen=True)
class Group:
    about: str
    rows: tuple[str, ...]
    run: Callable[["Site"], None]


class Site:
    """Everything that it starts ends with `stack`. `folder` has the same path on all hosts."""

    def __init__(self, stack: contextlib.ExitStack, folder: pathlib.Path, group: str, wanted: list[str], asked: argparse.Namespace,
                 report: Callable[[Row], None]) -> None:
        self.stack, self.folder = stack, folder
        self._group, self._wanted, self._asked, self._report = group, wanted, asked, report
        self._ordinary_user = False
        self._timings: dict[Job, Timing] = {}
        self._logs = 0

    def scaled(self, number: int) -> int:
        return max(1, number * int(self._asked.percent) // 100)

    def boot(self, count: int, ordinary_user: bool = False, bare: bool = False) -> tuple[SshHost, list[SshHost]]:
        """Returns the control host and the others. A fleet needs an `ordinary_user`, because root's fleet file is the machine's.
        `bare` hosts lack shoal."""
        names = ["control", *(f"node{number + 1}" for number in range(count))] if ordinary_user else []
        self.cluster = self.stack.enter_context(Cluster(self.folder, count, without_shoal=names, prefix=guard.PREFIX))
        self._ordinary_user = ordinary_user
        if ordinary_user:
            self.cluster.control.hand_to_user("shoal", "shoal-tracker")
            for host in self.cluster.hosts:
                host.hand_to_user(*([] if bare else ["shoal"]))
        return self.cluster.control, self.cluster.hosts

    def _shell(self, script: str) -> list[Any]:
        if self._ordinary_user:
            return list(as_user("bash", "-ec", script))
        return ["env", f"PATH={os.environ['SHOAL_BIN']}:{PATH}", "LC_ALL=C.UTF-8", "SHOAL_FLEET=none", "bash", "-ec", script]

    def sh(self, host: SshHost, script: str) -> str:
        done = run(self._shell(script), host)
        if done.returncode != 0:
            raise command.Failure(f"{script} ended with {done.returncode}:\n{done.stdout[-1000:]}{done.stderr[-1000:]}")
        return str(done.stdout)

    def start(self, host: SshHost, line: str) -> Background:
        self._logs += 1
        running = Background(self._shell(f"exec {line}"), self.folder / f"{self._logs}.log", host)
        self.stack.callback(running.stop)
        return running

    def tracker(self) -> None:
        self.stack.enter_context(Tracker(host=self.cluster.control, environment={"SHOAL_FLEET": "none"}))

    def daemon(self, host: SshHost, *options: str) -> None:
        self.stack.enter_context(Daemon(f"{HOME}/state", DISK, *options, host=host, environment={"SHOAL_FLEET": "none"}))

    def wants(self, *rows: str) -> bool:
        return any(f"{self._group}.{row}" in self._wanted for row in rows)

    def time(self, job: Job) -> Timing:
        """The median round. A job that several rows share is measured once."""
        if job not in self._timings:
            self._timings[job] = self.median(lambda: self.time_once(job), job.once)
        return self._timings[job]

    def median(self, measure: Callable[[], Timing], once: bool = False) -> Timing:
        rounds = sorted((measure() for _ in range(1 if once else self._asked.rounds)), key=lambda timing: timing.seconds)
        return rounds[len(rounds) // 2]

    def time_once(self, job: Job) -> Timing:
        job.before()
        processors = machine.Processors()
        # The host's own clock leaves out the time to enter it.
        begin, end = self.sh(job.host, f'begin=$EPOCHREALTIME; {{ {job.script}\n}} >"$TMPDIR/output"; echo $begin $EPOCHREALTIME').split()
        return Timing((float(end) - float(begin)) / job.repeats, processors.busy()[1] / job.repeats)

    def compare(self, row: str, ours: Job, rival: str, theirs: Job, needed: bool = False) -> None:
        """`needed`: later rows depend on what `ours` does, so it runs even if this row was not asked for."""
        if self.wants(row):
            self.add(row, self.time(ours), rival, self.time(theirs))
        elif needed:
            self.time_once(ours)

    def add(self, row: str, ours: Timing, rival: str, theirs: Timing) -> None:
        if self.wants(row):
            self._report(Row(f"{self._group}.{row}", ours, rival, theirs))


def until(condition: str, pause: float = 0.02) -> str:
    return f"until {condition} >/dev/null 2>&1; do sleep {pause}; done"


def on_each(hosts: Iterable[SshHost], script: str) -> str:
    """Runs the script for all hosts at once, with the name in $host, and fails if it fails for one."""
    names = shlex.join(host.name for host in hosts)
    return f'pids=; for host in {names}; do ({script}) & pids+=" $!"; done; for pid in $pids; do wait $pid; done'


def small_files(root: pathlib.Path, count: int, size: int) -> pathlib.Path:
    for number in range(count):
        directory = root / f"{number // 500:04}"
        if number % 500 == 0:
            directory.mkdir(parents=True)
        content.random_file(directory / f"{number}.bin", size)
    os.sync()
    return root
