"""The faults of machines, disks and links. Each is a generator that breaks something, yields, and repairs it.

It yields a pattern for the error messages that it explains.
"""

import contextlib
import errno
import functools
import os
import signal
import sys
import time
import uuid

from shoal_testing.bad_cable import bad_cable
from shoal_testing.network import host_qdisc, switch_qdisc
from shoal_testing.processes import Background, run, wait_until
from shoal_testing.service_sandbox import DYNAMIC_USER
from shoal_testing.sshd import DISK
from shoal_testing.tools import tool

from . import checker
from .checker import NO_LOSS, RECOVERY, require
from .machine import CONTROLS, DATABASE, DOWNLOADS, PUSHED, RELEASES
from .script import action, skip_unless

ANY_ERROR, NO_ERROR = "", "(?!)"
_NO_DATABASE = b"not a database " * 4096
_LOCK = "import signal, sqlite3, sys; held = sqlite3.connect(sys.argv[1], timeout=60).execute('BEGIN EXCLUSIVE'); print('locked'); signal.pause()"


def fault(generator):
    """Makes an action whose first argument names a machine. A machine has one such fault at a time."""
    @action
    @functools.wraps(generator)
    def begin(self, name, *words):
        machine = self.testbed.responding(name)
        skip_unless(machine not in self.active and machine.server)
        progress = generator(self, machine, *words)
        machine.suffered.append(next(progress))
        self.active[machine] = progress
    return begin


