"""The faults. Each has a `start`, which tells whether there was anything to break, and a `heal` that undoes it."""

import contextlib
import errno
import os
import resource
import signal
import sqlite3

from shoal_testing import namespaces
from shoal_testing.network import Host
from shoal_testing.processes import Background, run
from shoal_testing.tools import tool

from . import bad_cable, hostile_peer
from .checker import Excuse
from .fleet import PIECE, CONTENT

# The words are the system's, SQLite's where a database is hit, and our own where no call fails.
DISK_ERROR = Excuse((5,), "Input/output error|disk I/O error")
DISK_FULL = Excuse((5,), "No space left on device")
READ_ONLY = Excuse((5,), "Read-only file system")
NO_DESCRIPTOR = Excuse((1, 5), "Too many open files|unable to open database file")
NO_MANIFEST = Excuse((3,), r"model\.torrent: ")
CONTENT_CHANGED = Excuse((5, 6), r"model\.bin.*(changed while it was being seeded|does not match the torrent|changed while)")
CONTENT_GONE = Excuse((5, 6), r"model\.bin.*(changed while it was being seeded|does not match the torrent|No such file or directory)")
DATABASE_LOCKED = Excuse((5,), r"tracker\.db: .*database is locked")
DATABASE_GONE = Excuse((5,), r"tracker\.db: .*(No such file or directory|unable to open|readonly database|disk I/O error)")
DATABASE_DAMAGED = Excuse((5,), r"tracker\.db: .*(the database is damaged|is malformed|file is not a database)")
DATABASE_SWAPPED = Excuse((5,), r"tracker\.db: .*the file was replaced while the tracker was running")
INTERRUPTED = Excuse((130,), "interrupted")

NO_DATABASE = b"not a database " * 4096


class Fault:
    """`node` is whom it happens to; for a stranger's faults it is nobody, and `fleet` tells the victims."""

    def __init__(self, fleet, target):
        self.fleet = fleet
        self.node = fleet.nodes.get(target)

    def start(self):
        raise NotImplementedError

    def heal(self):
        raise NotImplementedError


class Kill(Fault):
    """kill -9, and started again."""

    def start(self):
        return self.node.kill()

    def heal(self):
        self.node.start()


class Freeze(Fault):
    def start(self):
        if self.node.alive:
            os.kill(self.node.pid, signal.SIGSTOP)
        return self.node.alive

    def heal(self):
        with contextlib.suppress(ProcessLookupError):
            os.kill(self.node.pid, signal.SIGCONT)


class Unplug(Fault):
    """Its cable is pulled."""

    def start(self):
        self.fleet.network.unplug(self.node.host)
        return True

    def heal(self):
        self.fleet.network.plug(self.node.host)


class OneWay(Fault):
    """Nothing from it reaches the origin any more, and everything from the origin reaches it."""

    def ends(self):
        """Who sends in vain, and to whom."""
        return self.node.host, self.fleet.origin.host

    def _route(self, what):
        sender, receiver = self.ends()
        return run([tool("ip"), "-n", sender.namespace, "route", what, "blackhole", f"{receiver.address}/32"]).returncode == 0

    def start(self):
        return self._route("add")

    def heal(self):
        self._route("del")


class OneWayBack(OneWay):
    """Nothing from the origin reaches it any more, and everything from it reaches the origin."""

    def ends(self):
        return self.fleet.origin.host, self.node.host


class BadCable(Fault):
    """Its cable loses, delays, doubles and reorders packets."""

    def _switch(self, *lines):
        for line in lines:
            done = run([tool("ip"), "-n", self.fleet.network.switch, *line.split()])
            if done.returncode != 0:
                raise OSError(f"ip {line}: {done.stderr}")

    def start(self):
        host, switch = self.node.host, self.fleet.network.switch
        self.inner, self.outer = f"bad{host.number}", f"bad{host.number}up"
        self._switch(f"link add {self.inner} type veth peer name {self.outer}", f"link set {host.port} nomaster",
                     f"link set {self.outer} master bridge0", f"link set {self.outer} up", f"link set {self.inner} up")
        for namespace, port in ((host.namespace, "eth0"), (switch, self.outer)):
            with namespaces.inside(namespace):
                bad_cable.whole_packets(port)
        log = self.fleet.logs / f"cable-{host.number}-{id(self)}.log"
        self.process = Background(["python3", bad_cable.__file__, host.port, self.inner, str(host.number)], log, Host(switch, 0))
        return True

    def heal(self):
        self.process.stop(signal.SIGKILL)
        self._switch(f"link del {self.inner}", f"link set {self.node.host.port} master bridge0")


