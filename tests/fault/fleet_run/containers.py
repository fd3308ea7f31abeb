"""Containers that mount the current release, as `docker run -v` does, and need it until the run ends."""

import contextlib
import dataclasses
import pathlib

from shoal_testing.processes import Background, wait_until
from shoal_testing.tools import tool

from . import checker, content
from .checker import NO_LOSS, require
from .machine import RELEASES
from .script import action, skip_unless


@dataclasses.dataclass
class _Container:
    process: Background
    volume: pathlib.Path
    content: str
    deleted: set = dataclasses.field(default_factory=set)  # its files that the operator has deleted
    altered: set = dataclasses.field(default_factory=set)  # the bytes that the test has written on its host


class Containers:
    def __init__(self, testbed):
        self._testbed = testbed
        self._running = {}  # by machine

    @action
    def start_container(self, name):
        machine = self._testbed.responding(name)
        skip_unless(machine.current() and not machine.suffered and machine not in self._running)
        script = f"mount -n --bind {RELEASES}/current/ /mnt && echo mounted && exec sleep infinity"
        process = Background([tool("unshare"), "--mount", "sh", "-c", script], self._testbed.new_log("container"), machine.host)
        process.wait_for("mounted")
        (pid,) = wait_until(lambda: [pid for pid, program in machine.host.processes().items() if program == "sleep"], "the container runs")
        volume = pathlib.Path(f"/proc/{pid}/root/mnt")
        self._running[machine] = _Container(process, volume, content.name_at(volume))

    def note_deletion(self, machine, paths):
        """An operator who deletes the volume's directory has given up its container."""
        if container := self._running.get(machine):
            container.deleted |= {path.name for path in paths}
            if not container.volume.exists() or container.volume.stat().st_nlink == 0:
                container.process.kill()

    def check(self):
        """The current release is repaired where it is. An older one is not, but it keeps its other files."""
        for machine, container in list(self._running.items()):
            if machine.rebooted or container.process.process.poll() is not None:
                self._running.pop(machine).process.kill()
                continue
            container.altered |= machine.damaged | machine.edited
            files, altered = self._testbed.files(container.content), machine.damaged
            if not self._has_current(machine, container):
                files, altered = {name: data for name, data in files.items() if name not in container.deleted}, container.altered
            wrong = checker.difference(container.volume, files, altered)
            require(not wrong, NO_LOSS, f"a container on {machine.name} uses {container.content}, but {wrong}")

    @staticmethod
    def _has_current(machine, container):
        with contextlib.suppress(FileNotFoundError):
            return machine in machine.testbed.hosts and container.volume.samefile(machine.path(RELEASES) / "current")
        return False
