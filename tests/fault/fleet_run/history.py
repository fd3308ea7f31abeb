"""What a channel's jobs have asked for and reported, and where its hosts have switched. It has no I/O.

It does not predict what a command decides. Where jobs have overlapped or were cut short, it accepts each outcome that one of them could have.
"""

from .checker import NO_LOSS, TRUTH, WITHDRAWN, require
from .content import rejects


class History:
    def __init__(self):
        self.releases = {}  # the content of each number
        self.expected = None  # the content that all hosts are to reach, if the last job has left no doubt
        self.confirmed = None  # the content that all hosts were last seen to run
        self.before = set()  # the fleet ran one of these before `confirmed`; empty if that is unknown
        self.maybe_finished = set()  # contents whose job may have succeeded, so that a failure need not be undone
        self._requested = set()  # since `confirmed`
        self._last_named = None  # the content that the last job has requested or staged
        self._published_twice = set()  # since `confirmed`, with other content in between, so that two releases have it
        self._permitted = set()  # pairs of a content and a host that a job has told to run it; None stands for all hosts
        self._withdrawn = {}  # for a content, the one to which the fleet has returned from it
        self._attempts = {}  # by content, the hosts that have rejected it since a job last asked for it
        self._running = {}  # by host
        self._may_stay = False  # a release was staged or undone since `confirmed` first ran, so a rollback may stay there
        self._undone_to = None  # the content to which the last change was undone
        self.has_returned = False  # since `confirmed`; a host may then be left with a release that it rejects

    def number(self, number, name, highest_before=0):
        known = self.releases.get(number)
        require(known in (None, name), TRUTH, f"release {number} was {known}, and is now {name}")
        require(known or number > highest_before, TRUTH, f"release {number} follows release {highest_before}")
        self.releases[number] = name

    def _name(self, name):
        if name in self._requested and name != self._last_named:
            self._published_twice.add(name)
        self._last_named = name

    def request(self, name, only_host=None):
        self._name(name)
        self.expected = self._undone_to = None
        self._requested.add(name)
        self._permitted.add((name, only_host))
        self._withdrawn.pop(name, None)
        self._attempts.pop(name, None)

    def stage(self, name):
        self._name(name)
        self._may_stay |= name != self.confirmed
        if self.expected != self.confirmed:
            self.expected = None

    def request_rollback(self):
        self.has_returned = True
        self.expected = None
        self._withdrawn.clear()
        self._attempts.clear()

    def confirm(self, name):
        self._may_stay = name == self._undone_to or (name == self.confirmed and (self._may_stay or bool(self._requested - {name})))
        self._may_stay |= name in self._published_twice
        self._published_twice = set()
        if name != self.confirmed:
            self.before = ({self.confirmed} | self._requested) - {name} if self.confirmed and name in self._requested else set()
        elif self.before:
            self.before |= self._requested - {name}
        self.before = {one for one in self.before if not rejects("all", one)}
        self.confirmed, self._requested, self.maybe_finished = name, set(), set()
        self.has_returned = False

    def must_be_kept(self):
        """Some host must have one of these, unless later releases may have taken their place."""
        return self.before if all(rejects("all", name) for name in self._requested) else set()

    def forget(self):
        """The releases to which the fleet can return are no longer known."""
        self.confirmed, self.before = None, set()

    def failed(self, name, target):
        """Hosts have failed in a job for `name`, which reports a return to `target`, or None."""
        if target is None:
            require(self.confirmed in (None, name) or name in self.maybe_finished, NO_LOSS,
                    f"{name} has failed, but the fleet does not return to {self.confirmed}")
            return
        failed = {name} - self.maybe_finished  # an earlier release with the same content may be the stable one
        self._check_return(target, ({self.confirmed} | self._requested) - failed if self.confirmed else None)
        self._undone_to = target

    def rolled_back(self, target):
        """None: the command has found no earlier release."""
        if target is None:
            require(not self.before, NO_LOSS, f"rollback finds no release, although the fleet ran {sorted(self.before)}")
            return
        self._check_return(target, self.before | self._requested | ({self.confirmed} if self._requested or self._may_stay else set())
                           if self.before else None)

    def _check_return(self, target, candidates):
        require(not rejects("all", target), WITHDRAWN, f"the fleet returns to {target}, which every host rejects")
        require(candidates is None or target in candidates, WITHDRAWN, f"the fleet returns to {target}, after it ran {self.confirmed}")

    def withdraw(self, name, target):
        if name != target:
            self._withdrawn[name] = target
        self._withdrawn.pop(target, None)
        self.maybe_finished.add(target)
        self.has_returned = True

    def may_have_left(self, name, target):
        """A return from `name` gives `target` another attempt on the hosts that had rejected it. None: the job could not report the target."""
        if target:
            self._attempts.pop(target, None)
        else:
            self._attempts = {name: self._attempts.get(name, set())}

    def is_withdrawn(self, name):
        return name in self._withdrawn

    def switched(self, host, name):
        require({(name, None), (name, host)} & self._permitted, WITHDRAWN, f"{host} has switched to {name}, which no job has rolled out to it")
        last, self._running[host] = self._running.get(host), name
        if last and last != name and rejects(host, last):
            self._attempts.setdefault(last, set()).add(host)

    def has_rejected(self, host, name):
        return host in self._attempts.get(name, ())