class ClockJump(Fault):
    """Somebody sets the clock of its machine, and later sets it back."""

    SECONDS = 0

    def start(self):
        self.node.clock.write_text(str(self.SECONDS))
        return True

    def heal(self):
        self.node.clock.write_text("0")


class ClockAhead(ClockJump):
    SECONDS = 86400


class ClockBehind(ClockJump):
    SECONDS = -86400


class DiskErrors(Fault):
    """Every third write or sync of its disk fails."""

    @property
    def orders(self):
        """The file that tells crash_point.cpp to fail these calls."""
        return self.node.disk_errors

    def start(self):
        self.node.excuse(DISK_ERROR)
        self.orders.write_text(f"{errno.EIO} 3")
        return True

    def heal(self):
        self.orders.unlink()


class ReadErrors(DiskErrors):
    """Every third read of content or of a database fails."""

    @property
    def orders(self):
        return self.node.read_errors


class ManifestReplaced(Fault):
    """The .torrent that it was started with becomes something else while it runs."""

    def start(self):
        self.node.excuse(NO_MANIFEST)
        self.node.torrent.write_bytes(b"d4:infod6:lengthi1eee")
        return True

    def heal(self):
        self.node.take_torrent()


class DiskFull(Fault):
    """Its file system has no room left, until somebody makes some."""

    @property
    def filler(self):
        return self.node.target / ".shoal-filler"

    def start(self):
        self.node.excuse(DISK_FULL)
        with contextlib.suppress(OSError), open(self.filler, "wb", buffering=0) as file:
            while True:
                file.write(bytes(1 << 16))
        return True

    def heal(self):
        self.filler.unlink(missing_ok=True)


class ReadOnly(Fault):
    """It is started on a target that it may not write."""

    def start(self):
        self.was_running = self.node.kill()
        if not self.was_running:
            return False
        self.node.remount("ro")
        self.node.start()
        self.node.excuse(READ_ONLY)
        return True

    def heal(self):
        if self.was_running:
            self.node.remount("rw")


class FewDescriptors(Fault):
    """It may open three files more, and no connection beyond them."""

    def start(self):
        usage = self.node.usage()
        if not self.node.alive or usage is None:
            return False
        self.node.excuse(NO_DESCRIPTOR)
        self.pid = self.node.pid
        self.before = resource.prlimit(self.pid, resource.RLIMIT_NOFILE)
        resource.prlimit(self.pid, resource.RLIMIT_NOFILE, (usage.descriptors + 3, self.before[1]))
        return True

    def heal(self):
        with contextlib.suppress(ProcessLookupError, AttributeError):
            resource.prlimit(self.pid, resource.RLIMIT_NOFILE, self.before)


class DatabaseLocked(Fault):
    """Another program holds the tracker's file. A tracker that has only begun to open it ends."""

    def start(self):
        if not self.node.serving:
            self.node.excuse(DATABASE_LOCKED)
        self.holder = sqlite3.connect(self.node.database, timeout=0, isolation_level=None)
        try:
            self.holder.execute("BEGIN EXCLUSIVE")
            return True
        except sqlite3.Error:
            return False

    def heal(self):
        self.holder.close()


class DatabaseDeleted(Fault):
    """Deleted under the running tracker, which is started again later. One that has only begun to open it ends."""

    def start(self):
        if not self.node.alive:
            return False
        self.node.excuse(DATABASE_GONE)
        self.node.delete_database()
        return True

    def heal(self):
        self.node.kill()
        self.node.start()


