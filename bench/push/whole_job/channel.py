"""A tracker on the control host, and a daemon on each other host that follows one channel."""

import os
import pathlib
import shutil
import subprocess
import time
from typing import Any

from shoal_testing.processes import Background, run
from shoal_testing.programs import Daemon, Tracker
from shoal_testing.sshd import BIN, DISK, HOME, Cluster

from .original import remove_trees

NAME = "bench/model"
FLEET = ["--fleet", f"{HOME}/fleet/fleet.toml"]
CURRENT = "channel/current"


class Channel:
    """A context manager. Inside it, every host has switched to a first release of a few bytes."""

    def __init__(self, cluster: Cluster, time_limit: float) -> None:
        self._cluster = cluster
        self._time_limit = time_limit
        self._programs: list[Background] = []

    def __enter__(self) -> "Channel":
        control, shoal = self._cluster.control, f"{BIN}/shoal"
        try:
            run([shoal, "init", "--tracker", f"http://{control.address}:6969/announce", "-o", f"{HOME}/fleet"], control).check_returncode()
            self._programs.append(Tracker(*FLEET, log=control.directory / "channel.log", host=control))
            first = f"{HOME}/fleet/first"
            control.path(first).write_text("release 1")
            with Background(publish_command(pathlib.Path(first)), control.directory / "first.log", control) as publisher:
                publisher.wait_for('"event":"published"')
                for host in self._cluster.hosts:
                    (host.home / "fleet").mkdir()
                    shutil.copy(control.home / "fleet" / "fleet.toml", host.home / "fleet")
                    self._programs.append(Daemon(f"{HOME}/fleet/state", DISK, *FLEET, log=host.directory / "channel.log", host=host, programs=BIN))
                    run([shoal, "follow", NAME, "--to", f"{DISK}/channel", *FLEET], host).check_returncode()
                for daemon in self._programs[1:]:
                    daemon.wait_for("switched", self._time_limit)
        except BaseException:
            self.__exit__()
            raise
        return self

    def __exit__(self, *_: object) -> None:
        for running in reversed(self._programs):
            running.stop()
        remove_trees(host.home / "fleet" for host in (self._cluster.control, *self._cluster.hosts))

    def publish(self, args: list[Any]) -> tuple["subprocess.CompletedProcess[str]", float]:
        """Runs the command until the last host has switched. Returns its result, and the monotonic time of that switch."""
        before, deadline = self._releases(), time.monotonic() + self._time_limit
        with Background(args, self._cluster.control.directory / "publish.log", self._cluster.control) as publisher:
            while any(old == new for old, new in zip(before, self._releases(), strict=True)):
                if publisher.process.poll() is not None or time.monotonic() > deadline:
                    return subprocess.CompletedProcess(args, 1, publisher.output(), "not every host has switched"), time.monotonic()
                time.sleep(0.01)
            return subprocess.CompletedProcess(args, 0, "", ""), time.monotonic()

    def _releases(self) -> list[str]:
        return [os.readlink(host.disk / CURRENT) for host in self._cluster.hosts]


def publish_command(source: pathlib.Path) -> list[Any]:
    return [f"{BIN}/shoal", "publish", NAME, source, "--json", *FLEET]