class Faults:
    def __init__(self, testbed, channel, administration, transfers):
        self.testbed, self._channel, self._administration, self._transfers = testbed, channel, administration, transfers
        self.active = {}

    @action
    def heal(self):
        while self.active:
            next(self.active.popitem()[1], None)

    @fault
    def stop(self, machine, how="TERM"):
        """Stops the daemon or the tracker. With "timeout", the signal comes twice, as that program sends it to a process and its group."""
        if how == "timeout":
            pid = machine.server_pid()
            os.kill(pid, signal.SIGTERM)
            time.sleep(0)
            with contextlib.suppress(ProcessLookupError):
                os.kill(pid, signal.SIGTERM)
            machine.server.wait()
        code = machine.stop_server(signal.SIGKILL if how == "KILL" else signal.SIGTERM)
        require(code == 0 or how == "KILL" or machine.suffered, RECOVERY, f"the server of {machine.name} has stopped with code {code}")
        yield ANY_ERROR
        machine.start_server()

    @fault
    def freeze(self, machine):
        machine.responds = False
        machine.signal_all(signal.SIGSTOP)
        yield ANY_ERROR
        machine.signal_all(signal.SIGCONT)
        machine.responds = True

    @fault
    def cut_power(self, machine):
        with self._without_power(machine):
            yield ANY_ERROR

    @contextlib.contextmanager
    def _without_power(self, machine):
        with self._unplugged(machine):
            machine.responds, machine.rebooted = False, True
            machine.lose_files()
            wait_until(lambda: machine.signal_all(signal.SIGKILL) or not machine.host.processes(), "the machine's programs have ended")
            machine.disk.stop_writing()
            machine.has_power = False
            machine.stop_server()
            yield
            machine.disk.mount_again()
            machine.has_power = True
            checker.check_whole_versions(machine, self.testbed.files)
            machine.control("boot").write_text(f"{uuid.uuid4()}\n")
        machine.start_server()
        machine.responds = True

    @fault
    def stop_service(self, machine):
        """The service that uses the releases fails its health check."""
        machine.control("service-stopped").touch()
        yield NO_ERROR
        machine.control("service-stopped").unlink()

    @fault
    def shift_clock(self, machine, seconds):
        machine.control("clock").write_text(seconds)
        yield "clock"
        machine.control("clock").write_text("0")

    @fault
    def limit_descriptors(self, machine):
        """The server can open three more."""
        pid = machine.server_pid()
        owner = os.stat(f"/proc/{pid}")

        def prlimit(*options):  # in a container, root may lack the capability to change another user's limits
            return run([tool("prlimit"), f"--pid={pid}", *options], user=owner.st_uid, group=owner.st_gid, check=True).stdout

        before = int(prlimit("--nofile", "--output=SOFT", "--noheadings"))
        prlimit(f"--nofile={checker.usage(pid)[0] + 3}:")
        yield ANY_ERROR
        prlimit(f"--nofile={before}:")

    @fault
    def fill_disk(self, machine, spare_copies="0"):
        filler = machine.path(DISK) / "filler"
        run([tool("fallocate"), "--length", "4G", filler])  # it takes what there is, and fails
        if spare := int(float(spare_copies) * (self.testbed.configuration.kib << 10)):
            with contextlib.suppress(FileNotFoundError):
                os.truncate(filler, max(0, filler.stat().st_size - spare))
        yield "No space left|disk is full|cannot be written|free"
        filler.unlink(missing_ok=True)

    @fault
    def mount_late(self, machine):
        """The daemon starts before the disk with its releases and downloads is mounted."""
        machine.stop_server()
        for directory in (RELEASES, DOWNLOADS):
            run([tool("mount"), "-n", "-t", "tmpfs", "-o", f"mode=755,size={self.testbed.configuration.disk_size // 2}", "none", directory],
                machine.host, check=True)
        machine.is_mounted = False
        machine.lose_files()
        machine.deleted_from |= {RELEASES, DOWNLOADS}
        self._transfers.note_missing(machine)
        machine.start_server()
        yield ANY_ERROR
        self._transfers.check_missing()
        for directory in (RELEASES, DOWNLOADS):
            run([tool("umount"), "-nl", directory], machine.host, check=True)
            # umount(8) needs /proc/mounts, which the daemon's sandbox hides.
            detach = f"import ctypes; assert ctypes.CDLL(None).umount2(b'{directory}', 2) == 0"
            run([tool("nsenter"), "--mount", f"--target={machine.server_pid()}", sys.executable, "-c", detach], check=True)
        machine.is_mounted = True
        machine.lose_files()
        self._transfers.note_missing(machine)

    @fault
    def mount_data(self, machine, area):
        """A user mounts a data set inside the current release, or inside the "pushed" directory."""
        directory = f"{PUSHED}/model" if area == "pushed" else f"{RELEASES}/current"
        skip_unless(not machine.suffered and not machine.has_transfers and machine.path(directory).exists())
        data = machine.control("data-set")
        data.mkdir(mode=0o777, exist_ok=True)
        (data / "samples").write_text("samples")
        os.chown(data, DYNAMIC_USER, -1)
        machine.stop_server()  # its sandbox sees only earlier mounts
        run([tool("mount"), "-n", "--bind", "--mkdir", f"{CONTROLS}/data-set", f"{directory}/data-set"], machine.host, check=True)
        machine.start_server()
        yield ANY_ERROR
        require((data / "samples").exists(), NO_LOSS, f"{machine.name} has lost the data set that was mounted in {directory}")
        machine.stop_server()
        for point in run([tool("findmnt"), "--list", "--noheadings", "--output=TARGET"], machine.host, check=True).stdout.split():
            if point.endswith("/data-set"):
                run([tool("umount"), "-n", point], machine.host, check=True)
        machine.start_server()

    @fault
    def make_read_only(self, machine):
        """Only a reboot ends that."""
        machine.lose_files()
        machine.rebooted = True
        machine.disk.make_read_only()
        yield ANY_ERROR
        with self._without_power(machine):
            pass

    @fault
    def fail_disk(self, machine, calls):
        """Every third "read", or every third "write" or sync, fails."""
        machine.control("next").write_text(f"{errno.EIO} 3")
        machine.control("next").rename(machine.control(calls))
        yield "Input/output error|disk I/O error|cannot be written"
        machine.control(calls).unlink()

    @fault
    def unplug(self, machine):
        with self._unplugged(machine):
            yield ANY_ERROR

    @contextlib.contextmanager
    def _unplugged(self, machine):
        for card in machine.host.link.cards:
            self.testbed.network.unplug(card)
        yield
        for card in machine.host.link.cards:
            self.testbed.network.plug(card)
        # The kernel waits a second after its last ARP request. If that was lost, it also fails the connections that begin in this time.
        time.sleep(1.2)

    @fault
    def block(self, machine, other):
        """Its packets to the other machine's first card are lost, but not those in the opposite direction."""
        route = ["blackhole", self.testbed.machines[other].host.address]
        run([tool("ip"), "route", "add", *route], machine.host, check=True)
        yield ANY_ERROR
        run([tool("ip"), "route", "delete", *route], machine.host, check=True)

    @fault
    def slow_link(self, machine, divisor):
        def shape(by):
            self.testbed.network.shape_all([(card, host_qdisc(card.rate // by), switch_qdisc(card.rate // by)) for card in machine.host.link.cards])

        shape(int(divisor))
        yield NO_ERROR
        shape(1)

    @fault
    def lose_packets(self, machine):
        with bad_cable(self.testbed.network, machine.host.link.cards[-1], self.testbed.new_log("cable"), "lose"):
            yield NO_ERROR

    @fault
    def damage_packets(self, machine):
        machine.damaged_packets = True
        with bad_cable(self.testbed.network, machine.host.link.cards[-1], self.testbed.new_log("cable"), "damage"):
            yield ANY_ERROR  # ssh and the upstream's connection do not survive that

    @fault
    def lock_database(self, tracker):
        with Background([sys.executable, "-uc", _LOCK, DATABASE], self.testbed.new_log("lock"), tracker.host) as holder:
            holder.wait_for("locked")
            yield "database"

    @fault
    def damage_database(self, tracker, how):
        """The tracker goes on in memory, until the operator starts it with a new database."""
        self._administration.require_quiet()
        self._channel.tracker_is_intact = False
        database = tracker.path(DATABASE)
        if how == "truncate":
            os.truncate(database, database.stat().st_size // 2)
        else:
            database.unlink()
        if how == "replace":
            database.write_bytes(_NO_DATABASE)
        yield ANY_ERROR
        require(how != "replace" or database.read_bytes() == _NO_DATABASE, NO_LOSS, "the tracker has changed the file that replaced its database")
        self._administration.replace_database(None)
