"""Commands that write a few files and end, killed: those of keys and channels, and `torrentgen edit` and `create --each`."""

import dataclasses
import json
import os
import re
import shutil
import time
import typing

from shoal_testing.processes import run
from shoal_testing.tools import program

from .followers import Channel
from .scenario import Scenario, require

ALREADY_THERE = 5  # the exit code of who replaces no file
ANNOUNCE = "http://tracker.example:6969/announce"
CREATE = f"shoal channel create camera --root root.key --publisher camera.pub --tracker {ANNOUNCE}"
EACH = "torrentgen create --each ../clips -o . --piece-size 64KiB"


@dataclasses.dataclass(frozen=True)
class Job:
    """A command that is run in the folder `target`. Its functions are given the Command."""

    line: str
    setup: typing.Callable
    # In the order in which they must reach the disk where `ordered`. With each, whether it is whole and new;
    # None: it is what a run that nothing disturbs makes of it.
    files: dict
    ordered: bool = False
    replaces: bool = True  # else a second run refuses where the first one had written everything
    always: typing.Callable = lambda command: None  # requires what holds at any moment
    at_last: typing.Callable = lambda command: None  # requires what holds when the work is done


class Command(Scenario):
    """Each file is the old one or the new one, whole. What ended well is on the disk. What was killed is ended by the same command."""

    CUT_AFTER_END = True

    def __init__(self, job, shared):
        super().__init__(shared)
        self.job = job

    def prepare(self):
        self.target = self.folder / "target"
        self.target.mkdir()
        self.job.setup(self)
        self.before = self.read(self.target)
        self.times = {name: (self.target / name).stat().st_mtime_ns for name, old in self.before.items() if old is not None}
        if None in self.job.files.values():
            twin = shutil.copytree(self.target, self.folder / "twin")
            self.do(self.job.line, twin)
            self.undisturbed = self.read(twin)

    def read(self, folder):
        return {name: (folder / name).read_bytes() if (folder / name).exists() else None for name in self.job.files}

    @staticmethod
    def args(line):
        name, *words = line.split()
        return [program(name), *words]

    def do(self, line, folder=None, code=0):
        done = run(self.args(line), cwd=folder or self.target)
        require(done.returncode == code, f"{line}: exit code {done.returncode}: {done.stderr}")
        return done.stdout

    def work(self, environment):
        self.killed = self.once(self.args(self.job.line), environment, self.target)
        return self.killed

    def new_files(self):
        """For each file, whether it is the new one. What is neither that nor the old one is a defect."""
        found = []
        for name, now in self.read(self.target).items():
            is_new = self.job.files[name]
            found.append(now != self.before[name])
            if found[-1]:
                require(now is not None, f"{name} is gone")
                require(is_new(self, now) if is_new else now == self.undisturbed[name], f"{name} is neither old nor new: {now[:200]}")
        return found

    def check_at_once(self):
        self.found = self.new_files()
        # Where a cut undoes a rename, the replay writes the old file anew. On a disk that one still has its time.
        for name, is_new in zip(self.job.files, self.found):
            if self.power_cut and not is_new and name in self.times:
                os.utime(self.target / name, ns=(self.times[name],) * 2)
        require(self.killed or all(self.found), f"it ended well, and not all is there: {self.found}")
        require(not self.job.ordered or self.found == sorted(self.found, reverse=True), f"written in the wrong order: {self.found}")
        self.job.always(self)

    def go_on(self):
        if not self.killed:
            return
        if self.job.replaces or not all(self.found):
            self.do(self.job.line)
            return
        written = self.read(self.target)
        self.do(self.job.line, code=ALREADY_THERE)
        require(self.read(self.target) == written, "the second run has replaced a file")

    def check(self):
        require(all(self.new_files()), "a file is still the old one")
        self.job.always(self)
        self.job.at_last(self)

    @property
    def channel(self):
        """Of these scenarios alone, because they change its head. Its root is the second; `first.channel` is the one before."""
        if not hasattr(self.shared, "commanded"):
            made = self.shared.commanded = Channel(self.shared, "commanded")
            shutil.copy(made.folder / "camera.channel", made.folder / "first.channel")
            made.shoal("channel", "create", "camera", "--after", "camera.channel", "--root", "root.key", "--publisher", "camera.pub",
                       "--tracker", made.announce)
            made.shoal("channel", "register", "camera", "--admin-token-file", "token")
            made.shoal("key", "new", "second")
        return self.shared.commanded

    def take(self, *patterns):
        for pattern in patterns:
            for file in self.channel.folder.glob(pattern):
                shutil.copy(file, self.target)


