"""What happens to files behind shoal's back, and the audit that must find silent damage."""

import contextlib
import json
import os
import pathlib

from shoal_testing.processes import Background, run, wait_until
from shoal_testing.tools import tool

from . import checker, content
from .checker import NO_LOSS, require
from .disk import entries_below, large_files, write_durably
from .faults import ANY_ERROR
from .machine import CACHE, DOWNLOADS, GOT, PUSHED, RELEASES
from .script import action, skip_unless

AREAS = {"got": GOT, "downloads": DOWNLOADS, "cache": CACHE, "pushed": PUSHED, "releases": RELEASES}


class FileChanges:
    def __init__(self, testbed, transfers):
        self._testbed, self._transfers = testbed, transfers
        self._sources = {}  # the right bytes of each changed file of the origin
        self._containers = {}  # by machine: the process, the path of its volume, and the content in it

    @action
    def delete(self, name, area, what):
        """An operator frees space, by deleting "large" files, or "directories" with all that is in them."""
        machine = self._testbed.responding(name)
        directory = machine.path(AREAS[area])
        paths = large_files(directory) if what == "large" else [path for path in directory.glob("*") if os.path.isdir(path)]
        skip_unless(paths)
        machine.suffered.append(ANY_ERROR)
        machine.lost_files = True
        machine.deleted_from.add(AREAS[area])
        machine.user_files -= {entry.name for path in paths for entry in entries_below(path)}
        run([tool("rm"), "-rf", *paths])

    @action
    def change_bit(self, name, area):
        """Damages the host's delivered copies of the largest file."""
        machine = self._testbed.responding(name)
        skip_unless(not machine.rebooted and not machine.damaged and (area != "pushed" or self._transfers.pushes_to(machine)))
        directory = machine.path(f"{RELEASES}/current/" if area == "releases" else AREAS[area])
        paths = [path for path in large_files(directory) if "/.shoal-" not in str(path) and path.name.startswith((content.WEIGHTS, "sha256-"))]
        skip_unless(paths)
        machine.suffered.append(ANY_ERROR)
        for path in paths:
            with contextlib.suppress(FileNotFoundError):
                machine.damaged.add(machine.disk.change_bit(path))

    @action
    def change_source(self, how, which):
        """Applies "bit", "write", "truncate" or "delete" to the source that the origin has last "seeded", or else pushed."""
        origin = self._testbed.responding("origin")
        sources = [source for source in self._transfers.hashed_sources if (which == "seeded") != source.endswith("/model")]
        skip_unless(sources and not self._sources)
        path = origin.path(sources[-1]) / content.WEIGHTS
        data = self._sources[path] = path.read_bytes()
        origin.suffered.append("changed|does not match|No such file|damaged")
        if how == "bit":
            origin.disk.change_bit(path)
        elif how == "delete":
            path.unlink()
        else:
            path.write_bytes(data[:len(data) // 2].ljust(len(data) if how == "write" else 0))

    def restore_sources(self):
        """Returns whether there were any."""
        sources, self._sources = self._sources, {}
        for path, data in sources.items():
            write_durably(path, data)
        return bool(sources)

    @action
    def start_container(self, name):
        """It mounts the current release, as `docker run -v` does, and needs it until the run ends."""
        machine = self._testbed.responding(name)
        skip_unless(machine.current() and not machine.suffered and machine not in self._containers)
        script = f"mount -n --bind {RELEASES}/current/ /mnt && echo mounted && exec sleep infinity"
        process = Background([tool("unshare"), "--mount", "sh", "-c", script], self._testbed.new_log("container"), machine.host)
        process.wait_for("mounted")
        (pid,) = wait_until(lambda: [pid for pid, program in machine.host.processes().items() if program == "sleep"], "the container runs")
        volume = pathlib.Path(f"/proc/{pid}/root/mnt")
        self._containers[machine] = process, volume, content.name_at(volume)

    def check_containers(self):
        for machine, (process, volume, name) in list(self._containers.items()):
            if machine.lost_files or machine.damaged:
                process.kill()
                del self._containers[machine]
            else:
                wrong = checker.difference(volume, self._testbed.files(name))
                require(not wrong, NO_LOSS, f"a container on {machine.name} uses {name}, but {wrong}")

    def start_audit(self):
        for machine in self._testbed.hosts:
            if machine.damaged:
                run([self._testbed.programs / "shoal", "verify", "all"], machine.host)

    def unnoticed_damage(self):
        """Each damaged file of a daemon must be repaired or deleted, unless its download reports an error."""
        return [f"{machine.name} still has the damaged {path}" for machine in self._testbed.hosts if machine.damaged
                for area in (f"{RELEASES}/current/", CACHE, DOWNLOADS) for path in large_files(machine.path(area))
                if content.read(path) in machine.damaged
                and not any(row["error"] and row["name"] == path.parent.name for row in self._torrents(machine) if area == DOWNLOADS)]

    def _torrents(self, machine):
        return json.loads(run([self._testbed.programs / "shoal", "list", "--json"], machine.host, check=True).stdout)
