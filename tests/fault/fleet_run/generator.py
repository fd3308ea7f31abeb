"""Chooses a configuration and a script from a seed alone.

A script consists of rounds. Each begins one or two kinds of work, disturbs them, and ends with `settle`. The faults prefer the machines and
the files that the work uses, because most others would change nothing.
"""

import random

from .assigned_channel import PARTS
from .script import Configuration, Script

_AREAS = {"get": "got", "add": "downloads", "pull": "cache", "read-object": "cache", "push": "pushed"}
_SERVER_FAULTS = ("stop {} TERM", "stop {} KILL", "stop {} timeout", "freeze {}", "cut-power {}", "unplug {}", "slow-link {} 10", "slow-link {} 50",
                  "lose-packets {}", "shift-clock {} 86400", "shift-clock {} -86400", "limit-descriptors {}", "fail-disk {} read")
_DISK_FAULTS = ("fill-disk {}", "fill-disk {} 0.5", "fill-disk {} 1.5", "fail-disk {} write")
_FIRST_RELEASES = ("v0", "v1", "v2")  # as many as a channel keeps
_PEERS = ("wrong", "lacks", "garbage", "takes", "stalls", "crowd", "guests")


def generate(seed, rounds):
    generator = _Generator(seed)
    steps = [step for _ in range(rounds) for step in generator.round()]
    steps = [*(step for name in _FIRST_RELEASES for step in (f"publish {name} operator wait", "settle")), *generator.first_placement(), *steps,
             generator.last_release(), "settle"]
    return Script(generator.configuration, steps)


