"""The fleet's channel as its operator sets it up, and as the tracker and the hosts' disks show it."""

import re
import shutil
import tempfile

from shoal_testing.processes import PATIENCE, run
from shoal_testing.web import bearer

from . import checker, content
from .checker import NO_LOSS, RECOVERY, WITHDRAWN, require
from .history import History
from .machine import RELEASES

NAME, FILE = "llm/prod", "llm-prod.channel"
# A release that --health rejects takes this long to fail, so the hooks cannot have the whole PATIENCE.
HOOK_TIMEOUT = PATIENCE // 30


class Channel:
    def __init__(self, testbed, jobs):
        self._testbed, self._jobs = testbed, jobs
        self.history = History()
        self.key = "publisher"
        self.counted = set()  # the hosts that the tracker was seen to list, and for which a job must therefore wait
        self.switches = []  # pairs of machine and content
        self.served = set()  # the contents that the origin's daemon has taken over
        self.refused = set()  # pairs of machine and content, where a fault has made a hook fail
        self.has_valid_head = False
        self.tracker_is_intact = True
        self.recorded_rollbacks = set()  # the jobs that began since the tracker last lost its database

    def administer(self, *words, check=True):
        origin = self._testbed.origin
        done = run([*origin.environment(), self._testbed.programs / "shoal", *words], origin.host, cwd=self._testbed.operator)
        require(done.returncode == 0 or not check, RECOVERY, f"{' '.join(map(str, words))} has failed: {done.stderr}")
        return done

    def create(self, *options):
        self.administer("channel", "create", NAME, "--root", "root.key", "--publisher", f"{self.key}.pub", "--tracker", self._testbed.announce_url,
                        *options)
        self.register()

    def register(self):
        for file in sorted(self._testbed.operator.glob("*.channel")):
            self.administer("channel", "register", file, "--token-file", self._testbed.token_file)

    def follow(self, machine):
        hook = self._testbed.programs / "hook"
        done = run([*machine.environment(), self._testbed.programs / "shoal", "follow", self._testbed.operator / FILE, "--to", RELEASES,
                    "--label", machine.name, "--place", self._testbed.configuration.place, "--check", hook, "--on-switch", hook, "--health", hook,
                    "--hook-timeout", f"{HOOK_TIMEOUT}s", "--health-interval", "2s"], machine.host)
        require(done.returncode == 0, RECOVERY, f"{machine.name} cannot follow: {done.stderr}")

    def workplace(self, who):
        """The machine and the directory of a job. A CI job has no files from earlier ones."""
        if who == "operator":
            return self._testbed.origin, self._testbed.operator
        directory = tempfile.mkdtemp(prefix="job-", dir=self._testbed.folder)
        if self._testbed.fleet_file == "none":
            shutil.copy(self._testbed.operator / FILE, directory)
        return self._testbed.runner, directory

    def credentials(self):
        return ["--key", self._testbed.operator / f"{self.key}.key", "--token-file", self._testbed.token_file, "--fleet", self._testbed.fleet_file]

    def ask_tracker(self, query):
        token = self._testbed.token_file.read_text().strip()
        return self._testbed.tracker.server.fetch(f"/api/v1/channels/{NAME}?{query}", headers=bearer(token)).json()

    def observe(self):
        asked_again = any(NAME in job.targets and job.kind != "renew" for job in self._jobs.running)
        for machine in self._testbed.hosts:
            for number, name in machine.new_switches():
                self.switches.append((machine, name))
                self.history.number(number, name)
                require(not self.history.has_rejected(machine.name, name) or machine.suffered or asked_again, WITHDRAWN,
                        f"{machine.name} has switched to {name} again, which it had rejected")
                self.history.switched(machine.name, name)

    def holders(self, name):
        return [machine for machine in self._testbed.hosts for version in machine.path(RELEASES).glob("[0-9]*/model")
                if content.name_at(version) == name and not checker.difference(version, self._testbed.files(name))]

    def unsettled(self):
        """Describes each host that is not yet where it must end up without a further command."""
        status = self.ask_tracker("status")
        rows = {label: row for row in self.ask_tracker("hosts")["hosts"] for label in row["labels"]}
        return [f"{machine.name} runs {machine.current()}, and {problem}: {rows.get(machine.name)}" for machine in self._testbed.hosts
                if (problem := self._problem(machine, rows.get(machine.name), status))]

    def _problem(self, machine, row, status):
        history, current = self.history, machine.current()
        if row is None:
            return "the tracker does not list it"
        if not self.has_valid_head:
            return None
        if status["release"] is None or row["sequence"] != status["sequence"]:
            return "it has not reported the newest head"
        head = history.releases.get(status["release"]["number"])
        if row["state"] == "failed" and machine.suffered and re.search("--(check|on-switch|health)", row["why"]) and current != head:
            self.refused.add((machine, head))

        def accepts(name):
            return name is not None and not content.rejects(machine.name, name) and (machine, name) not in self.refused

        def is_available(name):
            return name in self.served or set(self.holders(name)) - set(self._testbed.with_seed_limit)

        if current and (wrong := checker.difference(machine.path(RELEASES) / "current", self._testbed.files(current), machine.damaged)):
            return wrong
        if history.is_withdrawn(current) and not content.rejects(machine.name, history.expected or head or ""):
            return "the fleet has withdrawn that"
        if accepts(history.expected) and current != history.expected and is_available(history.expected):
            return f"not {history.expected}"
        if accepts(history.confirmed) and (current is None or (content.rejects(machine.name, current) and not history.has_returned)):
            return f"not {history.confirmed} or a later release"
        if row["state"] == "healthy":
            return None if current == head and not content.rejects(machine.name, head) else f"is called healthy with {head}"
        if row["state"] == "fetched" or (row["state"] == "failed" and not accepts(head)) or not is_available(head):
            return None
        return f"has not finished with {head}"

    def note_settled(self):
        hosts = self._testbed.hosts
        self.counted = set(hosts)
        name = self.history.expected
        if name and self.has_valid_head and all(machine.current() == name and not content.rejects(machine.name, name) for machine in hosts):
            self.history.confirm(name)
        before = self.history.must_be_kept()
        require(not before or any(map(self.holders, before)), NO_LOSS, f"no host has the release before {self.history.confirmed}: {sorted(before)}")
