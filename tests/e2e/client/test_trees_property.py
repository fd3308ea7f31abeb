"""Random trees and edits arrive exactly as they were sent, by every route, and no source is ever touched.

SHOAL_TREE_SEED and SHOAL_TREE_VERSIONS choose another and a longer sequence.
"""

import os
import random
import shutil

from channel_support import Machine
from tree_support import TreeCase, describe, fingerprint

SEED = int(os.environ.get("SHOAL_TREE_SEED", "1"))
VERSIONS = int(os.environ.get("SHOAL_TREE_VERSIONS", "6"))
NAMES = ("a", "b", "A", "model.bin", ".hidden", ".git", "with blank", "ends.", "é", "e\u0301", "-x", "..data", ".shoal-notes", "%41")
SIZES = (0, 0, 1, 300, 16384, 32768, 70_000, 200_000)


class TreeEditor:
    """Changes a tree at random. It never touches `anchor`, because a torrent needs at least one byte."""

    def __init__(self, root, chance):
        self.root = root
        self.chance = chance

    def paths(self, *kinds):
        return [self.root / name for name, what in sorted(describe(self.root).items()) if what[0] in kinds and name != "anchor"]

    def free_path(self):
        """A path where nothing is. What was there is deleted, so files, links and directories replace each other."""
        path = self.chance.choice([self.root, *self.paths("directory")]) / self.chance.choice(NAMES)
        self.delete(path)
        return path

    @staticmethod
    def delete(path):
        if path.is_dir() and not path.is_symlink():
            shutil.rmtree(path)
        else:
            path.unlink(missing_ok=True)

    def add_file(self):
        path = self.free_path()
        path.write_bytes(self.chance.randbytes(self.chance.choice(SIZES)))
        path.chmod(self.chance.choice((0o644, 0o644, 0o755)))

    def add_directory(self):
        self.free_path().mkdir()

    def add_link(self):
        path = self.free_path()
        target = self.chance.choice([self.root, self.root / "missing", path, *self.paths("file", "directory", "link")])
        path.symlink_to(self.chance.choice(("{}", "{}", "./{}", "{}/")).format(os.path.relpath(target, path.parent)))

    def remove(self):
        for path in self.some("file", "directory", "link"):
            self.delete(path)

    def toggle_mode(self):
        for path in self.some("file"):
            path.chmod(path.stat().st_mode ^ 0o111)

    def append(self):
        for path in self.some("file"):
            path.write_bytes(path.read_bytes() + self.chance.randbytes(100))

    def rename(self):
        for path in self.some("file"):
            path.rename(path.with_name(f"renamed{self.chance.randrange(1 << 30)}"))

    def some(self, *kinds):
        found = self.paths(*kinds)
        return [self.chance.choice(found)] if found else []

    def grow(self):
        (self.root / "anchor").write_bytes(self.chance.randbytes(50_000))
        for edit in self.chance.choices((self.add_file, self.add_directory, self.add_link), (3, 2, 2), k=40):
            edit()

    def edit(self):
        """Often makes a single change, because one that changes no bytes is the easiest to miss."""
        edits = (self.add_file, self.add_directory, self.add_link, self.remove, self.toggle_mode, self.append, self.rename)
        for edit in self.chance.choices(edits, k=self.chance.choice((1, 1, 6))):
            edit()


class RandomTrees(TreeCase):
    def versions(self, offset):
        """Yields (number, source directory, its description). Afterwards it checks that all sources are untouched."""
        chance = random.Random(SEED * 100 + offset)
        sources, seen = {}, []
        for number in range(1, VERSIONS + 1):
            source = self.folder / f"version{number}" / "tree"
            editor = TreeEditor(source, chance)
            if sources:
                shutil.copytree(list(sources)[-1], source, symlinks=True)
                while describe(source) in seen:
                    editor.edit()
            else:
                source.mkdir(parents=True)
                editor.grow()
            sources[source] = fingerprint(source)
            seen.append(describe(source))
            yield number, source, seen[-1]
        self.assertEqual({source: fingerprint(source) for source in sources}, sources)

    def test_share_and_get(self):
        place = self.folder / "got" / "tree"
        for number, source, expected in self.versions(0):
            torrent = self.share(source)
            if number > 1:
                self.torrentgen("verify", "--exact", torrent, place, code=6)
            self.get(torrent, "--force", *(("--reuse", place) if number % 2 == 0 else ()))
            self.assertEqual(describe(place), expected, f"version {number}")
            self.torrentgen("verify", "--exact", torrent, place)
            self.assertIn("already complete", self.get(torrent, "--force"))
            self.sharer.stop()
        self.assertEqual(os.listdir(self.folder / "got"), ["tree"])

    def test_the_daemon(self):
        machine = Machine(self, "host")
        for _, source, expected in self.versions(1):
            self.shoal("add", self.share(source), "--force", "--rpc", machine.rpc)
            self.wait_for_tree(machine.folder / "downloads" / "tree", expected)
            self.sharer.stop()

    def test_a_channel(self):
        self.start_publisher()
        self.shoal("follow", "camera/latest", "--to", self.folder / "local")
        followers = [self.follower("by-link"), self.follower("by-exchange", "--place", "exchange")]
        for number, source, expected in self.versions(2):
            self.assertIn(f"published: camera/latest release {number}", self.publish_tree(source))
            for follower in followers:
                follower.wait("healthy", number)
                self.assertEqual(describe(follower.to / "current"), expected, f"release {number} on {follower.folder.name}")
            self.wait_for_tree(self.folder / "local" / "current", expected)