def with_keys(command):
    command.take("*.key", "*.pub")


def with_root(command):
    with_keys(command)
    command.do(CREATE)


def with_draft(command):
    with_keys(command)
    command.do(f"{CREATE} --root second.pub --threshold 2")


def at_release(number):
    def setup(command):
        command.channel.point(number)
        command.take("camera.key", "camera.channel", "camera.channel.said")
    return setup


def with_a_head_seen(command):
    at_release(1)(command)
    command.do("shoal channel latest camera -o today.torrent")
    command.channel.point(2)


def with_a_bundle_and_an_old_root(command):
    at_release(1)(command)
    command.do("shoal channel export camera")
    command.channel.point(2)
    shutil.copy(command.channel.folder / "first.channel", command.target / "camera.channel")


def with_a_host(command):
    """It is ahead of every head, so no wave waits for it."""
    at_release(1)(command)
    report = {"host": "one", "name": "one", "state": "healthy", "why": "", "current": 2, "newest": 2, "sequence": 1 << 40, "labels": ["canary"]}
    command.channel.ask("host", json.dumps(report).encode())
    command.first_sequence = json.loads(command.channel.ask("status"))["sequence"]


def with_a_manifest(command):
    shutil.copy(command.shared.torrent, command.target / "set.torrent")


def with_manifests_of_older_clips(command):
    """Since then a file and a folder have changed, one file has not, and one is new."""
    clips = shutil.copytree(command.shared.old_content, command.folder / "clips")
    (clips / "a.bin").write_bytes(b"older")  # the shared versions have this file in common

    def age(seconds):  # what was written a moment ago is not remembered
        for path in clips.rglob("*"):
            if path.stat().st_mtime > time.time() - seconds:
                os.utime(path, (time.time() - seconds,) * 2)
    age(7200)
    command.do(EACH)
    for source, name in (("a.bin", "a.bin"), ("sub/c.bin", "sub/c.bin"), ("b.bin", "d.bin")):
        shutil.copy(command.shared.content / source, clips / name)
    age(3600)


def is_secret_key(command, _):
    """A root can be signed with it."""
    command.do(f"shoal channel create probe --root new.key --publisher {command.channel.folder}/camera.pub --tracker {ANNOUNCE} -o ../probe")
    (command.folder / "probe").unlink()
    return True


def is_its_public_key(command, _):
    made = json.loads(command.do(f"shoal channel create probe --root new.key --publisher new.pub --tracker {ANNOUNCE} -o ../probe --json"))
    (command.folder / "probe").unlink()
    return made["root_keys"] == made["publishers"]


def secret_is_kept(command):
    """From others, also in a file that a kill has left; and from being replaced."""
    if not command.power_cut:  # the replay knows no modes
        for file in command.target.glob("*new.key*"):
            require(file.stat().st_mode & 0o077 == 0, f"others can read {file.name}")
    now = command.read(command.target)["new.key"]
    require(command.secret in (None, now), "a secret key was replaced")
    command.secret = now


def without_a_key(command):
    command.secret = None


def is_signed_root(*versions):
    def holds(command, _):
        shown = json.loads(command.do("shoal channel show camera.channel --json"))
        return shown["complete"] and shown["version"] in versions
    return holds


