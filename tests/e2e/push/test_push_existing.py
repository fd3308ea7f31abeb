"""What `shoal push` does with the files that a host already has."""

import json
import os
import shutil
import signal
import subprocess
import time

from client_support import MIB, random_file, tree
from push_support import LauncherCase, by_host, events, record_name
from shoal_testing.processes import run, wait_until
from shoal_testing.tools import program, tool

NOBODY = 65534


class ExistingCase(LauncherCase):
    def setUp(self):
        super().setUp()
        self.model = self.out("a") / "model"

    def own(self, path):
        """Writes a file of the host that contains its own path."""
        file = self.model / path
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_text(path)
        return file

    def done(self, *options):
        return events(self.push("a", "--json", *options).stdout, "host_done")[0]

    def texts(self, name):
        root = self.out("a") / name
        return {str(path.relative_to(root)): path.read_text() for path in root.rglob("*") if path.is_file()}

    def assert_refused(self, text, *options):
        before = tree(self.out("a")), sorted(os.listdir(self.out("a")))
        for dry in (["--dry-run"], []):
            self.assertIn(text, self.push("a", *options, *dry, code=5).stderr)
        self.assertEqual((tree(self.out("a")), sorted(os.listdir(self.out("a")))), before)


class ExtraFiles(ExistingCase):
    def test_only_unmodified_pushed_files_are_deleted(self):
        for name in ("dropped", "edited", "renamed"):
            (self.source / name).write_text("pushed")
        self.push("a")
        for name in ("dropped", "edited", "renamed"):
            (self.source / name).unlink()
        self.own("edited")
        self.own("sub/deep/notes")
        (self.model / "renamed").rename(self.model / "backup")
        self.assertIn(f"replaced; 1 path deleted; 3 extra paths moved to {self.model}.extra\n", self.push("a").stdout)
        self.assertEqual(tree(self.model), tree(self.source))
        self.own("later")
        quiet = self.push("a", "--quiet")
        self.assertEqual(quiet.stdout, "")
        self.assertIn(f"1 extra path moved to {self.model}.extra.2\n", quiet.stderr)
        self.assertEqual(self.texts("model.extra"), {"edited": "edited", "sub/deep/notes": "sub/deep/notes", "backup": "pushed"})
        self.assertEqual(self.texts("model.extra.2"), {"later": "later"})

    def test_the_files_of_another_source_move_aside(self):
        (self.source / "run-a").write_text("a")
        self.push("a")
        (self.source / "run-a").unlink()
        (self.folder / "run-b").mkdir()
        self.source = self.source.rename(self.folder / "run-b" / self.source.name)
        self.push("a")
        self.assertEqual((tree(self.model), self.texts("model.extra")), (tree(self.source), {"run-a": "a"}))

    def test_keep_extra_leaves_them_and_delete_discards_them(self):
        notes = self.own("sub/notes")
        self.assertEqual([self.done("--keep-extra")["outcome"] for _ in range(2)], ["replaced", "unchanged"])
        self.assertEqual(notes.read_text(), "sub/notes")
        self.assertIn("cannot be combined", self.push("a", "--delete", "--keep-extra", code=2).stderr)
        self.assertEqual(self.done("--delete")["deleted"], 1)
        self.assert_delivered(self.out("a"))

    def test_a_job_keeps_writing_to_an_excluded_directory(self):
        self.own("out/first")
        script = "i=0; until [ -e out/stop ]; do i=$((i + 1)); echo $i >out/$i || exit 1; sleep 0.002; done; echo $i"
        job = self.enterContext(subprocess.Popen(["sh", "-c", script], cwd=self.model, stdout=subprocess.PIPE))
        self.addCleanup(job.kill)
        wait_until((self.model / "out" / "1").exists, "the job writes")
        for seed, options in enumerate(([], ["--delete"], ["--keep-old"]), 10):
            weights = random_file(self.source / "weights.bin", MIB, seed=seed)
            self.assertEqual(self.done("--exclude", "out", *options)["moved"], 0)
            self.assertEqual((self.model / "weights.bin").read_bytes(), weights.read_bytes())
        self.own("out/stop")
        self.assertEqual(job.wait(), 0)
        self.assertEqual(len(os.listdir(self.model / "out")), int(job.stdout.read()) + 2)

    def test_a_file_written_during_the_transfer_survives(self):
        self.push("a")
        with self.withheld_push("a") as push:
            self.own("late")
        self.assertEqual(push.wait(), 0, push.output())
        self.assertEqual([path.read_text() for path in self.out("a").rglob("late")], ["late"])

    def test_an_unreadable_directory_may_hold_excluded_files(self):
        self.launcher(a=f'exec {tool("setpriv")} --bounding-set=-dac_override,-dac_read_search sh -c "$2"')
        checkpoint = self.own("closed/step.ckpt")
        checkpoint.parent.chmod(0o300)
        self.push("a", "--exclude", "*.ckpt", "--delete")
        self.assertTrue(checkpoint.exists())
        (self.model / "sub").chmod(0o300)
        self.assert_refused("sub: Permission denied", "--exclude", "*.ckpt")

    def test_a_mount_point_must_be_excluded(self):
        disk = random_file(self.folder / "disk" / "data", 100).parent
        (self.model / "disk").mkdir(parents=True)
        self.launcher(a=f'exec {tool("unshare")} -m sh -c "mount --bind {disk} out/model/disk && $2"')
        self.assert_refused("contains the mount point", "--delete")
        self.push("a", "--delete", "--exclude", "/disk")
        self.assertEqual(os.listdir(disk), ["data"])
        self.assertCountEqual(os.listdir(self.model), ["disk", "sub", "weights.bin"])

    def test_an_edit_that_keeps_the_size_and_time_is_replaced(self):
        for self.source, host in ((self.source, "a"), (self.source / "weights.bin", "b")):
            self.push(host)
            [copy] = self.out(host).rglob("weights.bin")
            before = copy.stat()
            wait_until(lambda: time.time() > before.st_ctime + 0.05, "the file system's clock advances")
            right = copy.read_bytes()
            copy.write_bytes(right[::-1])
            os.utime(copy, ns=(before.st_atime_ns, before.st_mtime_ns))
            self.assertIn(" replaced\n", self.push(host).stdout)
            self.assertEqual(copy.read_bytes(), right)

    def test_a_missing_record_deletes_nothing_and_is_written_again(self):
        for name in ("first", "second"):
            (self.source / name).write_text(name)
        self.push("a")
        record = self.out("a") / record_name("model")
        record.unlink()
        (self.source / "first").unlink()
        self.assertEqual(self.done()["moved"], 1)
        record.write_text("damaged")
        self.assertEqual(self.done()["outcome"], "unchanged")
        (self.source / "second").unlink()
        self.assertEqual(self.done()["deleted"], 1)

    def test_the_record_is_not_sent_on(self):
        self.push("a")
        self.source = self.out("a")
        self.assertEqual(self.push("b").stderr.count("warning"), 0)
        self.assertEqual(os.listdir(self.out("b") / "out"), ["model"])


