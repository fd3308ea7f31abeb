"""What an operator does to the fleet's hosts, keys and tracker."""

import shutil
import sys
import time

from shoal_testing.processes import PATIENCE, run, wait_until
from shoal_testing.tools import tool

from .channel import FILE, NAME
from .checker import RECOVERY, REFUSED, require
from .machine import DATABASE, SERVICE
from .script import action, skip_unless

_BACK_UP = "import sqlite3, sys; sqlite3.connect(sys.argv[1], timeout=60).backup(sqlite3.connect(sys.argv[2]))"


class Administration:
    def __init__(self, testbed, jobs, channel):
        self._testbed, self._jobs, self._channel = testbed, jobs, channel
        self._backup = testbed.folder / "backup.db"

    def require_quiet(self):
        """For steps that wait for their commands."""
        skip_unless(not any(machine.suffered for machine in self._testbed.machines.values()))
        skip_unless(not any(NAME in job.targets for job in self._jobs.running))

    @action
    def add_host(self, name, image_of=None, naming="own-name"):
        """A clone begins with the files of another host, and with "same-name" keeps that host's name too."""
        machine = self._testbed.machines[name]
        original = image_of and self._testbed.responding(image_of)
        skip_unless(machine.disk is None and not (original and original.suffered))
        machine.add_disk(self._testbed.configuration.disk_size)
        if original:
            original.suffered.append("")
            original.stop_server()
            run([tool("cp"), "-aT", original.path(SERVICE), machine.path(SERVICE)], check=True)
            run([tool("sync"), "-f", machine.path(SERVICE)], check=True)
            original.start_server()
            machine.suffered.append("")
            self._channel.refused |= {(machine, release) for release in self._channel.history.releases.values()}
            if naming == "same-name":
                run([tool("hostname"), original.name], machine.host, check=True)
        machine.start_server()
        self._testbed.hosts.append(machine)
        self._channel.follow(machine)

    @action
    def remove_host(self, name, how="unfollow"):
        """With "forget", the host disappears, and the operator removes it from the list."""
        machine = self._testbed.responding(name)
        skip_unless(not (machine.suffered or self._testbed.origin.suffered or self._testbed.tracker.suffered))
        skip_unless(machine in self._channel.counted and not machine.has_transfers)
        if how == "unfollow":
            run([self._testbed.programs / "shoal", "unfollow", NAME], machine.host, check=True)
        machine.stop_server()
        if how == "forget":
            # A clone may have another host's name, but has its own as a label.
            row = max((row for row in self._channel.ask_tracker("hosts")["hosts"] if name in row["labels"]), key=lambda row: row["seen_at"])
            self._channel.administer("channel", "forget", NAME, row["host"], "--token-file", self._testbed.token_file)
        self._testbed.hosts.remove(machine)
        self._channel.counted.remove(machine)

    @action
    def replace_key(self):
        self.require_quiet()
        self._channel.key += "-next"
        self._channel.administer("key", "new", self._channel.key)
        self._channel.create("--after", FILE)
        self._channel.has_valid_head = False
        self._channel.history.forget()
        self._channel.history.expected = None
        self._jobs.forget("rollout")

    @action
    def expire(self):
        """Replaces the head by a short-lived one, and waits for its end."""
        self.require_quiet()
        skip_unless(self._channel.has_valid_head)
        seconds = 2
        while True:
            self._set_lifetime(f"{seconds}s")
            done = self._channel.administer("channel", "renew", NAME, *self._channel.credentials(), check=False)
            if done.returncode != REFUSED or "expired" not in done.stderr or seconds > PATIENCE:
                break
            seconds *= 4  # on a busy machine, the head can expire on its way to the tracker
        self._set_lifetime("7d")
        require(done.returncode == 0, RECOVERY, f"the head cannot be renewed: {done.stderr}")
        expires = self._channel.ask_tracker("status")["release"]["expires"]
        wait_until(lambda: time.time() > expires + 1, "the head has expired")
        self._channel.has_valid_head = False

    def _set_lifetime(self, duration):
        self._channel.administer("channel", "set", FILE, "--expires", duration, "--root", "root.key", "--token-file", self._testbed.token_file)

    @action
    def back_up(self):
        skip_unless(not self._testbed.tracker.suffered)
        run([sys.executable, "-c", _BACK_UP, DATABASE, self._backup], self._testbed.tracker.host, check=True)

    @action
    def restore(self):
        self.require_quiet()
        skip_unless(self._backup.exists())
        self.replace_database(self._backup)

    @action
    def lose_tracker(self):
        self.require_quiet()
        self.replace_database(None)

    def replace_database(self, backup):
        tracker, channel = self._testbed.tracker, self._channel
        tracker.stop_server()
        for path in tracker.path(SERVICE).glob("tracker.db*"):
            path.unlink()
        if backup:
            shutil.copy(backup, tracker.path(DATABASE))
        tracker.start_server()
        channel.register()  # a backup may lack the newest root
        present = {machine.name for machine in self._testbed.hosts}
        for row in channel.ask_tracker("hosts")["hosts"]:
            if not present & set(row["labels"]):
                channel.administer("channel", "forget", NAME, row["name"], "--token-file", self._testbed.token_file)
        channel.history.forget()
        channel.recorded_rollbacks.clear()
        channel.counted.clear()
        wait_until(lambda: any(row["sequence"] or not channel.history.releases for row in channel.ask_tracker("hosts")["hosts"]),
                   "the tracker lists a host")
        channel.tracker_is_intact = True
