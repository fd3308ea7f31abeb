"""A channel that the first hosts follow because of their labels, wholly or in part. Its releases are promoted from the staging channel."""

import fnmatch
import json

from shoal_testing.processes import run

from . import checker, content, staging_channel
from .checker import RECOVERY, require
from .machine import DOWNLOADS
from .script import action, skip_unless

NAME, FOLDER = "llm/assigned", f"{DOWNLOADS}/llm-assigned"
PARTS = {"whole": ["*"], "first": ["version", content.WEIGHTS], "second": ["version", "vocab*"]}  # by label


class AssignedChannel:
    def __init__(self, testbed, channel, staging):
        self._testbed, self._channel, self._staging = testbed, channel, staging
        self._hosts = [] if testbed.fleet_file == "none" else staging.hosts
        self._labels = {machine: set() for machine in self._hosts}
        self._assigned = set()
        self._pins = {}  # the content of each pinned host
        self._pinned_numbers = {}
        self._newest = None

    def create(self):
        if self._hosts:
            self._channel.administer("channel", "create", NAME, "--root", "root.key", "--publisher", "publisher.pub", "--tracker", self._testbed.announce_url)
            self._channel.register()

    def _require_operator(self):
        """The hosts may be down."""
        skip_unless(self._hosts and not self._testbed.origin.suffered and not self._testbed.tracker.suffered)

    def _follow(self, machine, *words):
        skip_unless(machine in self._labels and not machine.suffered)
        done = run([*machine.environment(), self._testbed.programs / "shoal", "follow", *words], machine.host)
        require(done.returncode == 0, RECOVERY, f"follow {' '.join(words)} has failed on {machine.name}: {done.stderr}")

    def _is_kept(self, number):
        self._require_operator()
        status = json.loads(self._channel.administer("channel", "status", NAME, "--json", "--token-file", self._testbed.token_file, check=False).stdout)
        return any(release["number"] == number for release in status["releases"])

    def _end_pins(self, remaining):
        """Gets the labels that will assign the channel to each host. A withdrawal ends a pin, but only if the host sees it.
        Only a release that the channel keeps is available in another part."""
        for machine, labels in remaining.items():
            if machine in self._pins and not (labels and self._is_kept(self._pinned_numbers[machine])):
                self.unpin(machine.name)

    @action
    def label(self, name, *labels):
        machine = self._testbed.responding(name)
        self._end_pins({machine: self._assigned.intersection(labels)})
        self._follow(machine, *(word for label in labels or [""] for word in ("--label", label)))
        self._labels[machine] = set(labels)

    @action
    def assign(self, *labels):
        self._require_operator()
        self._end_pins({machine: own.intersection(labels) for machine, own in self._labels.items()})
        rules = [label if label == "whole" else f"{label}={','.join(PARTS[label])}" for label in labels] or [""]
        self._channel.administer("channel", "assign", NAME, *(word for rule in rules for word in ("--label", rule)), "--root", "root.key",
                                 "--token-file", self._testbed.token_file)
        self._assigned = set(labels)

    @action
    def promote(self):
        self._require_operator()
        skip_unless(self._staging.newest and not self._staging.unsettled_staging())
        self._channel.administer("publish", NAME, f"{staging_channel.NAME}@latest", "--no-wait", "--key", "publisher.key",
                                 "--token-file", self._testbed.token_file)
        self._newest = self._staging.newest

    @action
    def pin(self, name):
        """Pins a host to the release that it runs."""
        machine = self._testbed.responding(name)
        skip_unless(machine in self._labels and self._wanted(machine) and not self._problem(machine))
        release = (machine.path(FOLDER) / "current").readlink().parts[0].partition("-")[0]  # another part of a release has a suffix
        self._follow(machine, f"{NAME}@{release}")
        self._pins.setdefault(machine, self._newest)
        self._pinned_numbers[machine] = int(release)

    @action
    def unpin(self, name):
        machine = self._testbed.responding(name)
        skip_unless(machine in self._pins)
        self._follow(machine, f"{NAME}@latest")
        del self._pins[machine]

    def _wanted(self, machine):
        globs = [glob for label in self._labels[machine] & self._assigned for glob in PARTS[label]]
        files = self._testbed.files(self._pins.get(machine, self._newest)) if self._newest else {}
        return {path: data for path, data in files.items() if any(fnmatch.fnmatch(path, glob) for glob in globs)}

    def _problem(self, machine):
        current, wanted = machine.path(FOLDER) / "current", self._wanted(machine)
        unwanted = [path for path in self._testbed.files("v0") if path not in wanted and (current / path).exists()]
        return f"{unwanted[0]} is not assigned" if unwanted else checker.difference(current, wanted)

    def unsettled_assignment(self):
        return [f"in {NAME} on {machine.name}, {wrong}" for machine in self._hosts if (wrong := self._problem(machine))]
