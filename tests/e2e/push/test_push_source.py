"""The permissions, times and patterns of `shoal push`, and sources that change."""

import hashlib
import os
import shutil
import stat

from client_support import MIB, random_file
from push_support import LauncherCase, events
from shoal_testing.processes import Background, run, wait_until
from shoal_testing.tools import tool


def attributes(root):
    return {str(path.relative_to(root)): (stat.filemode(path.lstat().st_mode), path.lstat().st_mtime_ns) for path in (root, *root.rglob("*"))}


class Access(LauncherCase):
    def assert_like_rsync(self, *options):
        oracle = self.folder / "oracle"
        for directory in (oracle, self.out("a")):
            shutil.rmtree(directory, ignore_errors=True)
        run([tool("rsync"), "-rlpt", "--modify-window=-1", *options, f"{self.source}/", oracle]).check_returncode()
        self.assertNotIn("warning", self.push("a", *options).stderr)
        self.assertEqual(attributes(self.out("a") / "model"), attributes(oracle), options)

    def test_modes_and_times_are_those_that_rsync_gives(self):
        self.launcher(a="umask 027")
        (self.source / "link").symlink_to("weights.bin")
        for path, mode in (("sub/.config", 0o600), ("sub", 0o510), ("weights.bin", 0o764), (".", 0o1775)):
            (self.source / path).chmod(mode)
        os.utime(self.source / "weights.bin", ns=(0, -1_500_000_000))
        self.assert_like_rsync()
        for rules in ("D750,F640", "a+rX,go-w", "Fu=rx,g=,Do-t", "+w", "F=r,Dgo-X"):
            self.assert_like_rsync(f"--chmod={rules}")
        self.assertIn("already up to date\n", self.push("a", "--chmod", "F=r", "--chmod", "Dgo-X").stdout)

    def test_bad_rules_start_nothing(self):
        for rules in ("999", "77777", "64x", "D", "u", "u+z", "x+r", "644,", "u+s", "4755"):
            self.assertIn("--chmod", self.push("a", "--chmod", rules, code=2).stderr)
        self.assertFalse((self.folder / "hosts").exists())

    def test_patterns_mean_what_they_mean_to_rsync(self):
        for path in ("private/key", "sub/private/key", "name", "sub/name", "sub/deep/name", "sub/a.c", "sub/deep/b.c"):
            random_file(self.source / path, 10)
        for pattern in ("/private", "**/name", "/sub/*.c", "/sub/**.c", "/*/name", "/[np]*/", "/sub/***", "/sub/**/name", "**/private/key"):
            self.assert_like_rsync("--exclude", pattern)
        self.push("b", "--exclude", "/model/private")
        self.assertCountEqual(os.listdir(self.out("b") / "model"), ["name", "sub", "weights.bin"])

    def test_a_pattern_that_matches_nothing_is_named(self):
        result = self.push("a", "--json", "--exclude", "/privat", "--exclude", "sub", "--include", "*.bin", "--include", "*.pt")
        self.assertCountEqual([event["message"] for event in events(result.stdout, "warning")],
                              [f"the pattern '{pattern}' matches nothing in the source" for pattern in ("/privat", "*.pt")])

    def test_a_change_of_mode_alone_arrives_without_a_transfer(self):
        self.push("a")
        (self.source / "weights.bin").chmod(0o600)
        self.assertIn("permissions or times of 1 path would be updated", self.push("a", "--dry-run").stdout)
        [done] = events(self.push("a", "--json").stdout, "host_done")
        self.assertEqual((done["outcome"], done["attributes_changed"], done["downloaded"]), ("unchanged", 1, 0))
        self.assertEqual(attributes(self.out("a") / "model"), attributes(self.source))

    def test_setuid_is_dropped_and_the_group_of_the_directory_is_inherited(self):
        (self.source / "weights.bin").chmod(0o6755)
        self.out("a").mkdir(parents=True)
        os.chown(self.out("a"), 0, 1234)
        self.out("a").chmod(0o2775)
        self.push("a", "--chmod", "D750")
        found = [(self.out("a") / "model" / name).stat() for name in ("weights.bin", "sub")]
        self.assertEqual([(stat.S_IMODE(one.st_mode), one.st_gid) for one in found], [(0o755, 1234), (0o2750, 1234)])

    def test_the_private_directory_of_a_host_stays_private(self):
        model = self.out("a") / "model"
        random_file(model / "out" / "checkpoint", 10)
        random_file(model / "notes", 10)
        model.chmod(0o700)
        self.source.chmod(0o755)
        self.assertIn("its mode is 700 instead of 755", self.push("a", "--exclude", "out").stderr)
        self.assertEqual([stat.S_IMODE(path.stat().st_mode) for path in (model, model.with_suffix(".extra"))], [0o700, 0o700])
        self.push("a", "--exclude", "out", "--chmod", "D755")
        self.assertEqual(stat.S_IMODE(model.stat().st_mode), 0o755)

    def test_a_file_system_without_modes_gets_no_private_file(self):
        self.out("a").mkdir(parents=True)
        self.launcher(a=f'exec {tool("unshare")} -m sh -c "{tool("bindfs")} --chmod-deny --perms=a+rX out out && $2; umount -l out"')
        (self.source / "weights.bin").chmod(0o600)
        self.assertIn("weights.bin: is private, but this file system does not store permissions", self.push("a", code=5).stderr)
        self.assertEqual(os.listdir(self.out("a")), [])
        self.push("a", "--chmod", "a+rX")
        self.assert_delivered(self.out("a"))


