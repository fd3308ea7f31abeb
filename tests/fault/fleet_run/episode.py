"""Plays one script on a new fleet."""

import collections
import datetime
import os
import pathlib
import signal
import tempfile
import time

from shoal_testing.processes import PATIENCE

from . import checker
from .administration import Administration
from .assigned_channel import AssignedChannel
from .channel import Channel
from .checker import NO_LOSS, RECOVERY, TRUTH, require
from .containers import Containers
from .disk import entries_below
from .faults import Faults
from .file_changes import FileChanges
from .jobs import Jobs
from .machine import DOWNLOADS, USER
from .outsiders import Outsiders
from .releases import Releases
from .script import Script, Skipped, action, actions_of
from .staging_channel import StagingChannel
from .testbed import Testbed
from .transfers import Transfers


class Episode:
    """`play` raises an AssertionError at the first violation. `played` is then the script up to it, and `logs` has all output.

    @param timeout  the seconds that the fleet has for each stage of its recovery
    """

    def __init__(self, script, logs, timeout=PATIENCE):
        self._script, self._logs, self._timeout = script, logs, timeout
        self.played = Script(script.configuration, [])
        self.counts = collections.Counter()  # of the actions that were not skipped
        self._first_usage = {}  # by server

    def play(self):
        with tempfile.TemporaryDirectory(prefix="shoal-fleet-") as folder, \
                Testbed(self._script.configuration, pathlib.Path(folder), self._logs) as self.testbed:
            self.testbed.start()
            self.testbed.callback(self._kill_all)
            actions = self._set_up()
            for step in self._script.steps:
                self.played.steps.append(step)
                name, *words = step.split()
                if name not in actions:
                    raise ValueError(f"there is no action '{name}'; the actions are {', '.join(sorted(actions))}")
                self._log(step)
                try:
                    actions[name](*words)
                    self.counts[name] += 1
                except Skipped:
                    self._log("  skipped")
                self._advance()
            if self._script.steps[-1:] != ["settle"]:
                self.settle()
            self._stop_servers()

    def _set_up(self):
        testbed = self.testbed
        self._jobs = Jobs(testbed)
        self._channel = Channel(testbed, self._jobs)
        self._transfers = Transfers(testbed, self._jobs)
        administration = Administration(testbed, self._jobs, self._channel)
        self._faults = Faults(testbed, self._channel, administration, self._transfers)
        self._containers = Containers(testbed)
        self._changes = FileChanges(testbed, self._jobs, self._transfers, self._containers)
        self._staging = StagingChannel(testbed, self._channel, administration)
        self._assigned = AssignedChannel(testbed, self._channel, self._staging)
        self._outsiders = Outsiders(testbed, self._jobs, self._channel, self._transfers)
        self._channel.create()
        for machine in testbed.hosts:
            self._channel.follow(machine)
        self._staging.create()
        self._assigned.create()
        self.settle()
        return actions_of(self, self._jobs, self._transfers, Releases(testbed, self._jobs, self._channel), administration, self._faults,
                          self._changes, self._containers, self._staging, self._assigned, self._outsiders)

    def _log(self, line):
        with open(self._logs / "steps.log", "a", encoding="utf-8") as log:
            print(f"{datetime.datetime.now(datetime.UTC):%T.%f} {line}", file=log)

    def _servers(self):
        return [machine for machine in self.testbed.machines.values() if machine.server]

    def _advance(self):
        self._channel.observe()
        self._jobs.advance()
        for machine in self._servers():
            if (code := machine.server.process.poll()) is not None:
                raise checker.Violation(RECOVERY, f"{machine.server.log.name} has ended with {code}: {machine.server.output()[-600:]}")

    @action
    def pause(self, seconds):
        end = time.monotonic() + float(seconds)
        while time.monotonic() < end:
            time.sleep(0.02)
            self._advance()

    @action
    def wait(self, seconds=None):
        """Waits for the jobs to end. With `seconds`, the script goes on after that time, because a fault may hold them up."""
        if seconds is None:
            self._await(self._running_jobs)
        end = time.monotonic() + float(seconds or 0)
        while self._jobs.running and time.monotonic() < end:
            self.pause(0.02)

    def _running_jobs(self):
        return [f"{job} is still running: {job.command and job.command.output()[-400:]}" for job in self._jobs.running]

    def _await(self, problems, invariant=RECOVERY):
        start = time.monotonic()
        while found := problems():
            waited = time.monotonic() - start
            require(waited < self._timeout, invariant, f"after {self._timeout} s, " + "\n".join(found))
            self.pause(min(1, 0.05 + waited / 5))
        if time.monotonic() - start > 5:
            self._log(f"  waited {time.monotonic() - start:.0f} s for {problems.__name__.strip('_').replace('_', ' ')}")

    @action
    def settle(self):
        """Ends the faults. The channel must then recover by itself, and each other delivery when its command is repeated."""
        self._faults.heal()
        self._outsiders.stop()
        self._transfers.restart_seeds(all_of_them=self._changes.restore_sources())
        self.wait()
        self._transfers.check_final_names()
        self._changes.start_audit()
        self._await(self._changes.unnoticed_damage, TRUTH)
        self._await(self._channel.unsettled)
        self._channel.note_settled()
        self._await(self._staging.unsettled_staging)
        self._await(self._assigned.unsettled_assignment)
        self._containers.check()
        self._changes.check_edits()
        self._transfers.check_missing()
        for machine in self.testbed.machines.values():
            machine.suffered, machine.lost_files, machine.rebooted, machine.damaged_packets = [], False, False, False
        self._transfers.repeat_all()
        self.wait()
        self._transfers.remove_all()
        self.wait()
        self._transfers.stop_seeds()
        self._await(self._leftovers)
        self._transfers.remove_edits()
        self._transfers.sync_removals()
        for machine in self.testbed.machines.values():
            checker.check_user_files(machine)
            machine.damaged, machine.edited, machine.has_transfers = set(), set(), False
            machine.delivered = {path for path in machine.delivered if os.path.dirname(path) not in machine.deleted_from}
            machine.deleted_from = set()
        for machine in self._servers():
            require("set aside" not in machine.server.output(), NO_LOSS, f"{machine.server.log.name} reports damaged state")
        self.testbed.check_sources()

    def _leftovers(self):
        found = []
        for machine in self._servers():
            pid = machine.server_pid()
            found += checker.leftovers(machine, (USER, DOWNLOADS))
            found += [f"{machine.name} still runs another shoal" for other, name in machine.host.processes().items() if name == "shoal" and other != pid]
            usage = checker.usage(pid)
            found += checker.growth(machine.server.log.name, self._first_usage.setdefault(machine.server, usage), usage)
        return found

    def _stop_servers(self):
        for machine in self._servers():
            log = machine.server.log
            require(machine.stop_server() == 0, RECOVERY, f"{log.name} does not stop in order: {log.read_text()[-600:]}")

    def _kill_all(self):
        """Records the disks first, because they end with the machines."""
        for machine in self.testbed.machines.values():
            (self._logs / f"{machine.name}-files.txt").write_text("".join(f"{path}\n" for path in entries_below(machine.host.disk)))
            machine.signal_all(signal.SIGKILL)
            machine.signal_all(signal.SIGCONT)