def holds_the_old_root(command, now):
    old = command.before["camera.channel"]
    return now.startswith(b"l%d:%s" % (len(old), old)) and now.endswith(b"ee")


def is_a_said_head(_, now):
    start = re.match(rb"d4:head(\d+):", now)
    return start and now[start.end() + int(start.group(1)):] == b"e"


def said_is_the_trackers_head(command):
    require(command.channel.ask("part=head") in (command.target / "camera.channel.said").read_bytes(), "another head is remembered")


def went_back_once(command):
    """A second step back would have failed: there is nothing before the first release."""
    require(json.loads(command.channel.ask("status"))["release"]["number"] == 1, "not back at the release before")
    said_is_the_trackers_head(command)


def is_rolled_out(command):
    status = json.loads(command.channel.ask("status"))
    require(status["release"]["number"] == 2 and status["wave"] is None, f"it is not everybody's: {status}")
    heads = re.findall(r"release 2, sequence (\d+)(?:, for (\d+) %)?", command.channel.ask("log").decode())
    shares = [int(share or 100) for sequence, share in heads if int(sequence) > command.first_sequence]
    require(shares == sorted(shares) and set(shares) == {0, 50, 100}, f"a wave was left out, or hosts were sent back: {shares}")
    said_is_the_trackers_head(command)


def manifests_are_known_as_ours(command):
    """Else the next run refuses to replace them, where the content has changed again by then. Tried on a copy."""
    later = command.folder / "later"
    shutil.rmtree(later, ignore_errors=True)
    for name in ("clips", "target"):
        shutil.copytree(command.folder / name, later / name)
    for name in ("a.bin", "b.bin", "d.bin", "sub/c.bin"):
        (later / "clips" / name).write_text(f"a later {name}")
    command.do(EACH, later / "target")
    command.do("torrentgen verify . ../clips", later / "target")


def manifests_fit(command):
    command.do("torrentgen verify . ../clips")
    left = [path.name for path in command.target.glob(".torrentgen/new-*")]
    require(not command.killed or not left, f"manifests without a name are left: {left}")


JOBS = {
    "key_new": Job("shoal key new new", without_a_key, {"new.key": is_secret_key, "new.pub": is_its_public_key},
                   ordered=True, replaces=False, always=secret_is_kept),
    "channel_create": Job(CREATE, with_keys, {"camera.channel": is_signed_root(1)}, replaces=False),
    # Each run makes a next root, so a second one may make the third.
    "channel_next_root": Job(f"{CREATE} --after camera.channel", with_root,
                             {"camera.channel.earlier": holds_the_old_root, "camera.channel": is_signed_root(2, 3)}, ordered=True),
    "channel_sign": Job("shoal channel sign camera.channel --root second.key", with_draft, {"camera.channel": is_signed_root(1)}),
    "channel_latest": Job("shoal channel latest camera -o today.torrent", with_a_head_seen,
                          dict.fromkeys(["camera.channel.seen", "today.torrent"]), ordered=True),
    "channel_export": Job("shoal channel export camera", with_a_bundle_and_an_old_root,
                          dict.fromkeys(["camera.channel.earlier", "camera.channel", "camera.bundle"]), ordered=True),
    "rollback": Job("shoal rollback camera --key camera.key", at_release(2), {"camera.channel.said": is_a_said_head}, at_last=went_back_once),
    "rollout": Job("shoal rollout camera 2 --key camera.key --waves label=canary,50%,100%", with_a_host,
                   {"camera.channel.said": is_a_said_head}, at_last=is_rolled_out),
    "edit": Job(f"torrentgen edit set.torrent --announce {ANNOUNCE}", with_a_manifest, {"set.torrent": None}),
    "create_each": Job(EACH, with_manifests_of_older_clips, dict.fromkeys(["a.bin.torrent", "d.bin.torrent", "sub.torrent"]),
                       always=manifests_are_known_as_ours, at_last=manifests_fit),
}
