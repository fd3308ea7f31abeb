"""`share` and `publish` carry the whole tree, and every command compares trees in the same way."""

import json
import os
import shutil
import socket
import sys
import unittest.mock

from channel_support import Machine
from shoal_testing.processes import Background, run, wait_until
from shoal_testing.tools import program, tool
from tree_support import LOCAL, TreeCase, describe, make_tree

WEIGHTS = bytes(range(256)) * 400
TREE = {"weights": WEIGHTS, ".zgroup": b"{}", "bin/run": (b"#!/bin/sh\n",), "empty": b"", "logs": None, "latest": "./weights",
        "dangling": "nowhere", "bin/top": ".."}


class Sending(TreeCase):
    def refusal(self, source, *words, code=5):
        return self.shoal("share", source, *LOCAL, *words, code=code)

    def test_a_git_checkout_is_clean_after_arrival(self):
        source = make_tree(self.folder / "project", TREE)
        git = [tool("git"), "-c", "user.name=test", "-c", "user.email=test@example.org", "-C"]
        for words in (["init"], ["add", "."], ["commit", "-m", "First"]):
            self.assertEqual(run([*git, source, *words]).returncode, 0)
        self.get(self.share(source))
        status = run([*git, self.folder / "got" / "project", "status", "--porcelain"])
        self.assertEqual((status.returncode, status.stdout, status.stderr), (0, "", ""))

    def test_a_virtualenv_names_its_link_to_the_interpreter_and_runs_after_arrival(self):
        source = self.folder / "venv"
        self.assertEqual(run([sys.executable, "-m", "venv", "--without-pip", source]).returncode, 0)
        self.assertRegex(self.refusal(source), r"venv/bin/python[0-9.]*: the link points outside .* --symlinks follow-outside")
        self.get(self.share(source, "--symlinks", "follow-outside"))
        arrived = self.folder / "got" / "venv"
        self.assertEqual(run([arrived / "bin" / "python", "-c", "import sys; print(sys.prefix)"]).stdout, f"{arrived}\n")
        self.assertEqual(os.readlink(arrived / "lib64"), "lib")

    def test_a_hugging_face_snapshot_arrives_as_files_and_a_whole_cache_with_its_links(self):
        cache = make_tree(self.folder / "models--a--b", {
            "blobs/1": WEIGHTS, "blobs/2": b"{}", "refs/main": b"abc", ".no_exist/abc/x.json": b"",
            "snapshots/abc/model.safetensors": "../../blobs/1", "snapshots/abc/vae/config.json": "../../../blobs/2"})
        plain = make_tree(self.folder / "plain", {"model.safetensors": WEIGHTS, "vae/config.json": b"{}"})
        self.start_publisher()
        follower = self.follower("host")
        for number, (source, expected) in enumerate([(cache / "snapshots" / "abc", plain), (cache, cache)], 1):
            self.publish_tree(source)
            follower.wait("healthy", number)
            self.assertEqual(describe(follower.to / "current"), describe(expected))

    def test_a_snapshot_on_a_file_system_with_reflinks_is_the_whole_tree(self):
        source = make_tree(self.folder / "tree", {**TREE, "only/link": "../weights"})
        expected = describe(source)
        self.start_publisher()
        with unittest.mock.patch.dict(os.environ, LD_PRELOAD=program("libreflinks.so"), REFLINKS="1"):
            self.assertIn('"snapshot":true', self.publish_tree(source, "--json"))
        shutil.rmtree(source)
        follower = self.follower("host")
        follower.wait("healthy", 1)
        self.assertEqual(describe(follower.to / "current"), expected)

    def test_hybrid_and_v2_manifests_carry_the_whole_tree(self):
        source = make_tree(self.folder / "tree", TREE)
        for kind in ("hybrid", "v2"):
            self.torrentgen("create", source, "--whole-tree", "--format", kind, "-a", self.announce, "-o", kind)
            with Background([program("shoal"), "seed", self.folder / kind, source, *LOCAL], self.folder / f"{kind}.log"):
                self.get(self.torrentgen("magnet", kind).strip())
            self.assertEqual(describe(self.folder / "got" / "tree"), describe(source), kind)
            shutil.rmtree(self.folder / "got")

    def test_equal_files_of_a_v2_manifest_share_one_piece_layer(self):
        source = make_tree(self.folder / "tree", {"one": WEIGHTS * 3, "two": WEIGHTS * 3})
        self.torrentgen("create", source, "--format", "v2", "--piece-size", "64KiB", "-a", self.announce, "-o", "v2.torrent")
        with Background([program("shoal"), "seed", self.folder / "v2.torrent", source, *LOCAL], self.folder / "seed.log"):
            self.get(self.folder / "v2.torrent")
        self.assertEqual(describe(self.folder / "got" / "tree"), describe(source))

    def test_equal_files_arrive_by_a_magnet_link_with_v2_hashes(self):
        for kind in ("v2", "hybrid"):
            with self.subTest(kind):
                source = make_tree(self.folder / kind, {"a": WEIGHTS * 40, "b": WEIGHTS * 40, "c": WEIGHTS * 40, "other": WEIGHTS * 30})
                manifest = self.folder / f"{kind}.torrent"
                self.torrentgen("create", source, "--format", kind, "--piece-size", "64KiB", "-a", self.announce, "-o", manifest)
                with Background([program("shoal"), "seed", manifest, source, *LOCAL], self.folder / f"{kind}.log"):
                    self.get(self.torrentgen("magnet", manifest).strip())
                self.assertEqual(describe(self.folder / "got" / kind), describe(source))

    def test_what_cannot_be_carried_is_refused_by_name(self):
        cases = {"absolute": {"bad": "/etc/hostname"}, "above": {"bad": "../token"}, "through": {"top": ".", "bad": "top/.."},
                 "not-a-snapshot": {"bad": "../blobs/1"}, "padding": {"bad_____padding_file_": b"x"}, "socket": {}}
        make_tree(self.folder, {"blobs/1": b"x"})
        for name, layout in cases.items():
            with self.subTest(name):
                source = make_tree(self.folder / name, {"weights": WEIGHTS, **layout})
                if name == "socket":
                    with socket.socket(socket.AF_UNIX) as listener:
                        listener.bind(str(source / "bad"))
                self.assertRegex(self.refusal(source), rf"{name}/bad.*--exclude")
                self.shoal("share", source, *LOCAL, "--exclude", "bad*", "--seed-for", "0s")

    def test_the_three_commands_make_the_same_torrent_from_the_same_options(self):
        source = make_tree(self.folder / "tree", {**TREE, "weights": WEIGHTS[:1000]})  # publish pads no single piece
        self.start_publisher()
        hashes = set()
        for words in ([], ["--exclude", ".*"], ["--no-executable"], ["--symlinks", "skip"], ["--include", "w*"], ["--no-whole-tree"]):
            made = json.loads(self.torrentgen("create", source, *words, "--json", "--force"))["info_hash_v1"]
            self.assertIn(made, self.shoal("share", source, *words, *LOCAL, "--seed-for", "0s", "--force"), words)
            hashes.add(made)
            # publish gives so little content its smallest pieces.
            made = json.loads(self.torrentgen("create", source, *words, "--piece-size", "32KiB", "--json", "--force"))
            self.assertIn(made["info_hash_v1"], self.publish_tree(source, *words, "--json"), words)
        self.assertEqual(len(hashes), 6)

    def test_torrentgen_names_what_it_is_told_to_leave_out(self):
        whole = make_tree(self.folder / "whole" / "tree", TREE)
        plain = make_tree(self.folder / "plain" / "tree", {"weights": WEIGHTS, "bin/run": b"#!/bin/sh\n", "empty": b""})
        made, expected = (json.loads(self.torrentgen("create", *words, "-a", "http://10.0.0.1:6969/announce", "--json", "--force"))
                          for words in ([whole, "--no-whole-tree"], [plain]))
        self.assertEqual(made["info_hash_v1"], expected["info_hash_v1"])
        self.assertEqual(expected["warnings"], [])
        self.assertEqual(made["warnings"], [
            "3 symbolic links left out, see --symlinks (the first: bin/top)", ".zgroup: dot file left out, see --hidden",
            "logs: empty folder left out, see --whole-tree", "bin/run: executable bit left out, see --executable"])

    def test_share_each_carries_whole_trees(self):
        source = make_tree(self.folder / "all", {".notes": b"n", "run": (b"#!/bin/sh\n",)})
        make_tree(source / "tree", TREE)
        self.get(self.share(source, "--each"))
        self.assertEqual(describe(self.folder / "got"), describe(source))

    def test_a_standard_client_downloads_the_files_and_shoal_seeds_its_copy(self):
        source = make_tree(self.folder / "tree", TREE)
        torrent = self.share(source)
        done = run([tool("aria2c"), torrent, "--dir", self.folder / "aria2", "--seed-time=0", "--enable-dht=false", "--no-conf"])
        self.assertEqual(done.returncode, 0, done.stdout)
        self.assertEqual((self.folder / "aria2" / "tree" / "weights").read_bytes(), WEIGHTS)
        self.assertEqual((self.folder / "aria2" / "tree" / ".zgroup").read_bytes(), b"{}")
        self.shoal("seed", torrent, self.folder / "aria2", *LOCAL, "--seed-for", "0s")

    def test_a_secret_is_refused_wherever_it_is(self):
        self.start_publisher()
        key = (self.folder / "root.key").read_bytes()
        secrets = {"key": key, "renamed": b"# backup\r\n" + key.splitlines()[1], "token": (self.folder / "token").read_bytes()}
        for name, secret in secrets.items():
            source = make_tree(self.folder / f"with-{name}", {"weights": WEIGHTS, ".ci/file": secret, "root.pub": b"public"})
            self.assertRegex(self.publish_tree(source, "--token-file", "token", code=2), r"\.ci/file: contains .*secret.*--exclude")
            if name != "token":
                self.assertIn("contains a secret key", self.refusal(source, code=2))
                self.assertIn("contains a secret key", self.refusal(source, "--each", "--seed-for", "0s", code=2))
        self.assertEqual(self.torrents(), [])
        self.assertIn("published: camera/latest release 1", self.publish_tree(source, "--token-file", "token", "--exclude", ".ci"))

    def test_a_directory_with_the_channels_own_files_is_published_only_once(self):
        source = make_tree(self.folder / "project", {"weights": WEIGHTS})
        self.start_publisher()
        shutil.copy(self.folder / "camera-latest.channel", source)
        for expected in ("published:", "already published:"):
            done = run([program("shoal"), "publish", "camera/latest", ".", "--key", "../camera.key", *LOCAL], cwd=source)
            self.assertTrue(done.stdout.startswith(expected), done.stdout + done.stderr)

    def test_a_file_that_is_open_for_writing_is_refused_unless_it_is_allowed(self):
        source = make_tree(self.folder / "out", {"checkpoint": WEIGHTS})
        self.start_publisher()
        share = [program("shoal"), "share", source, *LOCAL, "--seed-for", "0s"]
        # Without this capability the kernel grants no lease on another user's file, as on a network file system.
        os.chown(source / "checkpoint", 65534, 65534)
        without_leases = [tool("setpriv"), "--bounding-set", "-lease"]
        create = [program("torrentgen"), "create", source, "--force"]
        publish = [program("shoal"), "publish", "camera/latest", source, "--key", "camera.key"]
        with open(source / "checkpoint", "ab"):
            for command in (publish, share, [*share, "--each"], [*without_leases, *share], create, [*create, "--each", "-o", "manifests"]):
                done = run(command, cwd=self.folder)
                self.assertEqual(done.returncode, 5, done.stderr)
                self.assertRegex(done.stderr, rf"out/checkpoint: is open for writing by \S+ \(process {os.getpid()}\)")
                self.assertEqual(run([*command, "--allow-open", "*.log"], cwd=self.folder).returncode, 5)
                self.assertEqual(run([*command, "--allow-open", "check*"], cwd=self.folder).returncode, 0)
        with open(source / "checkpoint", "rb"):
            self.assertNotIn("open for writing", self.publish_tree(source))