class DatabaseTruncated(Fault):
    """Cut to a half while the tracker is down; the operator then begins with a new one."""

    def damage(self):
        with contextlib.suppress(FileNotFoundError):
            os.truncate(self.node.database, self.node.database.stat().st_size // 2)

    def start(self):
        if not self.node.kill():
            return False
        self.damage()
        self.fleet.registrar.forget()
        self.node.start()
        self.node.excuse(DATABASE_DAMAGED)
        return True

    def heal(self):
        self.node.kill()
        self.node.delete_database()
        self.node.start()


class DatabaseReplaced(DatabaseTruncated):
    """Something else lies in its place."""

    def damage(self):
        self.node.database.write_bytes(NO_DATABASE)


class DatabaseTruncatedLive(DatabaseTruncated):
    """Cut to a half under the running tracker. That goes on until the operator stops it, and begins with a new one."""

    EXCUSE = DATABASE_DAMAGED

    def start(self):
        if not self.node.serving:
            return False
        self.node.excuse(self.EXCUSE)
        self.damage()
        self.fleet.registrar.forget()
        return True

    def stop_tracker(self):
        if self.fleet.checker.require(self.node.alive, f"tracker: does not go on in memory: {self.node.output()[-600:]}"):
            if self.fleet.checker.stopped(self.node.who, self.node.end_asked(), self.node.output()):
                self.fleet.checker.ended(self.node.ending())

    def heal(self):
        self.stop_tracker()
        super().heal()


class DatabaseReplacedLive(DatabaseTruncatedLive):
    """Another file is moved to its name under the running tracker, which must leave that one alone."""

    EXCUSE = DATABASE_SWAPPED

    def damage(self):
        other = self.node.database.with_name("other")
        other.write_bytes(NO_DATABASE)
        other.replace(self.node.database)

    def stop_tracker(self):
        super().stop_tracker()
        untouched = self.node.database.exists() and self.node.database.read_bytes() == NO_DATABASE
        self.fleet.checker.require(untouched, "tracker: changed a file that was put in the place of its database")


class SourceChanged(Fault):
    """Somebody writes into what the origin seeds."""

    EXCUSE = CONTENT_CHANGED

    def spoil(self, path):
        with open(path, "r+b") as file:
            file.seek(CONTENT // 2)
            file.write(bytes(2 * PIECE))

    def start(self):
        if not self.node.alive:
            return False
        self.node.excuse(self.EXCUSE)
        self.spoil(self.node.content)
        return True

    def heal(self):
        self.node.kill()
        self.node.restore_content()
        self.node.start()


class SourceCut(SourceChanged):
    def spoil(self, path):
        os.truncate(path, CONTENT // 3)


class SourceDeleted(SourceChanged):
    EXCUSE = CONTENT_GONE

    def spoil(self, path):
        path.unlink()


class Hostile(Fault):
    """A stranger's peer of one kind, beside the origin and two downloads."""

    KIND = ""

    def start(self):
        victims = [node.host.address for node in (self.fleet.origin, self.fleet.gets[0], self.fleet.daemons[0])]
        if self.KIND in ("crowd", "guests"):
            victims = victims[:1]
        visit = len(list(self.fleet.logs.glob("hostile-*")))
        log = self.fleet.logs / f"hostile-{self.KIND}-{visit}.log"
        seed = f"{self.fleet.seed}-{visit}"
        self.process = Background(
            ["python3", hostile_peer.__file__, self.KIND, seed, self.fleet.info_hash, str(CONTENT // PIECE), self.fleet.stranger.address,
             self.fleet.announce, *victims], log, self.fleet.stranger)
        return True

    def heal(self):
        self.process.stop(signal.SIGKILL)


def _hostile(kind):
    return type(f"Hostile_{kind}", (Hostile,), {"KIND": kind})


EVERYBODY = ["tracker", "origin", *(f"get-{n}" for n in range(5)), *(f"daemon-{n}" for n in range(3))]
DOWNLOADERS = EVERYBODY[2:]
STRANGER = ["stranger"]

# By name: the fault, and whom it may happen to.
FAULTS = {
    "kill": (Kill, EVERYBODY),
    "freeze": (Freeze, EVERYBODY),
    "unplug": (Unplug, EVERYBODY),
    "one-way": (OneWay, DOWNLOADERS),
    "one-way-back": (OneWayBack, DOWNLOADERS),
    "bad-cable": (BadCable, EVERYBODY),
    "clock-ahead": (ClockAhead, EVERYBODY),
    "clock-behind": (ClockBehind, EVERYBODY),
    "disk-errors": (DiskErrors, [one for one in EVERYBODY if one != "origin"]),
    "read-errors": (ReadErrors, EVERYBODY),
    "manifest-replaced": (ManifestReplaced, [one for one in DOWNLOADERS if one.startswith("get")]),
    "disk-full": (DiskFull, DOWNLOADERS),
    "read-only": (ReadOnly, DOWNLOADERS),
    "few-descriptors": (FewDescriptors, EVERYBODY),
    "db-locked": (DatabaseLocked, ["tracker"]),
    "db-deleted": (DatabaseDeleted, ["tracker"]),
    "db-truncated": (DatabaseTruncated, ["tracker"]),
    "db-replaced": (DatabaseReplaced, ["tracker"]),
    "db-truncated-live": (DatabaseTruncatedLive, ["tracker"]),
    "db-replaced-live": (DatabaseReplacedLive, ["tracker"]),
    "source-changed": (SourceChanged, ["origin"]),
    "source-cut": (SourceCut, ["origin"]),
    "source-deleted": (SourceDeleted, ["origin"]),
    **{f"peer-{kind}": (_hostile(kind), STRANGER) for kind in ("wrong", "lacks", "garbage", "takes", "stalls", "crowd", "guests")},
}
CHOICES = {name: targets for name, (_, targets) in FAULTS.items()}
