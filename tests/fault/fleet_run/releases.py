"""The jobs that change the channel. `who` is "operator", whose daemon serves the releases, or "ci", which serves them while the job runs."""

import functools
import re

from shoal_testing.processes import run

from .channel import NAME
from .checker import DEADLINE, RECOVERY, STOPPED, TRUTH, USAGE, WITHDRAWN, difference, require
from .content import rejects
from .machine import RELEASES
from .script import action, skip_unless

_MODES = {"wait": ["--wait"], "nowait": [], "tolerant": ["--stop-at", "1"], "deadline": ["--deadline", "2s"], "retry": ["--retry", "--deadline", "1h"],
          "skipping": ["--max-unavailable", "1"]}
_ROLLED_BACK = r"rolled back: \S+ to release (\d+)"


def _last_number(pattern, text):
    found = re.findall(pattern, text)
    return int(found[-1]) if found else None


class Releases:
    def __init__(self, testbed, jobs, channel):
        self._testbed, self._jobs, self._channel, self._history = testbed, jobs, channel, channel.history
        self._staged = None  # a release number
        self._undisturbed = {}  # by job: the hosts whose files must be right when it succeeds
        self._help = run([testbed.programs / "shoal", "publish", "--help-all"], check=True).stdout

    def _start(self, kind, work, *words):
        skip_unless(all(option in self._help for option in _MODES.get(words[-1], [])[:1]))  # an older release lacks some
        self._jobs.start(kind, (functools.partial(work, *words), {NAME}))

    def _begin(self, who):
        """Returns the job's machine and directory. Until a lost tracker has heard from a host, nothing tells the channel from a new one."""
        machine, directory = self._channel.workplace(who)
        while not (machine.responds and self._channel.tracker_is_intact):
            yield
        self._channel.observe()
        return machine, directory

    def _run(self, job, place, *words):
        """Returns, for each host that counts, the contents that it ran at some moment of the command."""
        ran = {host: {host.current()} for host in self._channel.counted}
        first, changes = len(self._channel.switches), {host: host.changes for host in ran}
        yield from job.run(place[0], *words, *self._channel.credentials(), cwd=place[1])
        self._channel.observe()
        # A host needs some seconds to notice a change to the release that it runs, but it must check the one to which it switches.
        switched = {host for host, _ in self._channel.switches[first:]}
        self._undisturbed[job] = [host for host in ran if host.changes == changes[host] and (host in switched or not (host.lost_files or host.edited))]
        return {host: {*names, host.current(), *(name for one, name in self._channel.switches[first:] if one is host)}
                for host, names in ran.items() if host in self._channel.counted}

    def _publish_content(self, job, place, name, *options):
        machine, highest = place[0], max(self._history.releases, default=0)
        ran = yield from self._run(job, place, "publish", NAME, self._testbed.source(machine, name), "--no-dht", *machine.network_options(), *options)
        number = _last_number(r"published: \S+ release (\d+)", job.output)
        require(number or job.code != 0, TRUTH, f"{job} succeeded without a release")
        if number:
            self._history.number(number, name, 0 if job.concurrent or "already" in job.output else highest)
            self._channel.has_valid_head = True
            if machine is self._testbed.origin and job.code == 0 and not machine.suffered:
                self._channel.served.add(name)
        return number, ran

    @action
    def publish(self, name, who="operator", mode="wait"):
        self._start("publish", self._publish, name, who, mode)

    def _publish(self, name, who, mode, job):
        place = yield from self._begin(who)
        self._history.request(name)
        number, ran = yield from self._publish_content(job, place, name, *(_MODES[mode] or ["--no-wait"]))
        if number or job.code != 0:
            self._conclude(job, name, mode, ran)

    @action
    def stage(self, name, who="operator"):
        self._start("stage", self._stage, name, who, "nowait")

    def _stage(self, name, who, mode, job):
        place = yield from self._begin(who)
        self._history.stage(name)
        options = _MODES[mode] or ["--no-wait"] * (who == "operator")
        self._staged, _ = yield from self._publish_content(job, place, name, "--staged", *options)
        self._check_failure(job, name, mode)

    @action
    def rollout(self, waves, who="operator", mode="wait"):
        skip_unless(self._staged)
        self._start("rollout", self._rollout, self._staged, waves, who, mode)

    def _rollout(self, number, waves, who, mode, job):
        place = yield from self._begin(who)
        name, canary = self._history.releases[number], re.match(r"label=(\w+)", waves)
        self._history.request(name, canary[1] if canary and rejects(canary[1], name) else None)
        ran = yield from self._run(job, place, "rollout", NAME, number, "--waves", waves, "--soak", "1s", *(_MODES[mode] if mode != "wait" else []))
        require(" 0 of 0 " not in job.output or self._testbed.tracker.suffered, TRUTH, f"{job} has a wave without a host")
        if job.code != USAGE or self._channel.counted:  # a tracker that has lost its state may not have heard of the canary yet
            self._conclude(job, name, mode, ran)

    @action
    def canary(self, name, waves, who="ci", mode="wait"):
        """The job of docs/ci.md that stages a release and rolls it out."""
        self._start("canary", self._canary, name, waves, who, mode)

    def _canary(self, name, waves, who, mode, job):
        yield from self._stage(name, who, mode, job)
        if job.code == 0 and self._staged:
            yield from self._rollout(self._staged, waves, who, mode, job)

    @action
    def rollback(self, who="operator", mode="wait"):
        self._start("rollback", self._rollback, who, mode)

    def _rollback(self, who, mode, job):
        place = yield from self._begin(who)
        history, left = self._history, self._history.expected
        self._channel.recorded_rollbacks.add(job)
        first = job.repeats and history.releases.get(_last_number(_ROLLED_BACK, job.repeats.output))
        history.request_rollback()
        ran = yield from self._run(job, place, "rollback", NAME, *_MODES[mode])
        target = history.releases.get(_last_number(_ROLLED_BACK, job.output))
        if not job.concurrent and (target or job.code == USAGE):
            # A tracker that has lost its database cannot tell that this is a repetition.
            refused = target is None and job.repeats not in self._channel.recorded_rollbacks
            require(not first or first != left or target == first or refused, WITHDRAWN, f"{job} leads to {target}, but its first attempt led to {first}")
            history.rolled_back(target)
        if job.code == USAGE:
            return
        history.forget()
        if target and not job.concurrent:
            history.expected = target
            if left:
                history.withdraw(left, target)
        if job.code == 0 and target:
            self._check_success(job, target, mode, ran)
        self._check_failure(job, target or "", mode)

    @action
    def expect(self, name):
        """For a script that knows more than the history does: all hosts must have reached this content at the next `settle`."""
        self._history.expected = name

    @action
    def renew(self, who="operator"):
        self._start("renew", self._renew, who)

    def _renew(self, who, job):
        yield from self._run(job, (yield from self._begin(who)), "channel", "renew", NAME)
        if self._channel.has_valid_head:
            job.require_reason(*self._testbed.machines.values())
        self._channel.has_valid_head |= job.code == 0

    def _conclude(self, job, name, mode, ran):
        history = self._history
        self._check_failure(job, name, mode)
        if job.code == 0:
            self._check_success(job, name, mode, ran)
        if job.code == 0 or job.concurrent or (job.cancelled and any(name in names for names in ran.values())):
            history.maybe_finished.add(name)
        target = history.releases.get(_last_number(r"all hosts return to release (\d+)", job.output))
        if job.code != 0 and self._has_failing_host(name):
            history.may_have_left(name, target)
        if job.concurrent:
            return
        if job.code == 0:
            history.expected = name
            if mode == "wait" and "may stay in progress" not in job.output:
                history.confirm(name)
        elif job.code == STOPPED:
            history.failed(name, target)
            if target:
                history.expected = target
                history.withdraw(name, target)

    def _check_success(self, job, name, mode, ran):
        for host in self._undisturbed[job]:
            wrong = host.current() == name and difference(host.path(RELEASES) / "current", self._testbed.files(name), host.damaged)
            require(not wrong or host.current() != name, TRUTH, f"{job} succeeded, but on {host.name}, {wrong}")
        skipped = " ".join(re.findall(r"skipped: (.*)", job.output))
        lacking = sorted(host.name for host, names in ran.items()
                         if host.name not in skipped and (rejects(host.name, name) or not (name in names or host.lost_files)))
        require(mode == "nowait" or len(lacking) <= (mode == "tolerant"), TRUTH, f"{job} succeeded, but {lacking} do not run {name}")

    def _has_failing_host(self, name):
        return any(rejects(host.name, name) or host.suffered or (host, name) in self._channel.refused for host in self._testbed.machines.values())

    def _check_failure(self, job, name, mode):
        testbed = self._testbed
        if job.code == STOPPED:
            require(self._has_failing_host(name) or job.concurrent, TRUTH,
                    f"{job} reports failed hosts, but none has a reason to fail: {job.output[-600:]}")
        elif job.code == DEADLINE:
            require(mode == "deadline", RECOVERY, f"{job} has passed its deadline")
        else:
            job.require_reason(testbed.origin, testbed.runner, testbed.tracker)
