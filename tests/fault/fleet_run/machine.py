"""A machine of the fleet, with its disk and its daemon or tracker."""

import contextlib
import os
import signal
import uuid

from shoal_testing import namespaces, service_sandbox
from shoal_testing.processes import run
from shoal_testing.programs import Daemon, Tracker
from shoal_testing.sshd import DISK, TMPDIR
from shoal_testing.tools import tool

from . import content
from .disk import Disk, write_durably

# The directories of the daemon's user, and of root, who runs the commands.
SERVICE, USER = f"{DISK}/service", f"{DISK}/user"
STATE, DOWNLOADS, RELEASES = f"{SERVICE}/state", f"{SERVICE}/downloads", f"{SERVICE}/releases"
CACHE, DATABASE, STAGING = f"{STATE}/mirror", f"{SERVICE}/tracker.db", f"{SERVICE}/staging"
GOT, PUSHED, SOURCES = f"{USER}/got", f"{USER}/pushed", f"{USER}/sources"
# Files through which the test and the machine's programs communicate. No fault affects them.
CONTROLS = "/run/controls"

HOOK = f"""#!/bin/sh
read -r host <{CONTROLS}/name
read -r content <"$SHOAL_HOOK_PATH/version"
[ "$SHOAL_HOOK_EVENT" != switch ] || echo "$SHOAL_HOOK_RELEASE $content" >>{CONTROLS}/switches
[ "$SHOAL_HOOK_EVENT" != health ] || [ ! -e {CONTROLS}/service-stopped ] || exit 1
case $content in *-"$host-$SHOAL_HOOK_EVENT" | *-all-"$SHOAL_HOOK_EVENT") exit 1 ;; esac
"""


class Machine:
    def __init__(self, testbed, name, host):
        self.testbed, self.name, self.host = testbed, name, host
        self.path = host.path
        self.disk = self.server = None
        self.fleet_file = testbed.fleet_file
        self.responds = True  # False while it is frozen or has no power
        self.suffered = []  # a pattern for the errors that each fault explains, since the fleet last settled
        self.lost_files = False  # to its operator or to a power cut, in the same period
        self.rebooted = self.has_transfers = self.damaged_packets = False  # in the same period
        self.has_power = True
        self.delivered = set()  # the directories that a command has called verified, and that nobody has removed
        self.deleted_from = set()  # the areas in which its operator has deleted files, since the fleet last settled
        self.damaged = set()  # the bytes of the files in which the test has changed a bit
        self.edited = set()  # the same for the files that a user has changed, which their times show
        self.changes = 0  # counts the edits and the losses of files
        self.is_mounted = True  # False while empty directories stand in for those of its daemon
        self.user_files = set()
        self.path(CONTROLS).mkdir()
        self.path(TMPDIR).chmod(0o1777)
        for control, text in (("name", f"{name}\n"), ("clock", "0"), ("switches", ""), ("boot", f"{uuid.uuid4()}\n")):
            self.control(control).write_text(text)
        self.control("switches").chmod(0o666)
        self._switches_read = 0
        run([tool("mount"), "-n", "--bind", f"{CONTROLS}/boot", "/proc/sys/kernel/random/boot_id"], host, check=True)

    def control(self, name):
        return self.path(CONTROLS) / name

    def add_disk(self, size):
        self.disk = Disk(self.host, size)
        for directory in (DOWNLOADS, RELEASES, GOT, PUSHED):
            self.add_user_file(directory)

    def add_user_file(self, directory):
        """Its name is unique, so it can be found after a push has moved it."""
        name = f"notes-{uuid.uuid4()}"
        write_durably(self.path(directory) / name, name.encode())
        self.user_files.add(name)

    def lose_files(self):
        self.lost_files = True
        self.changes += 1

    def environment(self):
        """The start of a command. See crash_point.cpp and shifted_clock.cpp for the libraries."""
        programs = self.testbed.programs
        # The address sanitizer keeps 256 MB of freed memory by default, which would count as growth.
        return [tool("env"), f"ASAN_OPTIONS={os.environ.get('ASAN_OPTIONS', '')}:quarantine_size_mb=16",
                f"SHOAL_FLEET={self.fleet_file}", f"LD_PRELOAD={programs}/libcrash_point.so:{programs}/libshifted_clock.so",
                f"CLOCK_SHIFT={CONTROLS}/clock", f"CRASH_UNDER={DISK}", f"CRASH_FAIL={CONTROLS}/write", f"CRASH_FAIL_READS={CONTROLS}/read"]

    def network_options(self):
        configuration = self.testbed.configuration
        limit = ["--limit-up", f"{configuration.limit_mbit}Mbit/s"] if configuration.limit_mbit else []
        return ["--network-threads", 1 if self.name == "node1" else configuration.threads, *limit]

    def start_server(self, wait=True):
        sandbox = service_sandbox.prefix("unit", SERVICE, boot=f"{CONTROLS}/boot", host=self.host)
        store = [f"AWS_ENDPOINT_URL={self.testbed.store.endpoint}", "AWS_EC2_METADATA_DISABLED=true"]
        self.server = Daemon(STATE, DOWNLOADS, *self.network_options(), "--no-dht", "--mirror-upstream", f"hub={self.testbed.hub.endpoint}",
                             "--mirror-upstream", "s3://bucket",
                             *(["--mirror-tracker", self.testbed.announce_url] if self.testbed.fleet_file == "none" else []),
                             *(["--seed-for", "2s"] if self in self.testbed.with_seed_limit else []),
                             prefix=[*sandbox, *self.environment(), *store], wait=wait, **self._server_options())

    def _server_options(self):
        return {"host": self.host, "programs": self.testbed.programs, "log": self.testbed.new_log(f"{self.name}-server")}

    def stop_server(self, how=signal.SIGTERM):
        """Returns the exit code."""
        server, self.server = self.server, None
        return server.stop(how)

    def server_pid(self):
        with open(f"/proc/{self.server.process.pid}/task/{self.server.process.pid}/children", encoding="ascii") as children:
            return int(children.read())

    def signal_all(self, number):
        # nsenter stops when its program does, and must be continued too.
        namespace = self.host.namespace
        for pid in namespaces.processes([namespace])[namespace] if number == signal.SIGCONT else self.host.processes():
            with contextlib.suppress(ProcessLookupError):
                os.kill(pid, number)

    def current(self):
        """The name of the content that it runs, or None."""
        return content.name_at(self.path(RELEASES) / "current")

    def new_switches(self):
        """The release number and the content of each switch since the last call."""
        lines = self.control("switches").read_text().split("\n")[self._switches_read:-1]
        self._switches_read += len(lines)
        return [(int(words[0]), words[1]) for words in map(str.split, lines) if len(words) == 2]


class TrackerMachine(Machine):
    def start_server(self, wait=True):
        # A tracker that has lost its state learns of the seeds only when they announce again.
        self.server = Tracker("--admin-token", self.testbed.token_file.read_text().strip(), "--interval", "5s", "--max-interval", "5s",
                              db=DATABASE, prefix=self.environment(), wait=wait, **self._server_options())
