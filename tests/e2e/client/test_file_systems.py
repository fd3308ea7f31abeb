"""File systems that lack what a local one has: rename flags (FUSE, like NFS), renaming directories (overlayfs), and locks."""

import os
import subprocess
import unittest

from client_support import MIB, ClientTest, Tracker, random_file, tree
from shoal_testing.processes import Background, run, wait_until
from shoal_testing.s3 import ObjectStore
from shoal_testing.tools import program, strace, tool


class FileSystemTest(ClientTest):
    def served(self, name, files=(), tracker=None):
        """A file, or a directory with `files`, that a seed serves: its path, its torrent and the seed's address."""
        content = self.folder / "source" / name
        for seed, path in enumerate([content / file for file in files] or [content]):
            random_file(path, MIB // 4, seed)
        torrent = self.make_torrent(content, *(["-a", tracker.url] if tracker else []), name=f"{name}.torrent")
        return content, torrent, self.seed(torrent, content)[1]

    def get_quietly(self, torrent, target, peer, *options):
        result = self.get(torrent, target, "--peer", peer, "--seed-for", "0s", *options)
        self.assert_got(result)
        self.assertEqual(([event for event in result[1] if event["event"] == "warning"], result[2]), ([], ""))

    def mount_with(self, *command):
        mounted = self.folder / "mounted"
        mounted.mkdir()
        subprocess.run([*command, mounted], check=True)
        self.addCleanup(subprocess.run, ["umount", "--lazy", mounted], check=True)
        return mounted


class WithoutLinks(FileSystemTest):
    """strace makes symlink(2) fail as it does on FAT and exFAT."""

    def test_get_delivers_and_then_serves_the_delivered_files(self):
        content, torrent, peer = self.served("directory", ("a", "b/c"))
        no_links = strace("-Df", "--seccomp-bpf", "-o", "/dev/null", "-e", "trace=symlink,symlinkat", "-e", "inject=all:error=EPERM")
        get = (*no_links, program("shoal"), "get", torrent, "--peer", peer, "--no-dht", "--no-lsd")
        run([*get, "-o", self.folder / "part", "--files", "b/*", "--seed-for", "0"], check=True)
        self.assertEqual(tree(self.folder / "part/directory"), {name: data for name, data in tree(content).items() if name != "a"})
        first = self.enterContext(Background([*get, "-o", self.folder / "first", "--listen", "127.0.0.1:7001", "--seed-for", "1h"], self.folder / "log"))
        first.wait_for("verified")
        self.get_quietly(torrent, self.folder / "second", "127.0.0.1:7001")
        self.assertEqual(first.stop(), 0)
        self.assertEqual([tree(self.folder / name) for name in ("first", "second")], [tree(content.parent)] * 2)


class ReplacedByAnotherHost(FileSystemTest):
    """strace makes a call fail as it can on FUSE and NFS, while a rename replaces the file."""

    def test_a_file_is_read_again_but_not_without_end(self):
        content = self.folder / "content"
        random_file(content, 1000, 0)
        torrent = self.make_torrent(content)
        show = (program("torrentgen"), "show", torrent)
        for fault, message in (("openat:error=ENOENT", "No such file"), ("read:error=ESTALE", "Stale file handle")):
            with self.subTest(fault):
                failing = strace("-o", "/dev/null", "-P", torrent, "-e")
                self.assertEqual(run([*failing, f"inject={fault}:when=1..2", *show], check=True).stdout, run(show).stdout)
                self.assertIn(message, run([*failing, f"inject={fault}", *show]).stderr)


class Fuse(FileSystemTest):
    def setUp(self):
        super().setUp()
        self.behind = self.folder / "behind"
        self.behind.mkdir()
        self.target = self.mount_with(tool("bindfs"), self.behind)

    def test_get_delivers_replaces_and_leaves_nothing_hidden(self):
        for name, files in (("file", ()), ("directory", ("a", "b/c"))):
            with self.subTest(name):
                content, torrent, peer = self.served(name, files)
                changed = self.target.joinpath(name, *files[:1])
                self.get_quietly(torrent, self.target, peer)
                changed.write_text("first")
                self.get_quietly(torrent, self.target, peer, "--force")
                changed.write_text("second")
                self.get_quietly(torrent, self.target, peer, "--force", "--keep-old")
                self.assertEqual(self.target.joinpath(f"{name}.old", *files[:1]).read_text(), "second")
        self.assertEqual(sorted(os.listdir(self.behind)), ["directory", "directory.old", "file", "file.old"])
        self.assertLessEqual(tree(content.parent).items(), tree(self.behind).items())

    def test_the_daemon_leaves_nothing_hidden(self):
        content, torrent, _ = self.served("file", tracker=self.serve(Tracker()))
        daemon = self.daemon()
        self.run_program("shoal", "add", torrent, "--dir", self.target, "--rpc", daemon.rpc_address)
        wait_until(lambda: os.listdir(self.behind) == ["file"] or "stays" in daemon.output(), "the hidden folder goes")
        self.assertNotIn("stays", daemon.output())
        self.assertEqual((self.target / "file").stat().st_ctime_ns, (self.behind / "file").stat().st_ctime_ns,
                         "with an outdated time in the cache, the daemon would find the file changed and read it again")
        self.assertEqual(tree(self.behind), tree(content.parent))

    def test_share_keeps_what_it_downloads_and_replaces_nothing(self):
        store = self.serve(ObjectStore())
        store.public.add("models")
        store.objects["/models/a.bin"] = data = bytes(range(256)) * 4096

        def share():
            return Background([program("shoal"), "share", f"{store.endpoint}/models/a.bin", "--listen", "127.0.0.1:0", "--no-dht", "--no-lsd"],
                              self.folder / "share.log", cwd=self.target)
        store.after_bytes = lambda: (self.behind / "a.bin").write_text("came meanwhile")
        with share() as sharing:
            self.assertEqual(sharing.wait(), 5, sharing.output())
        self.assertEqual((self.behind / "a.bin").read_text(), "came meanwhile")
        (self.target / "a.bin").unlink()
        with share() as sharing:
            sharing.wait_for("listening")
        self.assertEqual((self.behind / "a.bin").read_bytes(), data)
        self.assertEqual(sorted(os.listdir(self.behind)), ["a.bin", "a.bin.torrent"])

    def test_torrentgen_writes_a_manifest_for_each(self):
        for name in "ab":
            random_file(self.folder / "many" / name, 100)
        self.run_program("torrentgen", "create", self.folder / "many", "--each", "-o", self.target)
        self.assertEqual(sorted(os.listdir(self.behind)), [".torrentgen", "a.torrent", "b.torrent"])


class Overlay(FileSystemTest):
    """The target holds a directory of the lower layer, as one that came with a container's image."""

    def setUp(self):
        super().setUp()
        self.content, self.torrent, self.peer = self.served("model", ("weights", "more/words"))
        # An overlay's upper layer cannot be on another overlay, where the tests themselves may run.
        layers = self.mount(self.folder / "layers", "-t", "tmpfs", "tmpfs")
        for name in ("weights", "deep/below/notes"):
            random_file(layers / "image/model" / name, 100, seed=7)
        self.old = tree(layers / "image/model")
        for name in ("upper", "work"):
            (layers / name).mkdir()
        self.target = self.mount(self.folder / "mounted", "-t", "overlay", "-o",
                                 f"lowerdir={layers}/image,upperdir={layers}/upper,workdir={layers}/work,redirect_dir=off", "overlay")

    def test_force_replaces_it(self):
        self.get_quietly(self.torrent, self.target, self.peer, "--force")
        self.assertEqual(os.listdir(self.target), ["model"])
        self.assertEqual(tree(self.target / "model"), tree(self.content))

    def test_keep_old_keeps_all_of_it(self):
        self.get_quietly(self.torrent, self.target, self.peer, "--force", "--keep-old")
        self.assertEqual(sorted(os.listdir(self.target)), ["model", "model.old"])
        self.assertEqual(tree(self.target / "model"), tree(self.content))
        self.assertEqual(tree(self.target / "model.old"), self.old)


class AnotherMount(FileSystemTest):
    def test_old_content_stays_where_the_new_cannot_follow(self):
        _, torrent, peer = self.served("mounted", ("weights", "words"))
        mounted = self.mount(self.folder / "mounted", "-t", "tmpfs", "tmpfs")
        random_file(mounted / "weights/precious", 100)
        before = tree(mounted)
        for more in ([], ["--keep-old"]):
            with self.subTest(more):
                result = self.get(torrent, self.folder, "--peer", peer, "--seed-for", "0s", "--files", "weights", "--force", *more)
                self.assert_failed(result, 5, "is a mount point")
                self.assertEqual(tree(mounted), before)


class WithoutLocks(FileSystemTest):
    def setUp(self):
        super().setUp()
        self.environment = {**os.environ, "LD_PRELOAD": program("libno_locks.so")}

    def test_get_warns_and_downloads(self):
        content, torrent, peer = self.served("file")
        result = self.get(torrent, self.folder / "target", "--peer", peer, "--seed-for", "0s", env=self.environment)
        self.assert_got(result)
        self.assertEqual(result[2].count("the file system has no locks"), 1, result[2])
        self.assertEqual(tree(self.folder / "target"), tree(content.parent))

    def test_a_database_is_refused_with_the_true_reason(self):
        for words in (["shoal", "daemon", "--state-dir", self.folder / "state", "--download-dir", self.folder / "downloads",
                       "--rpc-listen", "127.0.0.1:0", "--no-dht", "--no-lsd"],
                      ["shoal-tracker", "--db", self.folder / "tracker.db"]):
            with self.subTest(words[0]):
                done = run([program(words[0]), *words[1:], "--listen", "127.0.0.1:0"], env=self.environment)
                self.assertNotEqual(done.returncode, 0)
                self.assertIn("the file system does not support locks", done.stderr)


if __name__ == "__main__":
    unittest.main()
