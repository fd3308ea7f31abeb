"""Pushes generations of a random tree, with random options, onto a tree that the host edits too. rsync gives the expected result,
including inodes, owners and ACLs. The tree is in use during each update.

Each round has its own seed, which a failure names. SHOAL_PUSH_SEED is the first seed, and SHOAL_PUSH_ROUNDS the number of rounds."""

import concurrent.futures
import dataclasses
import os
import pathlib
import random
import shutil
import tempfile
import unittest

from host_in_use import HostInUse, accesses, give_to_others
from push_site import DIRECTORY, FILE, KEPT, NAME, ROOT, Site, errors, event, leaves, listing, parents, readers, require, require_same, snapshot, subtree
from random_trees import Editor, Selection, rsync
from shoal_testing.network import Network
from shoal_testing.processes import run
from shoal_testing.tools import as_nobody, tool

FIRST_SEED = int(os.environ.get("SHOAL_PUSH_SEED", "1"))
ROUNDS = int(os.environ.get("SHOAL_PUSH_ROUNDS", "12"))
GENERATIONS = 5
POLICIES = ([], [], [], [], ["--delete"], ["--keep-extra"], ["--keep-old"])
CHMODS = ("D750,F640", "a+rX,go-w", "go=", "Fa-x,Dg+w", "a-w", "u=rwX,g=rX,o=", "F400")


def contents(entries, paths):
    """The entries without the times of directories, which change when something is moved."""
    return {path: dataclasses.replace(entries[path], modified=0) if entries[path].kind == DIRECTORY else entries[path]
            for path in paths if path in entries}


def is_unmodified(pushed, found):
    if DIRECTORY in (pushed.kind, found.kind):
        return pushed.kind == found.kind
    return (pushed.inode, len(pushed.data), pushed.modified) == (found.inode, len(found.data), found.modified)


class Expectation:
    """What docs/push.md promises for one push. All sets hold paths below DIR/NAME."""

    def __init__(self, site, selection, policy, chmod):
        self.site, self.chmod = site, chmod
        self.untouched = set()
        self.source, self.old = snapshot(site.source), snapshot(site.target)
        self.sent = selection.takes(site.source)
        old = set(self.old)
        conflicts = {path for path in self.sent & old if self.source[path].kind != self.old[path].kind}
        self.displaced = {path for path in old if conflicts & {path, *path.parents}}
        left_out = old - selection.takes(site.target) - self.sent
        self.refused = bool(left_out & self.displaced)
        self.staying = (old - self.sent if "--keep-extra" in policy else left_out) - self.displaced
        self.removed = leaves(self.old) - self.staying - (self.sent - conflicts)
        if not self.refused:
            self.run_rsync()

    def run_rsync(self):
        """Sets `tree`, `access` and `untouched` to the result of rsync on a copy of the host's tree, with the differences that the guide states."""
        copy, held = self.site.folder / "oracle", self.site.folder / "held"
        if self.old:
            run([tool("cp"), "--archive", self.site.target, copy]).check_returncode()
            run([tool("cp"), "--archive", "--link", copy, held]).check_returncode()  # so that no inode number is used again
        for path in sorted(self.displaced, reverse=True):
            (os.rmdir if self.old[path].kind == DIRECTORY else os.unlink)(copy / path)
        before = snapshot(copy)
        rules = [f"hide /{path}" for path in set(self.source) - self.sent]
        rules += [f"protect /{path}" for path in self.staying]
        rsync(rules, "-pt", "--checksum", "--modify-window=-1", "--delete", *self.chmod, f"{self.site.source}/", copy)
        tree = self.tree = snapshot(copy)
        self.access = accesses(copy)
        # The executable bit is part of a file's content.
        self.untouched = {path for path in set(tree) & set(before) if tree[path].inode == before[path].inode
                          and (tree[path].kind != FILE or not (tree[path].mode ^ before[path].mode) & 0o100)}
        for directory in (copy, held):
            shutil.rmtree(directory, ignore_errors=True)
        if not self.chmod:
            for path in parents(self.staying):
                tree[path] = dataclasses.replace(tree[path], mode=tree[path].mode & (self.old[path].mode | 0o700))

    def comparable(self, tree):
        """The times of directories that only the host has are not specified."""
        return {path: dataclasses.replace(entry, modified=0) if entry.kind == DIRECTORY and path not in self.sent else entry
                for path, entry in tree.items()}