def change_mode(root):
    (root / "bin" / "run").chmod(0o644)


def change_link(root):
    (root / "latest").unlink()
    (root / "latest").symlink_to("empty")


def add_shard(root):
    (root / "bin" / "stray.safetensors").write_bytes(b"x")


CHANGES = {"bin/run should be executable": change_mode, "latest should be a symbolic link": change_link,
           "empty is missing": lambda root: (root / "empty").unlink(), "logs is missing": lambda root: (root / "logs").rmdir()}


class Comparing(TreeCase):
    def setUp(self):
        super().setUp()
        self.source = make_tree(self.folder / "tree", TREE)
        self.expected = describe(self.source)

    def test_get_and_verify_see_each_difference_and_force_repairs_it_without_a_peer(self):
        torrent = self.share(self.source)
        place = self.folder / "got" / "tree"
        self.get(torrent)
        self.sharer.stop()
        for text, change in CHANGES.items():
            change(place)
            self.assertIn(text.split()[0], self.torrentgen("verify", torrent, place, code=6))
            self.assertIn(text, self.get(torrent, code=6))
            self.get(torrent, "--force")
            self.assertEqual(describe(place), self.expected)
        add_shard(place)
        self.assertRegex(self.torrentgen("verify", torrent, place), r"extra +bin/stray.safetensors")
        self.torrentgen("verify", "--exact", torrent, place, code=6)
        self.assertIn("such as bin/stray.safetensors", self.get(torrent))
        self.assertTrue((place / "bin" / "stray.safetensors").exists())
        self.get(torrent, "--force")
        self.assertEqual(describe(place), self.expected)

    def test_the_daemon_verifies_the_tree_and_repairs_it_on_resume(self):
        machine = Machine(self, "host")
        place = machine.folder / "downloads" / "tree"
        self.shoal("add", self.share(self.source), "--rpc", machine.rpc)
        for text, change in CHANGES.items():
            self.wait_for_tree(place, self.expected)
            wait_until(lambda: self.torrents(machine)[0]["state"] == "seeding", "the torrent to be seeded")
            change(place)
            self.shoal("verify", "1", "--rpc", machine.rpc)
            self.wait_for_error(text, machine)
            self.shoal("resume", "1", "--rpc", machine.rpc)
        self.wait_for_tree(place, self.expected)

    def test_the_daemon_moves_and_deletes_the_whole_tree(self):
        machine = Machine(self, "host")
        self.shoal("add", self.share(self.source), "--rpc", machine.rpc)
        wait_until(lambda: self.torrents(machine)[0]["state"] == "seeding", "the torrent to be seeded")
        self.wait_for_tree(machine.folder / "downloads" / "tree", self.expected)
        self.assertEqual(run([tool("transmission-remote"), machine.rpc, "-t", "1", "--move", self.folder / "moved"]).returncode, 0)
        machine.daemon.wait_for("content moved")
        self.assertEqual(describe(self.folder / "moved" / "tree"), self.expected)
        self.assertFalse((machine.folder / "downloads" / "tree").exists())
        self.shoal("remove", "1", "--delete-content", "--rpc", machine.rpc)
        wait_until(lambda: not (self.folder / "moved" / "tree").exists(), "the content to be deleted")

    def test_a_follower_repairs_a_changed_tree_also_after_a_restart(self):
        self.start_publisher()
        self.publish_tree(self.source)
        changes = {"extra": add_shard, "mode": change_mode, "link": change_link}
        followers = {name: self.follower(name) for name in (*changes, "restarted")}
        followers["exchange"] = self.follower("exchange", "--place", "exchange")
        self.shoal("follow", "camera/latest", "--to", self.folder / "local")
        wait_until(lambda: "healthy" in self.shoal("follow"), "the publisher to follow its own channel")
        for change in changes.values():
            change(self.folder / "local" / "current")
        for name, follower in followers.items():
            follower.wait("healthy", 1)
            if name == "restarted":
                follower.daemon.stop()
            changes.get(name, add_shard)(follower.to / "current")
        followers["restarted"].start()
        for follower in followers.values():
            self.wait_for_tree(follower.to / "current", self.expected)
            follower.wait("healthy", 1)
        self.wait_for_tree(self.folder / "local" / "current", self.expected)

    def test_a_service_that_keeps_writing_to_its_release_is_not_restarted_without_end(self):
        self.start_publisher()
        self.publish_tree(self.source)
        hook = make_tree(self.folder, {"hook": (f"""#!/bin/sh
            echo started >>{self.folder}/starts
            touch {self.folder}/host/to/current/cache""".encode(),)}) / "hook"
        follower = self.follower("host", "--on-switch", hook)
        self.assertIn("keeps writing to the release", follower.wait("failed", 1)["why"])
        self.assertEqual((self.folder / "starts").read_text(), 4 * "started\n")
        follower.follow("--on-switch", make_tree(self.folder, {"quiet": (b"#!/bin/sh\n",)}) / "quiet")
        self.wait_for_tree(follower.to / "current", self.expected)
        follower.wait("healthy", 1)

    def test_a_mount_point_is_refused_before_the_download(self):
        torrent = self.share(self.source)
        self.sharer.stop()
        machine = Machine(self, "host")
        for mount, text in ((self.folder / "got" / "tree", "is a mount point"), (self.folder / "got" / "tree" / "data", "contains the mount")):
            mount.mkdir(parents=True, exist_ok=True)
            self.assertEqual(run([tool("mount"), "-t", "tmpfs", "none", mount]).returncode, 0)
            try:
                (mount / "precious").write_text("x")
                self.assertIn(text, self.get(torrent, "--force", code=5))
                self.shoal("add", torrent, "--force", "--dir", self.folder / "got", "--rpc", machine.rpc)
                self.wait_for_error(text, machine)
                self.shoal("remove", "all", "--rpc", machine.rpc)
                self.assertEqual(os.listdir(self.folder / "got"), ["tree"])
                self.assertEqual(os.listdir(mount), ["precious"])
            finally:
                run([tool("umount"), mount])