class _Generator:
    def __init__(self, seed):
        self._random = random.Random(seed)
        pick = self._pick
        threads = pick(1, 1, 1, 3)
        mib = 12 if threads > 1 else pick(1, 2)  # smaller content is not divided between threads
        self.configuration = Configuration(
            hosts=6, zones=pick(1, 2, 3), cards=pick(1, 1, 2), security=pick("open", "closed", "tls"), threads=threads, kib=mib << 10,
            mbit=6 * mib, limit_mbit=pick(0, 0, 4 * mib), small_disks=pick(0, 2), place=pick("link", "link", "exchange", "copy"),
            runner_daemon=pick(0, 0, 0, 1), files=pick(0, 0, 10, 300), staging=pick(0, 3, 3), seed_limits=pick(0, 0, 2))
        self._hosts = self.configuration.host_names[:self.configuration.hosts]
        self._spare = self.configuration.host_names[self.configuration.hosts:]
        self._releases = list(_FIRST_RELEASES)
        self._contents = 0
        # Some seeds use mostly the channel and others hardly, so that both get long histories.
        self._channel_share = pick(0.1, 0.5, 0.9)

    def _pick(self, *choices):
        return self._random.choice(choices)

    def _chance(self, probability):
        return self._random.random() < probability

    def _some_hosts(self):
        return sorted(self._random.sample(self._hosts, self._random.randint(1, len(self._hosts) - 1)))

    def round(self):
        steps = self._administration() if self._chance(0.3) else []
        works = [self._release() if self._chance(self._channel_share) else self._transfer() for _ in range(self._pick(1, 1, 1, 2))]
        kind, name, *_ = works[0][0].split()
        if kind in ("publish", "canary") and "-" not in name and self.configuration.staging and self._chance(0.7):
            steps += [f"publish-staging {name}", self._pick("pause 0", "settle")]
        if self._chance(0.5):
            steps += self._pick(self._fault, self._fault, self._wear)(*works[0])
        steps += [*self._placement(), *(step for step, _ in works)]
        for work in works:
            steps += self._object_change(*work)
        for _ in range(self._random.randint(0, 3)):
            work = self._pick(*works)
            steps.append(f"pause {self._random.uniform(0.1, 1.5):.2f}" if self._chance(0.7) else "wait 8")
            steps += self._pick(self._fault, self._fault, self._file_change, self._later_wear, self._interference, self._outsider)(*work)
            if self._chance(0.4):
                steps += self._again(*work)
        steps += [*self._placement(), self._pick("pause 1", "wait 3", "wait 8", "wait 15")]
        if self._chance(0.3):
            steps += ["heal", *self._again(*works[0])]
        return [*steps, "settle"]

    def _labelled_hosts(self):
        return [] if self.configuration.security == "open" else self._hosts[:self.configuration.staging]

    def _labels(self, counts=(0, 1, 1, 2, 2)):
        return " ".join(self._random.sample(list(PARTS), self._pick(*counts)))

    def first_placement(self):
        labels = [f"label {host} {self._labels((1, 2))}" for host in self._labelled_hosts()]
        return labels and [*labels, "publish-staging v1", f"assign {self._labels((2, 3))}", "settle", "promote", "settle"]

    def _placement(self):
        if not self._labelled_hosts():
            return []
        host = self._pick(*self._labelled_hosts())
        promotion = [f"publish-staging {self._pick(*_FIRST_RELEASES)}", "pause 3", "promote"]
        return self._pick([f"label {host} {self._labels()}".strip()], [f"assign {self._labels()}".strip()], promotion, [f"pin {host}", *promotion],
                          ["promote"], [f"unpin {host}"])

    def last_release(self):
        return self._pick("publish last ci wait", "canary last 50%,100% ci wait")

    def _release(self):
        """Returns a step, and the hosts that it uses."""
        who = self._pick("operator", "ci")
        mode = self._pick("wait", "wait", "deadline", "tolerant", self._pick("retry", "skipping"), "nowait" if who == "operator" else "deadline")
        kind = self._pick("publish", "publish", "publish", "canary", "canary", "rollback", "rollback", "renew")
        if kind == "renew":
            return f"renew {who}", self._hosts
        if kind == "rollback":
            return f"rollback {who} {mode}", self._hosts
        if kind == "publish":
            return f"publish {self._release_name()} {who} {mode}", self._hosts
        waves = self._pick("label=node1,100%", "10%,100%", "50%,100%")
        return f"canary {self._release_name()} {waves} {who} {mode}", self._hosts

    def _release_name(self):
        if self._chance(0.15):
            return self._pick(*self._releases[-2:])
        name = f"v{len(self._releases)}"
        if self._chance(0.3):
            name += f"-{self._pick('all', 'node1', self._pick(*self._hosts))}-{self._pick('check', 'switch', 'health')}"
        elif self._chance(0.1) and self.configuration.threads == 1:
            name += "-all-size"
        self._releases.append(name)
        return name

    def _transfer(self):
        self._contents += 1
        kind, hosts, by = self._pick("get", "add", "pull", "push"), self._some_hosts(), self._pick("manifest", "magnet")
        if kind == "pull" and by == "magnet":
            kind = "read-object"
        options = {"get": [by, self._pick("all", "all", "weights")], "add": [by]}.get(kind, [])
        return " ".join([kind, ",".join(hosts), f"c{self._contents}", *options]), hosts

    def _object_change(self, step, hosts):
        kind, *words = step.split()
        if kind != "read-object":
            return []
        change = self._pick("overwrite-object", "overwrite-object", "delete-object")
        return [f"pause {self._random.uniform(0.1, 1.5):.2f}", f"{change} {words[1]}", *self._again(step, hosts)]

    def _again(self, step, _hosts):
        kind, _, *rest = step.split()
        if kind in _AREAS and self._chance(0.5):
            return [" ".join([kind, ",".join(self._hosts), *rest])]
        return [f"repeat {kind}"]

    def _interference(self, step, hosts):
        kind, *words = step.split()
        if self._chance(0.6):
            return [f"cancel {kind} {self._pick('TERM', 'INT', 'KILL')}", "wait 1"]
        if kind == "add":
            return [f"remove {self._pick(*hosts)} {words[1]}"]
        return self._again(step, hosts) if kind in _AREAS else self._membership()

    def _fault(self, step, hosts):
        host = self._pick(*hosts)
        if step.split()[0] not in _AREAS and self._chance(0.25):
            return [f"stop-service {host}", self._pick("pause 0", "pause 8")]
        target = self._pick(host, host, host, host, "origin", "tracker")
        special = {"tracker": (*_DISK_FAULTS, "lock-database {}", "damage-database {} " + self._pick("delete", "truncate", "replace")),
                   "origin": ("damage-packets {}", "block {} " + host),
                   host: (*_DISK_FAULTS, "make-read-only {}", "cut-power {}", "mount-late {}", "damage-packets {}", "block {} origin")}[target]
        return [self._pick(*self._pick(_SERVER_FAULTS, special)).format(target)]

    def _file_change(self, step, hosts):
        host, area = self._pick(*hosts), _AREAS.get(step.split()[0], "releases")
        if self._chance(0.55):
            return [f"delete {host} {area} {self._pick('large', 'directories')}"]
        if area in ("got", "downloads") and self._chance(0.5):
            return [f"change-source {self._pick('bit', 'write', 'truncate', 'delete')} seeded"]
        if area == "pushed" and self._chance(0.5):
            return ["wait 8", "change-source bit " + ("pushed" if self.configuration.threads > 1 else "pushed-small")]
        return ["wait 8", f"change-bit {host} {area}"]

    def _wear(self, step, hosts):
        """What users do to content that is in use. They prefer the hosts with a second channel or a seed limit."""
        host, area = self._pick(hosts[0], self._pick(*hosts)), _AREAS.get(step.split()[0], "releases")
        edit, delete = f"edit {host} {area} {self._pick('write', 'keep-time', 'replace')}", f"delete {host} {area} "
        additions = [[f"write-notes {host} {area}"], [f"mount-data {host} {area}"]]
        restart = [f"stop {host} TERM", "heal", "pause 3"]
        choices = {"releases": [*additions, [edit], [f"stop {host} TERM", edit, "heal"], [f"start-container {host}", self._pick(edit, delete + "large")],
                                [delete + "large"]],
                   "downloads": [[edit], [edit, *restart], [delete + "directories", *restart], [f"mount-late {host}", "pause 3"]],
                   "pushed": additions}
        return self._pick(*choices.get(area, []), [f"clean {self._pick(host, 'origin')}"])

    def _later_wear(self, step, hosts):
        return [self._pick("wait 8", "wait 8", "pause 0.5"), *self._wear(step, hosts)]

    def _outsider(self, _step, hosts):
        host = self._pick(*hosts)
        misbehave = f"misbehave {self._pick(*_PEERS)} {host},origin"
        choices = {"open": [misbehave], "closed": [misbehave, "intrude", "intrude"], "tls": [misbehave, "intrude", f"eavesdrop {host}"]}
        return [self._pick(*choices[self.configuration.security], f"meddle {host}")]

    def _membership(self):
        if self._spare and self._chance(0.7):
            original, host = self._pick(*self._hosts), self._spare.pop(0)
            self._hosts = [*self._hosts, host]
            return [f"add-host {host}" + self._pick("", "", f" {original} own-name", f" {original} same-name")]
        return [f"remove-host {self._pick(*self._hosts[3:])} {self._pick('unfollow', 'forget')}"]

    def _administration(self):
        if self._chance(0.3):
            return self._membership()
        host = self._pick(*self._hosts)
        return self._pick(["back-up"], ["back-up"], ["restore"], ["lose-tracker"], ["replace-key", "publish v0 operator wait", "settle"],
                          ["expire", "renew ci", "wait"], [f"write-notes {host}"], [f"write-notes {host}"], [f"start-container {host}"])