class Round:
    def __init__(self, seed, site):
        self.random, self.site = random.Random(seed), site
        self.pushed = {}  # the entries that pushes delivered and that are unmodified
        self.directories = set()  # all that were ever pushed
        self.history = []

    def run(self):
        source, host = Editor(self.random, self.site.source, self.site.target), Editor(self.random, self.site.target, self.site.source)
        source.edit(self.random.randint(4, 20), 0)
        for _ in range(GENERATIONS):
            if self.random.random() < 0.8:
                source.edit(self.random.randint(0, 5), self.random.randint(1, 5))
            if self.random.random() < 0.7:
                host.edit(self.random.randint(0, 8), self.random.randint(0, 4))
                self.site.give_to_user(self.site.target)
                give_to_others(self.random, self.site.target, self.site.user.pw_uid == 0)
            policy = self.random.choice(POLICIES)
            chmod = [f"--chmod={self.random.choice(CHMODS)}"] * (self.random.random() < 0.25)
            selection = self.selection_with_data(source)
            # With small pieces, these trees have groups of files that an update leaves in place.
            self.push(["--piece-size=16KiB", *selection.options(self.site.folder / "list"), *policy, *chmod],
                      Expectation(self.site, selection, policy, chmod))

    def selection_with_data(self, editor):
        while True:
            source = snapshot(self.site.source)
            with_data = {path for path, entry in source.items() if entry.kind == FILE and entry.data}
            if not with_data:
                editor.create(editor.unused_path(), FILE)
                continue
            selection = Selection.draw(self.random, source, snapshot(self.site.target))
            if with_data & selection.takes(self.site.source):
                return selection

    def push(self, options, expected):
        self.history.append(f"--- push {options} {self.site.folder.joinpath('list').read_text(encoding='utf-8').splitlines()}\n"
                            f"source:\n{listing(expected.source)}host:\n{listing(expected.old)}")
        self.pushed = {path: entry for path, entry in self.pushed.items() if path in expected.old and is_unmodified(entry, expected.old[path])}
        before = snapshot(self.site.directory)
        predicted = self.run_shoal([*options, "--dry-run"], expected)
        require_same(snapshot(self.site.directory), before, "the dry run changed the host")
        with HostInUse(self.site, expected) as host:
            done = self.run_shoal(options, expected)
            after = snapshot(self.site.directory)
            self.history[-1] += f"result:\n{listing(after)}"
            if not expected.refused:
                self.check_tree(subtree(after, NAME), expected)
                host.check(subtree(after, NAME))
        require_same(snapshot(self.site.source), expected.source, "the source changed")
        self.site.require_no_leftovers()
        if expected.refused:
            require_same(subtree(after, NAME), expected.old, "a refused push changed the host")
            require_same(contents(after, after), contents(before, before), "a refused push changed the host")
            return
        new = subtree(after, NAME)
        self.check_removed(before, after, options, expected, done)
        self.check_outcome(new, expected, done)
        for field in ("outcome", "moved", "deleted", "attributes_changed"):
            require(predicted.get(field) == done.get(field), f"the dry run predicted another value of {field}")
        self.pushed = {path: entry for path, entry in new.items() if path in expected.sent or path in self.pushed}
        self.directories |= {path for path in expected.sent if new[path].kind == DIRECTORY}

    def run_shoal(self, options, expected):
        result = self.site.push(*options)
        done = event(result.stdout, "host_done")
        self.history[-1] += f"{done} {errors(result)}\n"
        require(result.returncode == (5 if expected.refused else 0), f"exit code {result.returncode}: {errors(result)}")
        return done

    def check_tree(self, new, expected):
        require_same(expected.comparable(new), expected.comparable(expected.tree), "the result differs from that of rsync")
        for path in expected.staying | parents(expected.staying):
            require(new[path].inode == expected.old[path].inode, f"{path} has another inode")

    def check_removed(self, before, after, options, expected, done):
        kept = {path for path in after if KEPT.fullmatch(str(path))}
        for path in before:
            if KEPT.fullmatch(str(path)):
                require_same(subtree(after, path), subtree(before, path), f"{path} changed")
                kept.remove(path)
        require(len(kept) <= 1, f"one push created {kept}")
        place = kept.pop() if kept else None
        saved = subtree(after, place) if place else {}
        moved = leaves(saved) - (parents(expected.staying) if "--keep-old" in options else set())
        require_same(contents(saved, moved), contents(expected.old, moved), f"{place} differs from the host's files")
        for path in moved:
            require(not readers(saved, path) & ~readers(expected.old, path), f"more users can read {place / path}")
        own = set() if "--delete" in options else expected.removed - set(self.pushed)
        # The record knows a directory by its path alone, so an empty one that the host created again may count as pushed.
        lost = {path for path in own - moved if expected.old[path].kind != DIRECTORY or path not in self.directories}
        require(not lost, f"the host's own files are lost: {lost}")
        if "--keep-old" in options:
            new = subtree(after, NAME)
            replaced = expected.removed | {path for path in leaves(expected.old) & set(new) if new[path].data != expected.old[path].data}
            require(replaced <= moved, f"the old version lacks {replaced - moved}")
            require(not place or place.name.startswith(f"{NAME}.old"), f"the old version is in {place}")
            require((done["moved"], done["deleted"]) == (0, 0), "wrong counts")
            return
        require(moved <= own, f"{place} should not hold {moved - own}")
        require(bool(place) == bool(moved), f"{place} is empty")
        require(done.get("moved_to") == (place and str(self.site.directory / place)), f"the files are in {place}")
        require(done["moved"] == len(moved), f"wrong count of the moved paths {moved}")
        require(done["deleted"] == len(expected.removed - moved), f"wrong count of the deleted paths {expected.removed - moved}")

    @staticmethod
    def check_outcome(new, expected, done):
        """Executable bits are part of the content, as in docs/trees.md."""
        old_data, new_data = ({path: (entry.kind, entry.data, entry.mode & 0o100) for path, entry in tree.items()}
                              for tree in (expected.old, new))
        outcome = "created" if ROOT not in expected.old else "unchanged" if old_data == new_data else "replaced"
        require(done["outcome"] == outcome, f"the outcome should be {outcome}")
        if outcome == "unchanged":
            changed = {path for path in expected.sent if new[path] != expected.old[path]}
            require(done["attributes_changed"] == len(changed), f"wrong count of the paths with new attributes {changed}")


class RandomTrees(unittest.TestCase):
    def run_rounds(self, user):
        agent = as_nobody(self, "shoal")["executable"]

        def run_round(seed):
            with tempfile.TemporaryDirectory(prefix="shoal-push-") as folder, Network(1) as network:
                one = Round(f"{user} {seed}", Site(pathlib.Path(folder), network.hosts[0], user, agent))
                try:
                    one.run()
                except Exception as failure:
                    failure.add_note("".join(one.history))
                    raise

        with concurrent.futures.ThreadPoolExecutor(4) as pool:
            rounds = {seed: pool.submit(run_round, seed) for seed in range(FIRST_SEED, FIRST_SEED + ROUNDS)}
        for seed, one in rounds.items():
            with self.subTest(SHOAL_PUSH_SEED=seed):
                one.result()

    def test_as_root(self):
        self.run_rounds("root")

    def test_as_an_ordinary_user(self):
        self.run_rounds("nobody")
