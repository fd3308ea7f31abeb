"""Jobs are what operators and CI systems run. Each is a generator that yields while it waits, so jobs overlap without threads."""

import signal

from shoal_testing.processes import Background

from . import checker
from .script import action, skip_unless


class Job:
    """@param work     a generator function that takes the job
    @param targets  what it changes; jobs that share a target at some moment are each other's `concurrent`
    @param repeats  the job of which it is another attempt
    """

    def __init__(self, testbed, kind, work, targets, repeats=None):
        self.testbed, self.kind, self.work, self.targets, self.repeats = testbed, kind, work, targets, repeats
        self.concurrent = []
        self.cancelled = False
        self.command = self.code = None
        self.output = ""  # of its last command that has ended
        self.progress = work(self)

    def __str__(self):
        return f"{self.kind} ({self.command.log.name if self.command else 'not started'})"

    def run(self, machine, *words, program="shoal", cwd=None):
        """Runs a command once the machine responds, and returns its exit code."""
        while not machine.responds:
            yield
        if self.cancelled:
            self.code, self.output = checker.INTERRUPTED, ""
            return self.code
        self.command = Background([*machine.environment(), self.testbed.programs / program, *words],
                                  self.testbed.new_log(f"{machine.name}-{self.kind}"), machine.host, cwd=cwd)
        while self.command.process.poll() is None:
            yield
        self.code, self.output = self.command.process.returncode, self.command.output()
        if program == "shoal":
            checker.check_exit(str(self), self.code, self.output, signalled=self.cancelled or machine.rebooted)
        return self.code

    def cancel(self, how=signal.SIGTERM):
        self.cancelled = True
        if self.command:
            self.command.process.send_signal(how)

    def require_reason(self, *machines):
        """A failure needs a cause, such as a fault on one of the machines on which the job depends."""
        if self.code != 0 and not self.cancelled and not self.concurrent:
            checker.check_reason(str(self), self.output, [pattern for machine in machines for pattern in machine.suffered])


class Jobs:
    def __init__(self, testbed):
        self._testbed = testbed
        self.running = []
        self._last = {}  # by kind: the jobs that its last step started

    def start(self, kind, *works):
        """Each of `works` is a generator function and the set of its targets."""
        self._last[kind] = [self._add(Job(self._testbed, kind, *work)) for work in works]

    def _add(self, job):
        for other in self.running:
            if other.targets & job.targets:
                other.concurrent.append(job)
                job.concurrent.append(other)
        self.running.append(job)
        return job

    def advance(self):
        for job in list(self.running):
            if next(job.progress, "ended") == "ended":
                self.running.remove(job)

    def forget(self, *kinds):
        for kind in kinds:
            self._last.pop(kind, None)

    @action
    def cancel(self, kind, how="TERM"):
        jobs = [job for job in self._last.get(kind, []) if job in self.running]
        skip_unless(jobs)
        for job in jobs:
            job.cancel(signal.Signals[f"SIG{how}"])

    @action
    def repeat(self, kind):
        """Runs the last job of that kind again, beside it if it is still running."""
        skip_unless(kind in self._last)
        self.start(kind, *((job.work, job.targets, job) for job in self._last[kind]))
