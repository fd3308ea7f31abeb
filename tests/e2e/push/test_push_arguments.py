"""Several sources, content without bytes, and `shoal push --fill`."""

import os
import shutil
import stat

from client_support import random_file
from push_site import RECORD, ROOT, Site, errors, require_same, snapshot
from push_support import LauncherCase, by_host, events
from shoal_testing.processes import run
from shoal_testing.tools import as_nobody, tool


def entries(directory):
    return {path: entry for path, entry in snapshot(directory).items() if path != ROOT and not RECORD.fullmatch(path.name)}


class RsyncCase(LauncherCase):
    def assert_like_rsync(self, sources, *arguments):
        """`sources` are rsync's arguments, and `arguments` follow the first source of the push."""
        oracle = self.folder / "oracle"
        shutil.rmtree(oracle, ignore_errors=True)
        self.out("a").mkdir(parents=True, exist_ok=True)
        shutil.copytree(self.out("a"), oracle, symlinks=True)
        run([tool("rsync"), "-rlptc", "--modify-window=-1", *sources, oracle]).check_returncode()
        before = snapshot(self.out("a"))
        self.push("a", *arguments, "--dry-run")
        require_same(snapshot(self.out("a")), before, "the dry run changed the host")
        result = self.push("a", *arguments, "--json")
        self.assertNotIn('"warning"', result.stdout)
        require_same(entries(self.out("a")), entries(oracle), "the result differs from that of rsync")
        self.assertEqual(snapshot(self.out("a"))[ROOT].mode, before[ROOT].mode)
        return by_host(result, "host_done", "outcome")["a"]


class SeveralSources(RsyncCase):
    def test_files_of_one_directory_share_a_transfer(self):
        files = [random_file(self.folder / f"{size}.bin", size) for size in (0, 10, 300_000)]
        random_file(self.out("a") / "own", 10)
        self.assert_like_rsync([self.source, *files], *files)
        files[1].write_text("changed")
        self.assert_like_rsync([self.source, *files], *files, "--delete")
        self.launcher(b="echo login >>logins", down="exit 255")
        output = self.push("down,b", *files, "--json", code=4).stdout
        self.assertEqual([event["name"] for event in events(output, "done")], ["model", "files"])
        self.assertEqual([(event["host"], event["outcome"]) for event in events(output, "host_done")], [("b", "created"), ("b", "replaced")], output)
        self.assertEqual((self.out("b").parent / "logins").read_text().split(), ["login"], output)
        self.assertEqual((self.out("b") / "10.bin").read_text(), "changed")

    def test_a_file_replaces_no_directory(self):
        files = [random_file(self.folder / name, 10) for name in ("one", "two")]
        own = random_file(self.out("a") / "two" / "own", 10)
        self.assertIn("two: is a directory", self.push("a", *files, code=5).stderr)
        self.assertTrue(own.exists())

    def test_ambiguous_arguments_start_nothing(self):
        other = self.source / "sub"
        for arguments, code, text in (([random_file(self.folder / "model", 10)], 2, "the same name"), (["a:/srv"], 2, "with --to"),
                                      ([other, "--name", "x"], 2, "a single source"), ([other, "--fill"], 2, "a single source"),
                                      ([other, "--exclude", "s*"], 2, "matches --exclude"), (["other-host"], 2, "does not exist")):
            self.assertIn(text, self.push("a", *arguments, code=code).stderr)
        self.source /= "weights.bin"
        self.assertIn("is not a directory", self.push("a", "--fill", code=2).stderr)
        self.assertFalse((self.folder / "hosts").exists())


class EmptyContent(RsyncCase):
    def test_an_empty_file(self):
        self.source = self.folder / "READY"
        self.source.touch(0o700)
        self.assertEqual([self.assert_like_rsync([self.source]) for _ in range(2)], ["created", "unchanged"])
        (self.out("a") / "READY").write_text("not empty")
        self.assertEqual(self.assert_like_rsync([self.source]), "replaced")

    def test_an_empty_directory_replaces_files_only_with_delete(self):
        for path in ("weights.bin", "sub/.config"):
            (self.source / path).write_text("")
        (self.source / "link").symlink_to("sub")
        self.assert_like_rsync([self.source])
        shutil.rmtree(self.source)
        self.source.mkdir()
        self.assertIn("is not empty, but the source is", self.push("a", code=5).stderr)
        self.assert_like_rsync(["--delete", self.source], "--delete")


class Fill(RsyncCase):
    def test_a_mount_point_keeps_its_other_files(self):
        self.small_disk(self.out("a"), "4m")
        self.source.chmod(0o755)
        self.assertIn("--fill", self.push("a", "--name", "out", to=".", code=5).stderr)
        for path in ("own", "sub/own", "lost+found/file", "model.old/file"):
            random_file(self.out("a") / path, 10)
        contents = f"{self.source}/"
        self.assertEqual([self.assert_like_rsync([contents], "--fill") for _ in range(2)], ["replaced", "unchanged"])
        (self.source / "sub" / ".config").write_text("changed")
        self.assert_like_rsync([contents], "--fill")
        self.assert_like_rsync(["--delete", "--exclude=/lost+found", "--exclude=/model.old", contents], "--fill", "--delete")

    def test_the_owner_of_a_directory_needs_no_access_to_its_parent(self):
        self.folder.chmod(0o755)
        site = Site(self.source.parent, self.origin, "nobody", as_nobody(self, "shoal")["executable"])
        site.target.mkdir()
        site.give_to_user(site.target)
        os.chown(site.directory, 0, 0)
        self.assertIn(f"use --fill --to {site.target}", errors(site.push()))
        site.directory = site.target
        site.push("--fill").check_returncode()
        require_same(entries(site.target), entries(self.source), "the directory differs from the source")

    def test_a_private_source_stays_private(self):
        self.source.chmod(0o700)
        self.push("a", "--fill")
        self.assertEqual([stat.S_IMODE((self.out("a") / name).stat().st_mode) for name in ("sub", "weights.bin")], [0o700, 0o600])
