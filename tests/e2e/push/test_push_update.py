"""What an update by `shoal push` reads, writes and leaves alone."""

import os
import re
import time

from client_support import MIB, random_file, tree
from push_site import Site, errors, require_same, snapshot
from push_support import LauncherCase, by_host, events
from shoal_testing.access import identities
from shoal_testing.processes import Background, run, wait_until
from shoal_testing.tools import program, tool, traced


def stamp(path):
    return path.stat().st_ino, path.stat().st_ctime_ns


def edit_keeping_time(path):
    """Keeps the size and the modification time."""
    before = path.stat()
    wait_until(lambda: time.time() > before.st_ctime + 0.05, "the file system's clock advances")
    with open(path, "r+b") as file:
        file.write(b"edited")
    os.utime(path, ns=(before.st_atime_ns, before.st_mtime_ns))


class Update(LauncherCase):
    def setUp(self):
        super().setUp()
        self.model = self.out("a") / "model"
        self.weights = self.model / "weights.bin"
        self.environment["XDG_CACHE_HOME"] = str(self.folder / "cache")

    def assert_same(self, host="a"):
        require_same(snapshot(self.out(host) / "model"), snapshot(self.source), "the host differs from the source")

    def change_in_two_places(self, text):
        for path in ("notes", "sub/.config"):
            (self.source / path).write_text(text)

    def opened(self, *options):
        """The names of the .bin files that the origin and the host read."""
        log = self.folder / "opened"
        trace = traced(log, "read,pread64,preadv2,mmap,copy_file_range")
        run([*trace, *self.command("a", "out", options)], self.origin, env=self.environment).check_returncode()
        return set(re.findall(r"/(source|out)/model/([\w/]+)\.bin>", log.read_text()))

    def test_only_what_has_changed_is_replaced(self):
        neighbour = self.model / random_file(self.source / "sub" / "neighbour", 100).relative_to(self.source)
        self.push("a")
        before = [stamp(self.weights), self.model.stat().st_ino, stamp(neighbour)]
        (self.source / "sub" / ".config").write_text("one change")
        self.push("a")
        self.assert_same()
        self.assertEqual([stamp(self.weights), self.model.stat().st_ino, stamp(neighbour)], before)
        self.change_in_two_places("two changes")
        (self.source / "weights.bin").chmod(0o600)
        os.utime(self.source / "weights.bin", (5, 5))
        self.push("a")
        self.assert_same()
        self.assert_delivered(self.out("a"))
        self.assertEqual(self.model.stat().st_ino, before[1])
        self.assertEqual((self.weights.stat().st_ino, self.weights.stat().st_nlink), (before[0][0], 1))

    def test_unchanged_files_are_read_only_with_checksum(self):
        shifted = random_file(self.source / "shifted.bin", 3 * MIB, seed=3)
        self.push("a")
        wait_until(lambda: not self.opened(), "the files are old enough to be cached")
        shifted.write_bytes(b"moved" + shifted.read_bytes())
        self.change_in_two_places("changed")
        self.assertEqual(self.opened(), {("source", "shifted"), ("out", "shifted")})
        shifted.write_bytes(b"again" + shifted.read_bytes())
        self.assertLess(by_host(self.push("a", "--json"), "host_done", "downloaded")["a"], MIB)
        self.assertNotIn(("out", "weights"), self.opened())
        self.assertLess({("source", "weights"), ("out", "weights")}, self.opened("--checksum"))
        edit_keeping_time(self.weights)
        self.push("a")
        self.assert_same()

    def test_thousands_of_small_files(self):
        """From this number on, files are checked on several threads and are not kept open."""
        self.mount(self.out("a"), "-t", "tmpfs", "shoal")
        for number in range(2500):
            path = self.source / f"part{number % 5}" / str(number)
            path.parent.mkdir(exist_ok=True)
            path.write_bytes(b"%7d" % number * (number % 100))
            path.chmod((0o644, 0o600, 0o755)[number % 3])
        with open(self.source / "part4" / "2499", "ab"):
            self.assertIn("part4/2499: is open for writing", self.push("a", code=5).stderr)
        self.assertFalse(self.model.exists())
        self.push("a")
        self.assert_same()
        self.assertEqual(by_host(self.push("a", "--json"), "host_done", "outcome"), {"a": "unchanged"})
        edit_keeping_time(self.source / "part1" / "1001")
        edit_keeping_time(self.model / "part3" / "2003")
        self.push("a")
        self.assert_same()
        (self.out("a") / "full").mkdir()
        run([tool("mount"), "-t", "tmpfs", "-o", "size=6m", "shoal", self.out("a") / "full"]).check_returncode()
        self.assertIn("No space left", self.push("a", to="out/full", code=5).stderr)
        self.assertFalse((self.out("a") / "full" / "model").exists())

    def test_a_renamed_directory_is_not_transferred(self):
        random_file(self.source / "sub" / "large.bin", 3 * MIB, seed=3)
        wait_until(lambda: not self.opened(), "the files are old enough to be cached")
        self.change_in_two_places("changed")
        (self.source / "sub").rename(self.source / "renamed")
        self.assertLess(by_host(self.push("a", "--json"), "host_done", "downloaded")["a"], MIB)
        self.assert_same()

    def test_other_names_of_a_file_keep_their_attributes(self):
        self.push("a")
        self.change_in_two_places("first")
        self.push("a", "--keep-old")
        self.assertEqual((self.out("a") / "model.old" / "weights.bin").read_bytes(), self.weights.read_bytes())
        self.assertEqual(self.weights.stat().st_nlink, 1)
        backup = self.folder / "backup"
        backup.hardlink_to(self.weights)
        before = snapshot(backup)
        (self.source / "weights.bin").chmod(0o400)
        self.change_in_two_places("second")
        self.push("a")
        self.assert_same()
        require_same(snapshot(backup), before, "the backup changed")

    def test_a_file_that_the_host_edits_during_the_update_is_replaced(self):
        self.push("a")
        with self.withheld_push("a") as push:
            edit_keeping_time(self.weights)
        self.assertEqual(push.wait(), 0, push.output())
        self.assertIn("changed during the update", events(push.output(), "warning")[0]["message"])
        self.assert_same()

    def test_hosts_with_different_versions_and_a_shared_directory(self):
        self.launcher(twin="cd ../a")
        self.push("a")
        self.change_in_two_places("changed")
        outcomes = by_host(self.push("a,twin,new", "--json", "--network-threads", "2"), "host_done", "outcome")
        self.assertCountEqual(outcomes.values(), ["created", "replaced", "unchanged"])
        for host in ("a", "new"):
            self.assert_same(host)

    def test_a_kill_at_any_rename_leaves_one_version(self):
        site = Site(self.source.parent, self.origin, "root", os.path.abspath(program("shoal")))
        log = site.home / "steps"
        preload = {"LD_PRELOAD": os.path.abspath(program("libcrash_point.so")), "CRASH_UNDER": site.directory, "CRASH_LOG": log}
        self.change_in_two_places("first")
        site.push().check_returncode()
        inodes = identities(site.target, ".", "sub", "weights.bin")
        for change, count in ((self.change_in_two_places, 11), ((self.source / "sub" / ".config").write_text, 4)):
            log.unlink(missing_ok=True)
            change("counted")
            site.push(**preload, CRASH_AT=0).check_returncode()
            renames = [at for at, step in enumerate(log.read_text().splitlines(), 1) if re.search(r" rename .*/(out/model|old|transit)\b", step)]
            self.assertEqual(len(renames), count)
            for at in (*renames, renames[-1] + 1):
                old = tree(site.target)
                change(f"killed at {at}")
                self.assertEqual(site.push(**preload, CRASH_AT=at).returncode, 4)
                self.assertIn(tree(site.target), (old, tree(self.source)))
                result = site.push()
                self.assertEqual(result.returncode, 0, errors(result))
                self.assert_delivered(site.directory)
                self.assertEqual(identities(site.target, *inodes), inodes)

    def test_a_file_that_disappears_is_not_downloaded_to_its_final_path(self):
        site = Site(self.source.parent, self.origin, "root", os.path.abspath(program("shoal")))
        site.push().check_returncode()
        self.change_in_two_places("changed")
        pause, log = site.home / "paused", site.home / "steps"
        command = site.command(LD_PRELOAD=os.path.abspath(program("libcrash_point.so")), CRASH_UNDER=site.directory, CRASH_LOG=log,
                               CRASH_AT=1, CRASH_PAUSE=pause)
        with Background(command, self.folder / "push.log", self.origin) as push:
            wait_until(pause.exists, "the host has compared its files")
            (site.target / "weights.bin").unlink()
            pause.unlink()
            self.assertEqual(push.wait(), 0, push.output())
            self.assertIn("changed during the update", push.output())
        self.assertIn("content/model/weights.bin", log.read_text())
        self.assertNotIn("out/model/weights.bin", log.read_text())
        self.assert_delivered(site.directory)

    def test_unchanged_files_need_no_space(self):
        self.mount(self.out("a"), "-t", "tmpfs", "-o", "size=4m", "shoal")
        self.push("a")
        self.change_in_two_places("changed")
        self.push("a", "--dry-run")
        self.push("a")
        self.assert_same()
        edit_keeping_time(self.source / "weights.bin")
        self.assertIn("No space left", self.push("a", code=5).stderr)

    def test_removing_files_needs_no_space(self):
        self.mount(self.out("a"), "-t", "tmpfs", "-o", "size=4m", "shoal")
        self.push("a")
        with self.assertRaises(OSError):
            (self.out("a") / "filler").write_bytes(bytes(4 * MIB))
        (self.source / "weights.bin").unlink()
        [done] = events(self.push("a", "--json", "--piece-size", "128KiB").stdout, "host_done")
        self.assertEqual((done["outcome"], done["deleted"]), ("replaced", 1))
        self.assert_same()

    def update_with_reflinks(self, *mkfs):
        image = self.folder / "image"
        image.touch()
        os.truncate(image, 300 * MIB)
        run([*mkfs, image]).check_returncode()
        self.mount(self.out("a"), "-o", "loop", image)
        random_file(self.source / "weights.bin", 24 * MIB)
        self.push("a", "--sync")
        space = os.statvfs(self.out("a"))
        with open(self.out("a") / "filler", "wb") as filler:
            os.posix_fallocate(filler.fileno(), 0, space.f_bavail * space.f_frsize - 16 * MIB)
        edit_keeping_time(self.source / "weights.bin")
        old = tree(self.model)
        self.push("a", "--dry-run")
        self.push("a", "--keep-old")
        self.assert_same()
        self.assertEqual(tree(self.out("a") / "model.old"), old)

    def test_xfs_needs_space_only_for_changed_pieces(self):
        self.update_with_reflinks(tool("mkfs.xfs"), "-m", "reflink=1")

    def test_btrfs_needs_space_only_for_changed_pieces(self):
        self.update_with_reflinks(tool("mkfs.btrfs"))
