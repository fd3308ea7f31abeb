"""The steps of the rollout model test, and the seeded generator that chooses them. A seed alone determines its steps."""

import dataclasses
import random

HOSTS = ("host1", "host2", "host3", "host4")
FIRST_HOSTS = HOSTS[:2]
HOOKS = ("check", "switch", "health")
# publish without a daemon, which waits; through a daemon with --wait; through a daemon without waiting; with --stop-at 1.
MODES = ("alone", "wait", "nowait", "tolerant")
DIRECTORIES = ("operator", "ci")
WAVES = ("label=host1,100%", "10%,100%", "50%,100%")


@dataclasses.dataclass(frozen=True)
class Content:
    """Written as `v3`, or as `v3/host2/check` if that hook of that host rejects it. `all` stands for every host."""

    name: str
    rejecter: str = ""
    hook: str = ""

    @classmethod
    def parse(cls, text):
        return cls(*text.split("/"))

    def __str__(self):
        return f"{self.name}/{self.rejecter}/{self.hook}" if self.rejecter else self.name

    def is_rejected_by(self, host):
        return self.rejecter in (host, "all")


class Generator:
    """A step is a line of words: its name, and the arguments of the test's method NAME_step."""

    def __init__(self, seed):
        self.random = random.Random(seed)
        self.contents = [Content("v1")]
        self.hosts = list(FIRST_HOSTS)
        self.stopped = None
        self.staged = False
        self.expired = False
        self.has_head = True
        self.has_backup = False
        self.keys = 1

    def steps(self, count):
        """They begin with a good release, and end with one that all hosts must take."""
        steps = ["publish v1 alone operator"]
        while len(steps) < count:
            choices = self.choices()
            (choice,) = self.random.choices(list(choices), list(choices.values()))
            steps += choice()
        if self.stopped:
            steps += self.start_host()
        return [*steps, f"publish last alone {self.directory()}"]

    def choices(self):
        """The weights of what is possible now."""
        return {
            self.publish: 8,
            self.publish_twice: 1,
            self.stage: 2,
            self.rollout: 12 if self.staged else 0,
            self.rollback: 4,
            self.add_host: 2 if len(self.hosts) < len(HOSTS) else 0,
            self.stop_host: 0 if self.stopped else 1,
            self.start_host: 8 if self.stopped else 0,
            self.back_up: 1 if self.has_backup else 3,
            self.restore: 2 if self.has_backup else 0,
            self.lose_tracker: 1,
            self.replace_key: 1,
            self.expire: 1 if self.has_head and not self.expired else 0,
            self.renew: 8 if self.expired else 0,
        }

    def directory(self):
        return self.random.choice(DIRECTORIES)

    def content(self):
        kind = self.random.choices(("good", "all", "one", "earlier"), (4, 2, 2, 1))[0]
        if kind == "earlier":
            return self.random.choice(self.contents[-3:])
        name = f"v{len(self.contents) + 1}"
        if kind == "good":
            content = Content(name)
        else:
            # The host may be the next one to be added.
            rejecter = "all" if kind == "all" else self.random.choice(HOSTS[:len(self.hosts) + 1])
            content = Content(name, rejecter, self.random.choice(HOOKS))
        self.contents.append(content)
        return content

    def note_head(self, staged=False):
        self.has_head = True
        self.expired = False
        self.staged = staged

    def publish(self):
        self.note_head()
        return [f"publish {self.content()} {self.random.choice(MODES)} {self.directory()}"]

    def publish_twice(self):
        return [f"publish_in_haste {self.content()} {self.directory()}", *self.publish()]

    def stage(self):
        self.note_head(staged=True)
        return [f"stage {self.content()} {self.directory()}"]

    def rollout(self):
        self.note_head()
        return [f"rollout {self.random.choice(WAVES)} {self.directory()}"]

    def rollback(self):
        self.staged = False
        return [f"rollback {self.random.choice(('wait', 'nowait'))} {self.directory()}"]

    def add_host(self):
        self.hosts.append(HOSTS[len(self.hosts)])
        return [f"add_host {self.hosts[-1]}"]

    def stop_host(self):
        self.stopped = self.random.choice(self.hosts)
        return [f"stop_host {self.stopped}"]

    def start_host(self):
        host, self.stopped = self.stopped, None
        return [f"start_host {host}"]

    def back_up(self):
        self.has_backup = True
        return ["back_up"]

    def restore(self):
        return ["restore"]

    def lose_tracker(self):
        return ["lose_tracker"]

    def replace_key(self):
        self.keys += 1
        self.has_head = self.staged = self.expired = False
        return [f"replace_key key{self.keys}"]

    def expire(self):
        self.expired = True
        return ["expire"]

    def renew(self):
        self.expired = False
        return [f"renew {self.directory()}"]


def kinds_of(step):
    """What a step covers: its name, and for `publish` the mode, the directory and who rejects the content with which hook."""
    name, *words = step.split()
    if name != "publish":
        return {name}
    content = Content.parse(words[0])
    kinds = {name, *words[1:]}
    if content.rejecter:
        kinds |= {"rejected by all" if content.rejecter == "all" else "rejected by one", content.hook}
    return kinds


ALL_KINDS = {"publish", "publish_in_haste", "stage", "rollout", "rollback", "add_host", "stop_host", "start_host", "back_up", "restore",
             "lose_tracker", "replace_key", "expire", "renew", "rejected by all", "rejected by one", *HOOKS, *MODES, *DIRECTORIES}