class BadSource(LauncherCase):
    def test_its_error_is_reported_although_every_host_has_failed_first(self):
        self.launcher(a="exit 255")
        for number in range(20_000):  # listing them takes longer than the launcher needs to fail
            (self.source / "sub" / str(number)).touch()
        (self.source / "sub/zz").symlink_to(self.folder)
        self.assertIn("--symlinks follow-outside", self.push("a", "--symlinks", "keep", code=5).stderr)


class HashCache(LauncherCase):
    def test_an_edit_that_keeps_size_and_time_arrives(self):
        self.environment["XDG_CACHE_HOME"] = str(self.folder / "cache")
        large = self.source / "large.bin"
        random_file(large, 3 * MIB + 1, seed=3)
        self.push("a", "--dry-run")
        self.assertFalse((self.folder / "cache").exists())
        self.push("a")
        self.assertEqual(len(os.listdir(self.folder / "cache/shoal/hashes")), 1)
        before = large.stat()
        with open(large, "r+b") as file:
            file.write(b"edited")
        os.utime(large, ns=(before.st_atime_ns, before.st_mtime_ns))
        [done] = events(self.push("a", "--json").stdout, "host_done")
        self.assertLess(done["downloaded"], MIB)
        self.assert_delivered(self.out("a"))

    def test_an_unchanged_source_is_read_only_with_checksum(self):
        self.environment["XDG_CACHE_HOME"] = str(self.folder / "cache")
        large = self.source / "large.bin"
        random_file(large, 3 * MIB + 1, seed=3)
        first_piece = hashlib.sha1(large.read_bytes()[:128 << 10]).digest()
        self.push("a")
        [record] = (self.folder / "cache/shoal/hashes").iterdir()
        wait_until(lambda: self.push("a") and first_piece in record.read_bytes(), "the file is old enough to be cached")
        # A wrong hash in the record shows whether the file was read.
        title, _, rest = record.read_bytes().partition(b"\n")
        body = rest[64:].replace(first_piece, bytes(20))
        record.write_bytes(title + b"\n" + hashlib.sha256(body).hexdigest().encode() + body)
        self.assertIn("would be replaced", self.push("a", "--dry-run").stdout)
        self.assertIn("already up to date", self.push("a", "--checksum").stdout)
        self.assertIn(first_piece, record.read_bytes())


class ChangingSource(LauncherCase):
    def test_the_output_of_the_push_is_left_out(self):
        log = self.source / "push[1].log"
        with Background(self.command("a", "out", ["--json", "--limit-up", "1MB/s"]), log, self.origin, env=self.environment) as push:
            self.assertEqual(push.wait(), 0, push.output())
            self.assertEqual([event["message"] for event in events(push.output(), "warning")],
                             [f"{log} is left out, because it receives the output of this push"])
        log.unlink()
        self.assert_delivered(self.out("a"))

    def test_a_touch_causes_one_recheck_and_an_empty_log_none(self):
        (self.source / "log").touch()
        with self.withheld_push("a,b", "--timeout", "30s") as push:
            (self.source / "log").write_text("a line")
            (self.source / "large.bin").touch()
            push.wait_for("rechecked")
        self.assertEqual(push.wait(), 0, push.output())
        self.assertEqual(push.output().count("rechecked"), 1, push.output())
        (self.source / "log").write_text("")
        self.assert_delivered(self.out("b"))

    def test_a_file_that_grows_is_named(self):
        random_file(self.source / "train.log", MIB)
        push = self.start_slow_push("a")
        with open(self.source / "train.log", "a") as log:
            log.write("a line")
        self.assertEqual(push.wait(), 6, push.output())
        self.assertRegex(events(push.output(), "error")[0]["message"], "changed during the push: .*train.log.*--exclude")
        self.assertNotIn("rechecked", push.output())

    def test_a_file_that_is_touched_repeatedly_is_named(self):
        push = self.start_slow_push("a")
        wait_until(lambda: (self.source / "weights.bin").touch() or push.process.poll() is not None, "the push stops")
        self.assertEqual(push.wait(), 6, push.output())
        self.assertIn("weights.bin", events(push.output(), "error")[0]["message"])
        self.assertEqual(push.output().count("rechecked"), 2)
