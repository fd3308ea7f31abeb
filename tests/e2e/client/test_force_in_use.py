"""`get --force` and `add --force` over a directory that a service owns and uses."""

import json
import os
import shutil
import stat

from client_support import MIB, ClientTest, random_file, tree
from shoal_testing.access import DEFAULT_ACL, access_of, bind_mount, identities, set_acl
from shoal_testing.processes import run, wait_until
from shoal_testing.tools import program

SERVICE, TEAM = 4242, 4343
UNCHANGED = (".", "sub", "logs", "weights", "sub/token", "empty", "latest")


class ForceInUse(ClientTest):
    def setUp(self):
        super().setUp()
        self.source, self.downloads = self.folder / "new" / "app", self.folder / "downloads"
        self.app = self.downloads / "app"
        for seed, (path, size) in enumerate({"weights": MIB, "main.py": 100, "sub/util.py": 100, "sub/token": 10, "empty": 0, "dropped": 10}.items()):
            random_file(self.source / path, size, seed)
        (self.source / "logs").mkdir()
        (self.source / "latest").symlink_to("weights")
        shutil.copytree(self.source, self.app, symlinks=True)
        for path in (self.app, *self.app.rglob("*")):
            os.lchown(path, SERVICE, TEAM)
        (self.app / "main.py").chmod(0o640)
        set_acl(self.app / "main.py", 1)
        (self.app / "sub").chmod(0o2750)
        set_acl(self.app / "sub", 2, DEFAULT_ACL)
        self.before, self.old, self.replaced = identities(self.app, *UNCHANGED), tree(self.app), access_of(self.app / "main.py")
        self.volume = self.enterContext(bind_mount(self.app, self.folder / "volume"))
        for path in ("main.py", "sub/util.py", "sub/new"):
            random_file(self.source / path, 100, seed=9)
        (self.source / "dropped").unlink()
        self.torrent = self.make_torrent(self.source, "--whole-tree", "--piece-size", "64KiB")
        _, self.address = self.seed(self.torrent, self.source)

    def force(self, *options):
        self.assert_got(self.get(self.torrent, self.downloads, "--peer", self.address, "--force", "--seed-for", "0", *options))

    def assert_kept(self):
        self.assertEqual(identities(self.app, *UNCHANGED), self.before)
        self.assertEqual((access_of(self.app / "main.py"), stat.S_IMODE((self.app / "main.py").stat().st_mode)), (self.replaced, 0o640))
        made = random_file(self.app / "sub" / "made", 1)
        self.assertEqual((access_of(self.app / "sub/new"), (self.app / "sub/new").stat().st_mode), (access_of(made), made.stat().st_mode))

    def assert_updated(self):
        self.assertEqual(tree(self.volume), tree(self.source))
        self.assert_kept()

    def test_get(self):
        self.force()
        self.assert_updated()
        self.assertEqual(os.listdir(self.downloads), ["app"])

    def test_get_keeps_a_whole_old_version(self):
        self.force("--keep-old")
        self.assert_updated()
        kept = self.downloads / "app.old"
        self.assertEqual(tree(kept), self.old)
        self.assertEqual({path: access_of(kept / path) for path in UNCHANGED}, {path: access for path, (_, access) in self.before.items()})
        self.assertEqual((kept / "weights").stat().st_nlink, 1)

    def test_get_of_some_files(self):
        self.force("--files", "main.py", "--files", "sub")
        self.assertEqual(tree(self.volume), {**self.old, **tree(self.source)})
        self.assert_kept()

    def test_get_of_a_single_file(self):
        self.torrent = self.make_torrent(self.source / "main.py", name="file.torrent")
        _, self.address = self.seed(self.torrent, self.source / "main.py")
        self.downloads = self.app
        self.force()
        self.assertEqual(((self.app / "main.py").read_bytes(), access_of(self.app / "main.py")), ((self.source / "main.py").read_bytes(), self.replaced))

    def test_add(self):
        daemon = self.daemon()
        magnet = json.loads(run([program("torrentgen"), "show", self.torrent, "--json"]).stdout)["magnet"]
        self.run_program("shoal", "add", f"{magnet}&x.pe={self.address}", "--force", "--rpc", daemon.rpc_address)
        wait_until(lambda: (self.app / "sub" / "new").exists() and not self.hidden(self.downloads), "the daemon has delivered")
        self.assert_updated()
