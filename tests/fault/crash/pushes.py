"""The situations in which a push is disturbed, and what must be true of the host after the fault and after the next push."""

import pathlib
import random
import shutil

from push_site import DIRECTORY, FILE, KEPT, LINK, NAME, Entry, errors, event, parents, readers, require, require_same, restore, snapshot, subtree

PRIVATE = b"<private>"


def file(label, mode=0o644, size=100, private=False):
    """Every block of a private file has a mark, by which partial copies are found too."""
    numbers = random.Random(label)
    data = b"".join(PRIVATE * private + numbers.randbytes(50) for _ in range(size // 50))
    return Entry(FILE, data, mode, numbers.randrange(10**9) * 10**9)


def directory(mode=0o755):
    return Entry(DIRECTORY, b"", mode, 10**18)


def tree(entries):
    return {pathlib.PurePath(path): entry for path, entry in entries.items()}


def version(label):
    return tree({".": directory(), "weights": file(f"{label} weights", size=40_000), "key": file(f"{label} key", 0o600, private=True),
                 "sub": directory(0o700), "sub/token": file("token", private=True),
                 "fixed": directory(0o555), f"fixed/{label}": file(label, 0o444), "link": Entry(LINK, f"fixed/{label}".encode(), 0o777, 0)})


def comparable(entries, finished):
    """The host's own files change the times of directories. Until the push has finished, their owner may write in all of them."""
    return {path: (entry.kind, oct(entry.mode if finished else entry.mode | 0o200)) if entry.kind == DIRECTORY else entry
            for path, entry in entries.items()}


class FirstPush:
    options = ()
    atomic = True
    old = {}  # what an earlier push delivered
    new = version("new") | tree({"conflict": file("conflict")})
    foreign = {}  # the host's own entries that the push moves
    excluded = {}  # those that stay

    def __init__(self, site, stored):
        """`stored` is DIR, or the directory behind a FUSE mount, whose page cache could hide lost bytes."""
        self.site, self.stored = site, stored
        self.exchanges = stored == site.directory  # the FUSE file systems lack RENAME_EXCHANGE
        self.late = {}
        if self.old:
            restore(self.old, site.source)
            result = site.push()
            require(result.returncode == 0, errors(result))
            shutil.rmtree(site.source)
        restore(self.new, site.source)
        restore(self.foreign | self.excluded, site.target)
        site.give_to_user(site.target)
        self.before = snapshot(stored / NAME)

    def create_late_files(self):
        """They may end up in either version, depending on the moment."""
        self.late = tree({"late": file("late"), "fixed/late": file("late too")})
        restore(self.late, self.site.target)

    def check(self, output):
        """What is true at every moment. `output` is that of the origin."""
        everything = snapshot(self.stored)
        for path, entry in everything.items():
            require(PRIVATE not in entry.data or not readers(everything, path), f"other users can read {path}")
        for path, entry in self.preserved().items():
            require(entry.kind != FILE or entry in everything.values(), f"{path} is lost")
        found = {path: entry for path, entry in subtree(everything, NAME).items() if path not in self.late}
        for path in {*self.excluded, *parents(self.excluded)}:
            require(path in found and found[path].inode == self.before[path].inode, f"{path} was moved")
        finished = event(output, "host_done")
        found, old, new = (comparable(one, finished) for one in (found, self.before, self.new | self.excluded))
        if finished:
            require_same(found, new, "success was reported for another tree")
        elif not self.atomic:
            for path in {*found, *old, *new}:
                require(found.get(path) in (old.get(path), new.get(path)) or path not in found and not self.exchanges,
                        f"{path} belongs to neither version: {found.get(path)}")
        elif found != old and (found or self.exchanges):
            require_same(found, new, "the tree is neither the old nor the new version")

    def preserved(self):
        return self.foreign | self.late

    def push_again(self):
        result = self.site.push(*self.options)
        require(result.returncode == 0 and event(result.stdout, "host_done"), f"the next push failed: {errors(result)}")
        self.check(result.stdout)
        self.site.require_no_leftovers()
        for path, entry in snapshot(self.stored / NAME).items():
            if (old := self.before.get(path)) and (old.kind, old.data) == (entry.kind, entry.data):
                require(old.inode == entry.inode, f"{path} has another inode")
        kept = [item for place in self.stored.iterdir() if KEPT.fullmatch(place.name) for item in snapshot(place).items()]
        for path, entry in self.preserved().items():
            require(entry.kind != FILE or (path, entry) in kept, f"{path} is not kept under its relative path")
        for path, entry in kept:
            require(entry.kind != FILE or entry == self.preserved().get(path), f"{path} is kept needlessly")


class Update(FirstPush):
    old = version("old")
    foreign = tree({"notes": file("notes"), "sub/own": file("own", private=True),
                    "conflict": directory(0o700), "conflict/result": file("result", private=True)})


class UpdateOfASubdirectory(FirstPush):
    """Only the private directory above it protects the files of the directory that changes."""

    old = tree({".": directory(), "same": file("same"), "sub": directory(0o700), "sub/deep": directory(), "sub/deep/same": file("same", private=True),
                "sub/deep/changed": file("old", private=True), "sub/deep/dropped": file("dropped", private=True)})
    new = {path: entry for path, entry in old.items() if path.name != "dropped"} | tree({
        "sub/deep/changed": file("new", private=True), "sub/deep/added": directory(), "sub/deep/added/file": file("added", private=True)})


class UpdateAroundExcluded(Update):
    options = ("--exclude", "*.log")
    atomic = False
    excluded = tree({"sub/job.log": file("log", private=True)})


class UpdateInPrivateDirectory(UpdateAroundExcluded):
    """Only the mode that the host gave to DIR/NAME protects its files."""

    old = {}
    foreign = tree({"fixed": directory(), "fixed/own": file("own", private=True)})
    excluded = tree({".": directory(0o700), "job.log": file("log", private=True)})


class UpdateOfModes(FirstPush):
    """The file is private in both versions, first through its directory and then through its own mode."""

    atomic = False
    old = tree({".": directory(0o700), "key": file("key", 0o644, private=True)})
    new = tree({".": directory(0o755), "key": file("key", 0o600, private=True)})


class UpdateKeepingOld(Update):
    options = ("--keep-old",)

    def preserved(self):
        return self.old | super().preserved()
