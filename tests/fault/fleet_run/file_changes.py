"""What happens to files behind shoal's back, and the audit that must find silent damage."""

import contextlib
import json
import os
import uuid

from shoal_testing.processes import run
from shoal_testing.tools import tool

from . import content
from .checker import NO_LOSS, require
from .disk import entries_below, large_files, write_durably
from .faults import ANY_ERROR, NO_ERROR
from .machine import CACHE, DOWNLOADS, GOT, PUSHED, RELEASES, STAGING
from .script import Skipped, action, skip_unless

AREAS = {"got": GOT, "downloads": DOWNLOADS, "cache": CACHE, "pushed": PUSHED, "releases": RELEASES}


def _edit(path, how):
    """Returns the file's new bytes."""
    mark = uuid.uuid4().bytes
    with open(path, "r+b", buffering=0) as file:
        before, data = os.fstat(file.fileno()), mark + file.read()[len(mark):]
        if how == "replace":
            new = path.parents[1] / "edit"
            write_durably(new, data)
            new.rename(path)
        else:
            os.pwrite(file.fileno(), mark, 0)
        if how == "keep-time":
            os.utime(file.fileno(), ns=(before.st_atime_ns, before.st_mtime_ns))
    run([tool("sync"), "--file-system", path.parents[1]])
    return data


class FileChanges:
    def __init__(self, testbed, jobs, transfers, containers):
        self._testbed, self._jobs, self._transfers, self._containers = testbed, jobs, transfers, containers
        self._sources = {}  # the right bytes of each changed file of the origin
        self._versions = {}  # by machine: the bytes of the download that its user has edited

    @action
    def delete(self, name, area, what):
        """An operator frees space, by deleting "large" files, or "directories" with all that is in them."""
        machine = self._testbed.responding(name)
        directory = machine.path(AREAS[area])
        paths = large_files(directory) if what == "large" else [path for path in directory.glob("*") if os.path.isdir(path)]
        skip_unless(paths)
        machine.suffered.append(ANY_ERROR)
        machine.lose_files()
        machine.deleted_from.add(AREAS[area])
        machine.user_files -= {entry.name for path in paths for entry in entries_below(path)}
        run([tool("rm"), "-rf", "--one-file-system", *paths])
        if area == "downloads":
            self._versions.pop(machine, None)
            self._transfers.note_missing(machine)
        if area == "releases":
            self._containers.note_deletion(machine, paths)

    @action
    def edit(self, name, area, how="write"):
        """A user changes the current release or a finished download. They "write" to a file, also "keep-time", or "replace" it."""
        machine = self._testbed.responding(name)
        directories = [f"{RELEASES}/current"] if area == "releases" else self._transfers.finished_downloads(machine)
        skip_unless(directories and not (machine.rebooted or machine.damaged or machine.edited) and machine.is_mounted)
        path = machine.path(directories[0]) / content.WEIGHTS
        try:
            data = _edit(path, how)
        except OSError as error:  # the file is missing, or the disk is full
            raise Skipped from error
        machine.suffered.append(ANY_ERROR)
        machine.changes += 1
        machine.edited.add(data)
        if area == "downloads":
            self._versions[machine] = data

    @action
    def write_notes(self, name, area="pushed"):
        """A user keeps a file inside the pushed directory, or inside the current release."""
        machine = self._testbed.responding(name)
        directory = f"{PUSHED}/model" if area == "pushed" else f"{RELEASES}/current"
        skip_unless(not machine.suffered and not machine.has_transfers and machine.path(directory).exists())
        machine.add_user_file(directory)
        if area == "releases":
            machine.suffered.append(NO_ERROR)

    @action
    def clean(self, name):
        """It explains no error, because it must delete nothing that is in use."""
        machine = self._testbed.responding(name)

        def work(job):
            yield from job.run(machine, "clean", GOT, PUSHED)
            job.require_reason(machine)

        self._jobs.start("clean", (work, set()))

    @action
    def change_bit(self, name, area):
        """Damages the host's delivered copies of the largest file."""
        machine = self._testbed.responding(name)
        skip_unless(machine.is_mounted and not machine.edited)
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

    def check_edits(self):
        """Call it before the operator asks for the downloads to be replaced."""
        while self._versions:
            machine, data = self._versions.popitem()
            require(data in map(content.read, large_files(machine.path(DOWNLOADS))), NO_LOSS, f"{machine.name} has lost an edit of a download")

    def start_audit(self):
        for machine in self._testbed.hosts:
            if machine.damaged:
                run([self._testbed.programs / "shoal", "verify", "all"], machine.host)

    def unnoticed_damage(self):
        """Each damaged file of a daemon must be repaired or deleted, unless its download reports an error."""
        return [f"{machine.name} still has the damaged {path}" for machine in self._testbed.hosts if machine.damaged
                for area in (f"{RELEASES}/current/", f"{STAGING}/current/", CACHE, DOWNLOADS) for path in large_files(machine.path(area))
                if content.read(path) in machine.damaged
                and not any(row["error"] and row["name"] == path.parent.name for row in self._torrents(machine) if area == DOWNLOADS)]

    def _torrents(self, machine):
        return json.loads(run([self._testbed.programs / "shoal", "list", "--json"], machine.host, check=True).stdout)