class Destinations(ExistingCase):
    def test_a_home_directory_needs_delete(self):
        self.own("user/thesis")
        for home, text in ((self.model, "is a home directory"), (self.model / "user", "contains the home directory")):
            self.environment["HOME"] = str(home)
            self.assert_refused(text)
        self.environment["HOME"] = str(self.out("a"))
        self.own(".ssh/authorized_keys")
        self.assert_refused("seems to be a home directory")
        self.push("a", "--delete")
        self.assert_delivered(self.out("a"))

    def test_a_file_replaces_a_full_directory_only_with_delete(self):
        self.push("a")
        self.source = random_file(self.folder / "file" / "model", 1000)
        self.assert_refused("is a directory that is not empty")
        self.push("a", "--delete")
        self.assertEqual(self.model.read_bytes(), self.source.read_bytes())
        self.assertEqual(list(self.out("a").glob("model.*")), [])

    def test_a_file_never_replaces_a_directory_with_excluded_files(self):
        self.own("weights.bin/step.ckpt")
        self.assert_refused("step.ckpt: is excluded", "--delete", "--exclude", "*.ckpt")

    def test_a_link_is_followed(self):
        target = self.folder / "disk" / "v1"
        self.out("a").mkdir(parents=True)
        self.model.symlink_to(target)
        self.assertIn("is a symbolic link whose target cannot be reached", self.push("a", code=5).stderr)
        target.mkdir(parents=True)
        self.assertIn(f"(a link to {target}) would be replaced", self.push("a", "--dry-run").stdout)
        done = self.done()
        self.assertEqual((done["path"], done["link_target"]), (str(self.model), str(target)))
        self.assertNotIn("warning", self.push("a,b").stderr)
        self.assertEqual(self.model.readlink(), target)
        self.assert_delivered(target.parent, "v1")

    def test_a_link_to_the_root_directory_is_refused(self):
        self.out("a").mkdir(parents=True)
        self.model.symlink_to("/")
        self.assertIn("is a symbolic link to the root directory", self.push("a", "--dry-run", code=5).stderr)

    def test_the_link_of_another_user_in_a_public_directory_is_refused(self):
        target = random_file(self.folder / "other" / "file", 100).parent
        self.out("a").mkdir(parents=True)
        self.out("a").chmod(0o1777)
        self.model.symlink_to(target)
        os.lchown(self.model, NOBODY, NOBODY)
        self.assertIn("belongs to another user", self.push("a", code=5).stderr)
        self.assertEqual(os.listdir(target), ["file"])

    def test_an_unfinished_push_without_padding_is_continued(self):
        """Version 0.2.0 laid a directory out as torrentgen does."""
        torrent = self.folder / "unpadded.torrent"
        (self.source / "a.bin").write_bytes(b"a" * 1_000_001)
        run([program("torrentgen"), "create", self.source, "--hidden", "--piece-size", "128KiB", "-o", torrent]).check_returncode()
        info_hash = json.loads(run([program("torrentgen"), "show", torrent, "--json"]).stdout)["info_hash_v1"]
        staging = self.out("a") / f".shoal-{info_hash[:16]}"
        shutil.copytree(self.source, staging / "content" / "model")
        os.truncate(staging / "content" / "model" / "weights.bin", 2 << 20)
        torrent.rename(staging / "manifest")
        result = self.push("a", "--json", "--piece-size", "128KiB")
        self.assertNotEqual(by_host(result, "host_done", "info_hash")["a"], info_hash)
        self.assertLess(by_host(result, "host_done", "downloaded")["a"], 1_300_000)
        self.assert_delivered(self.out("a"))

    def test_only_abandoned_staging_of_the_same_name_is_removed(self):
        push = self.start_slow_push("a")
        [staging] = self.out("a").iterdir()
        self.assertEqual(staging.stat().st_mode & 0o777, 0o700)
        self.source = shutil.copytree(self.source / "sub", self.folder / "newer" / "model")
        self.push("a")
        self.assertTrue(staging.exists(), "it is in use")
        push.process.send_signal(signal.SIGINT)
        self.assertEqual(push.wait(), 130)
        self.push("a", "--name", "other")
        self.push("a", "--dry-run")
        self.assertTrue(staging.exists())

        torrent = self.folder / "tracked.torrent"
        run([program("torrentgen"), "create", self.source, "--hidden", "--tracker", "http://tracker.invalid/announce", "-o", torrent]).check_returncode()
        info_hash = json.loads(run([program("torrentgen"), "show", torrent, "--json"]).stdout)["info_hash_v1"]
        of_get = self.out("a") / f".shoal-{info_hash[:16]}"
        of_get.mkdir()
        torrent.rename(of_get / "manifest")
        self.push("a")
        self.assertEqual((staging.exists(), of_get.exists()), (False, True))
