"""A script has one step on each line: the name of an action, and its arguments. Its first line describes the fleet.

    fleet hosts=3 zones=2 security=tls
    publish v1 ci
    pause 0.5
    cut-power node2
    settle

Jobs run in the background, and faults last until `heal` or `settle`. A step that has nothing to act on is skipped, so any line but the
first can be deleted. The actions are the methods that are marked with @action.
"""

import dataclasses

SPARE_HOSTS = 2


class Skipped(Exception):
    """The step has nothing to act on."""


def skip_unless(condition):
    if not condition:
        raise Skipped


def action(method):
    method.is_action = True
    return method


def actions_of(*owners):
    return {name.replace("_", "-"): getattr(owner, name) for owner in owners for name, member in vars(type(owner)).items()
            if hasattr(member, "is_action")}


@dataclasses.dataclass(frozen=True)
class Configuration:
    hosts: int = 2  # at the start
    zones: int = 1
    cards: int = 1  # the second is faster, and joins all zones
    security: str = "tls"  # or "open", or "closed" for a fleet without TLS
    threads: int = 1  # of all machines but node1, so that stripes and ordinary connections transfer side by side
    kib: int = 256  # the size of each content
    files: int = 0  # its further small files, in subdirectories
    mbit: int = 100  # the rate of each first card
    limit_mbit: int = 0  # --limit-up
    small_disks: int = 0  # the number of hosts that have space for only a few copies
    place: str = "link"
    staging: int = 0  # the number of hosts that also follow a second channel
    seed_limits: int = 0  # the number of hosts whose daemons have --seed-for
    runner_daemon: int = 0  # 1: the CI runner has a daemon without a fleet file, as the package starts one

    def __str__(self):
        return " ".join(["fleet", *(f"{name}={value}" for name, value in vars(self).items())])

    @property
    def host_names(self):
        return [f"node{number}" for number in range(1, self.hosts + SPARE_HOSTS + 1)]

    @property
    def disk_size(self):
        return (32 << 20) + 24 * ((self.kib + 8 * self.files) << 10)


@dataclasses.dataclass(frozen=True)
class Script:
    configuration: Configuration
    steps: list

    @classmethod
    def parse(cls, text):
        lines = [step for line in text.splitlines() if (step := line.partition("#")[0].strip())]
        if not lines or lines[0].split()[0] != "fleet":
            raise ValueError("a script must begin with the word 'fleet'")
        settings = {}
        for word in lines[0].split()[1:]:
            name, _, value = word.partition("=")
            if name not in vars(Configuration()):
                raise ValueError(f"a fleet has no setting '{name}'")
            settings[name] = type(getattr(Configuration, name))(value)
        return cls(Configuration(**settings), lines[1:])

    def __str__(self):
        return "".join(f"{line}\n" for line in (self.configuration, *self.steps))


def shorten(script, still_fails):
    """Deletes ever smaller groups of steps, and keeps each deletion after which the script still fails."""
    steps, size = script.steps, len(script.steps)
    while size > 1:
        size = (size + 1) // 2
        for start in reversed(range(0, len(steps), size)):
            fewer = steps[:start] + steps[start + size:]
            if still_fails(Script(script.configuration, fewer)):
                steps = fewer
    return Script(script.configuration, steps)
