"""The invariants of docs/dev/reliability.md, and the checks that compare a claim with the disks."""

import os
import pathlib
import re
import signal

from shoal_testing.sshd import DISK, TMPDIR

from . import content
from .disk import entries_below
from .machine import DOWNLOADS, GOT, PUSHED, RELEASES

TRUTH = "what a command reports is true"
NO_LOSS = "no user's file and no last good copy is lost"
WITHDRAWN = "no host runs a withdrawn release"
CLOSED = "no outsider gets a closed fleet's content, and no other user controls a daemon"
RECOVERY = "the fleet recovers, and nothing is left over"

USAGE, NO_PEER, STOPPED, DEADLINE, REFUSED, INTERRUPTED = 2, 4, 7, 8, 9, 130
MAX_DESCRIPTOR_GROWTH, MAX_MEMORY_GROWTH = 64, 128 << 20


class Violation(AssertionError):
    def __init__(self, invariant, details):
        super().__init__(f"violated: {invariant}: {details}")
        self.invariant = invariant


def require(condition, invariant, details):
    if not condition:
        raise Violation(invariant, details)


def check_exit(who, code, output, signalled):
    if signalled and code in (-signal.SIGKILL, -signal.SIGTERM, -signal.SIGINT):
        return
    require(code in (*range(10), INTERRUPTED), TRUTH, f"{who} ended with the undocumented code {code}: {output[-600:]}")
    require(code == 0 or output.strip(), TRUTH, f"{who} ended with code {code}, and gave no reason")


def check_reason(who, message, patterns):
    require(any(re.search(pattern, message) for pattern in patterns), RECOVERY, f"{who} failed, and no fault explains that: {message[-600:]}")


def difference(directory, files, damaged=(), may_lack=False):
    """Describes the first file that differs from `files`, or returns None. `damaged` has bytes that the test itself has written."""
    for name, expected in files.items():
        found = content.read(directory / name)
        if found is None and not may_lack:
            return f"{name} is missing"
        if found not in (None, expected) and found not in damaged:
            return f"{name} differs, with {found.count(0)} zeros in {len(found)} bytes"
    return None


def check_copy(claim, machine, directory, files):
    """A file that the operator may have deleted can be missing, but it cannot be wrong."""
    wrong = difference(machine.path(directory), files, machine.damaged, machine.lost_files)
    require(not wrong, TRUTH, f"{claim}, but in {machine.name}:{directory}, {wrong}")


def check_whole_versions(machine, files_of):
    """After a power cut, before any program runs: each final path holds one whole version, and what was called verified is there."""
    directories = {f"{area}/{path.name}" for area in (GOT, DOWNLOADS) for path in machine.path(area).glob("c*") if "." not in path.name}
    for directory in sorted(directories | machine.delivered | {f"{PUSHED}/model", f"{RELEASES}/current"}):
        area, path = os.path.dirname(directory), machine.path(directory)
        deleted = area in machine.deleted_from
        if not path.exists():
            require(deleted or directory not in machine.delivered, TRUTH, f"a power cut has taken {machine.name}:{directory}")
            continue
        name = path.name if area in (GOT, DOWNLOADS) else content.name_at(path)
        require(name or deleted, NO_LOSS, f"after a power cut, {machine.name}:{directory} has no version")
        # `get` may have selected one file, and a daemon may have begun a removal.
        may_lack = deleted or area == GOT or (area == DOWNLOADS and directory not in machine.delivered)
        wrong = name and difference(path, files_of(name), machine.damaged | machine.edited, may_lack)
        require(not wrong, NO_LOSS, f"after a power cut, in {machine.name}:{directory}, {wrong}")


def check_user_files(machine):
    found = {path.name for path in entries_below(machine.path(DISK)) if path.name in machine.user_files and content.read(path) == path.name.encode()}
    require(found == machine.user_files, NO_LOSS, f"{machine.name} has lost {sorted(machine.user_files - found)}")


def leftovers(machine, directories):
    """The staging directories below `directories`, and all temporary files."""
    staging = [path for directory in directories for path in entries_below(machine.path(directory))
               if path.name.startswith(".shoal-") and path.is_dir()]
    return [f"{machine.name} still has /{path.relative_to(machine.path('/'))}" for path in staging + entries_below(machine.path(TMPDIR))]


def usage(pid):
    """The descriptors of a process, and its resident bytes."""
    pages = int(pathlib.Path(f"/proc/{pid}/statm").read_text().split()[1])
    return len(os.listdir(f"/proc/{pid}/fd")), pages * os.sysconf("SC_PAGE_SIZE")


def growth(who, before, after):
    descriptors, memory = (now - then for then, now in zip(before, after))
    too_much = descriptors > MAX_DESCRIPTOR_GROWTH or memory > MAX_MEMORY_GROWTH
    return [f"{who} has grown by {descriptors} descriptors and {memory >> 20} MiB"] if too_much else []
