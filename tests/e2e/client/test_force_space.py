"""A directory is replaced or repaired on a disk that has space only for the changed files."""

import json
import os
import re
import shutil

from client_support import MIB, ClientTest, random_file, tree
from shoal_testing.processes import run, wait_until
from shoal_testing.programs import Tracker
from shoal_testing.tools import program, tool, traced


class ForceSpace(ClientTest):
    def setUp(self):
        super().setUp()
        self.source, self.downloads = self.folder / "new" / "model", self.small_disk("downloads", "9m")
        self.model = self.downloads / "model"
        for number in range(6):
            random_file(self.source / f"shard{number}", MIB, number)
        shutil.copytree(self.source, self.model)
        self.old = tree(self.model)
        random_file(self.source / "shard3", MIB, seed=9)
        self.torrent = self.make_torrent(self.source, "--piece-size", "64KiB")

    def force(self, address, *options):
        return self.get_args(self.torrent, self.downloads, "--peer", address, "--force", "--seed-for", "0", *options)

    def assert_updated(self):
        self.assertEqual(tree(self.model), tree(self.source))
        self.assertEqual({path.stat().st_nlink for path in self.model.iterdir()}, {1})
        self.assertEqual(self.hidden(self.downloads), [])

    def add(self, *options):
        _, address = self.seed(self.torrent, self.source)
        self.rpc = "--rpc", self.daemon().rpc_address
        magnet = json.loads(run([program("torrentgen"), "show", self.torrent, "--json"]).stdout)["magnet"]
        self.run_program("shoal", "add", f"{magnet}&x.pe={address}", *options, *self.rpc)

    def wait_for_daemon(self):
        self.run_program("shoal", "wait", "model", *self.rpc)
        wait_until(lambda: not self.hidden(self.downloads), "the staging directory is gone")

    def test_get(self):
        for options in (["--format", "v1"], ["--format", "hybrid"]):
            with self.subTest(options):
                random_file(self.model / "shard3", MIB, 3)
                self.torrent = self.make_torrent(self.source, "--piece-size", "64KiB", *options, name=f"{options[1]}.torrent")
                self.run_program("shoal", *self.force(self.seed(self.torrent, self.source)[1]))
                self.assert_updated()

    def test_get_of_some_files(self):
        self.run_program("shoal", *self.force(self.seed(self.torrent, self.source)[1], "--files", "shard[1-5]"))
        self.assert_updated()

    def test_unchanged_files_are_not_searched_for_chunks(self):
        (self.source / "shard5").write_bytes(b"shifted" + (self.model / "shard5").read_bytes()[:-7])
        shutil.copy(self.source / "shard3", self.model)
        self.torrent = self.make_torrent(self.source, "--piece-size", "64KiB", "--chunk-index", name="indexed.torrent")
        log = self.downloads.parent / "trace"
        get = [program("shoal"), *self.force(self.seed(self.torrent, self.source)[1])]
        done = run([*traced(log, "read,pread64,preadv"), "--successful-only", *get], check=True)
        self.assertLess(next(event["downloaded"] for event in map(json.loads, done.stdout.splitlines()) if event["event"] == "done"), MIB // 2)
        self.assertEqual(sum(map(int, re.findall(r"/shard0>.* = (\d+)$", log.read_text(), re.M))) // MIB, 1, "it is read only to verify it")
        self.assert_updated()

    def test_an_interrupted_get_resumes(self):
        self.get_in_vain(self.torrent, self.downloads, "--force", reason="timed out")
        self.assertEqual(tree(self.model), self.old)
        _, address = self.seed(self.torrent, self.source)
        done = self.assert_got(self.get(self.torrent, self.downloads, "--peer", address, "--force", "--seed-for", "0"))
        self.assertEqual(done["downloaded"], MIB)
        self.assert_updated()

    def test_add(self):
        self.add("--force")
        self.wait_for_daemon()
        self.assert_updated()

    def test_resume(self):
        self.add()
        wait_until(lambda: "error" in self.run_program("shoal", "list", *self.rpc).stdout, "the daemon has found other content")
        self.run_program("shoal", "resume", "model", *self.rpc)
        self.wait_for_daemon()
        self.assert_updated()
        self.assertEqual(os.listdir(self.downloads / "model.extra"), ["shard3"])

    def test_a_removal_keeps_an_edit_of_a_paused_download(self):
        self.add("--force")
        self.wait_for_daemon()
        self.run_program("shoal", "pause", "model", *self.rpc)
        (self.model / "shard0").write_text("mine")
        self.assertIn("has changed", self.run_program("shoal", "remove", "model", "--delete-content", *self.rpc).stderr)
        self.assertEqual((self.model / "shard0").read_text(), "mine")

    def edit_during(self, command):
        """The seed starts after the edit. All files are staged then, so the disk grows first."""
        run([tool("mount"), "-o", "remount,size=20m", self.downloads], check=True)
        with Tracker("--interval", "1s") as tracker:
            self.torrent = self.make_torrent(self.source, "--piece-size", "64KiB", "--announce", tracker.announce_url, name="tracked.torrent")
            finish = command()
            wait_until(lambda: (self.model / "shard5").stat().st_nlink == 2, "the unchanged files are shared")
            with (self.model / "shard0").open("r+b") as file:
                file.write(b"edited")
            self.seed(self.torrent, self.source)
            finish()
        self.assert_updated()

    def test_get_replaces_a_file_that_is_edited_meanwhile(self):
        def get():
            process = self.start(*self.get_args(self.torrent, self.downloads, "--force", "--seed-for", "0"))
            return lambda: self.assertEqual(process.wait(), 0, process.output())

        self.edit_during(get)

    def test_add_replaces_a_file_that_is_edited_meanwhile(self):
        def add():
            self.rpc = "--rpc", self.daemon().rpc_address
            self.run_program("shoal", "add", self.torrent, "--force", *self.rpc)
            return self.wait_for_daemon

        self.edit_during(add)
