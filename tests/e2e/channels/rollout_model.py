"""What the commands of a channel promise, as a model without I/O. Its `disks` map each host to the Content at `current`, or to None."""

STOPPED, DEADLINE = 7, 8


def require(condition, invariant, details):
    if not condition:
        raise AssertionError(f"violated: {invariant}: {details}")


def describe(disks):
    return ", ".join(f"{host} has {content}" for host, content in disks.items())


class Model:
    def __init__(self):
        self.running = set()
        self.stopped = set()
        self.counted = set()  # the hosts that the tracker is known to have heard of
        self.releases = {}  # the content of each number that was printed
        self.assigned = None  # the content that all hosts are to run; None: there is none, or it depends on a wave
        self.staged = None  # the number of the release that waits for its rollout
        self.has_head = False
        self.expired = False
        self.used = set()  # contents that were assigned to all hosts, and that most running hosts accept
        self.kept = set()  # contents that were published since the tracker last lost or dropped releases
        self.protected = set()  # the hosts that have run a release of the present key, to which they can return by themselves
        self.previous = None  # the content that a failure or a rollback must lead to; None: the model does not know one

    def rejecters(self, content, hosts):
        return {host for host in hosts if content.is_rejected_by(host)}

    def content_in_use(self, disks):
        """The content that the whole fleet runs successfully, if the tracker must still have it."""
        contents = set(disks.values())
        # After a key change, hosts run a revoked release even if its content has been staged again.
        if len(contents) != 1 or not contents <= self.kept or not self.protected:
            return None
        (content,) = contents
        return None if self.rejecters(content, disks) else content

    def note_release(self, number, content, previous):
        """`publish` has printed this number."""
        if number in self.releases:
            require(self.releases[number] == content, "a number stands for one content",
                    f"release {number} was {self.releases[number]}, and is now {content}")
            if number != self.staged:
                self.previous = None
        else:
            highest = max(self.releases, default=0)
            require(number > highest, "numbers never go back", f"release {number} follows release {highest}")
            self.releases[number] = content
            self.kept.add(content)
            self.previous = previous
            self.expired = False
        self.has_head = True

    def assign(self, content):
        self.assigned = content
        self.staged = None
        self.expired = False
        self.note_use(content)

    def note_use(self, content):
        if content is not None and 2 * len(self.rejecters(content, self.running)) < len(self.running):
            self.used.add(content)

    def start(self, host):
        self.stopped.discard(host)
        self.running.add(host)
        self.note_use(self.assigned)

    def stop(self, host):
        self.running.remove(host)
        self.stopped.add(host)
        self.note_use(self.assigned)

    def stay_at_wave(self):
        """A rollout has ended early without going back, so the hosts of some wave are to run the staged release."""
        self.note_use(self.releases[self.staged])
        self.forget_releases()
        self.expired = False

    def stage(self, number):
        self.assigned = None
        self.staged = number

    def go_back(self, number):
        """`rollback`, or a command that failed hosts have stopped, has printed that it returns to this number."""
        content = self.releases.get(number)
        require(content in self.used, "the way back leads to content that the fleet used successfully", f"release {number} is {content}")
        require(self.previous in (None, content), "the way back leads to the last content that the fleet used",
                f"release {number} is {content}, not {self.previous}")
        self.previous = None
        self.has_head = True
        self.assign(content)

    def require_no_way_back(self):
        require(self.previous is None, "the fleet can return to the content that it used last", f"that is {self.previous}")

    def forget_releases(self):
        self.kept.clear()
        self.previous = None

    def lose_tracker_state(self):
        self.forget_releases()
        self.counted.clear()

    def revoke_releases(self):
        self.forget_releases()
        self.protected.clear()  # a host does not return to a release whose key was revoked
        self.assigned = self.staged = None
        self.has_head = self.expired = False

    def check_wait(self, content, code, healthy, disks, tolerated=0):
        """A command has waited for `content`.

        @param healthy    the number of healthy hosts that it printed last
        @param disks      as they were when it ended
        @param tolerated  its --stop-at
        """
        if code == 0:
            rejecters = self.rejecters(content, self.counted)
            require(len(rejecters) <= tolerated, "content that hosts reject does not exit 0", f"{sorted(rejecters)} reject {content}")
            holders = {host for host, found in disks.items() if found == content and not content.is_rejected_by(host)}
            require(self.counted - rejecters <= holders and len(holders) >= max(1, healthy),
                    "exit 0 means that the counted hosts run the content",
                    f"{healthy} reported as healthy with {content}, {sorted(self.counted)} count, and {describe(disks)}")
        elif code == STOPPED:
            rejecters = self.rejecters(content, self.running | self.stopped)
            require(len(rejecters) > tolerated or (rejecters and self.counted <= rejecters), "exit 7 means that too many hosts have failed",
                    f"{sorted(rejecters)} reject {content}")
        else:
            require(code == DEADLINE and self.stopped, "no standstill while all hosts run", f"exit code {code}, and {describe(disks)}")

    def check_healthy(self, host, number, found):
        """The tracker lists `host` as healthy with its current release."""
        content = self.releases.get(number)
        require(found == content and content is not None and not content.is_rejected_by(host), "a healthy host runs the current release",
                f"release {number} is {content}, and {host} has {found}")

    def has_arrived(self, host, found):
        """Whether a running host with `found` at `current` is where it must end up without any further command."""
        if host in self.protected and (found is None or found.is_rejected_by(host)):
            return False
        if self.expired or self.assigned is None:
            return True
        if not self.assigned.is_rejected_by(host):
            return found == self.assigned
        if self.previous is None or self.previous.is_rejected_by(host):
            return True
        return found == self.previous

    def note_arrival(self, host, found):
        if found is not None and found == self.assigned and not found.is_rejected_by(host):
            self.protected.add(host)
