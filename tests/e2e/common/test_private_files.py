"""What other users cannot read at the source, they cannot read on the hosts."""

import json
import os
import pathlib
import shutil
import stat

from channel_support import Machine
from client_support import MIB, random_file
from shoal_testing.processes import run, wait_until
from shoal_testing.tools import tool
from shoal_testing.withholding import WithholdingSeed
from tree_support import LOCAL, TreeCase, describe, entries, make_tree

OTHER_USER = 65534
SOURCE_MODES = {".env": 0o600, "team": 0o640, "keys": 0o700, "run": 0o700, "empty": 0o750}
HOST_MODES = {**SOURCE_MODES, "keys/one": 0o600, "keys/deep": 0o700, "keys/deep/two": 0o600, "public": 0o644}


def modes(root):
    return {name: stat.S_IMODE(status.st_mode) for name, _, status in entries(root)}


def read_only(wanted):
    return {name: mode & 0o555 for name, mode in wanted.items()}


class PrivateCase(TreeCase):
    def setUp(self):
        super().setUp()
        self.addCleanup(os.umask, os.umask(0o022))
        self.folder.chmod(0o755)
        self.app = make_tree(self.folder / "app", {".env": b"SECRET env", "team": b"SECRET team", "keys/one": b"SECRET 1", "keys/deep/two": b"SECRET 2",
                                                   "run": (b"SECRET program",), "empty": None, "public": b"for all"})
        for name, mode in SOURCE_MODES.items():
            (self.app / name).chmod(mode)
        self.got = self.folder / "got"

    def assert_closed(self, directory):
        """Another user searches all that is below the directory."""
        found = run([tool("grep"), "-rls", "SECRET", directory], user=OTHER_USER, group=OTHER_USER, extra_groups=[])
        self.assertEqual(found.stdout, "")


class Downloads(PrivateCase):
    def test_a_magnet_link_carries_the_permissions(self):
        torrent = self.share(self.app)
        self.assertIn(".env and 4 more paths will be private on the hosts", self.sharer.output())
        self.assertEqual(stat.S_IMODE(torrent.stat().st_mode), 0o600, "its info-hash would admit other users to the swarm")
        self.get(self.torrentgen("magnet", torrent).strip())
        self.assertEqual(modes(self.got / "app"), HOST_MODES)
        self.assertIn({"path": "team", "readers": "group"}, json.loads(self.torrentgen("show", torrent, "--json"))["private_paths"])

    def test_chmod_gives_the_torrent_of_a_public_source(self):
        torrent = self.share(self.app, "--chmod", "a+rX")
        self.assertNotIn("private", self.sharer.output())
        run([tool("chmod"), "-R", "a+rX", self.app], check=True)
        self.assertEqual(torrent.read_bytes(), self.share(self.app).read_bytes())

    def test_chmod_can_close_a_public_file(self):
        self.get(self.share(self.app / "public", "--chmod", "go-rwx"))
        self.assertEqual(modes(self.got), {"public": 0o600})

    def test_a_private_root_covers_everything(self):
        self.app.chmod(0o700)
        self.get(self.share(self.app))
        self.assertEqual({mode & 0o077 for mode in modes(self.got).values()}, {0})

    def test_an_update_closes_what_was_public(self):
        shutil.copytree(self.app, self.got / "app")
        run([tool("chmod"), "-R", "a+rX", self.got], check=True)
        (self.app / ".env").write_bytes(b"SECRET, and new")
        self.get(self.share(self.app), "--force")
        self.assertEqual(modes(self.got / "app"), HOST_MODES)

    def test_selected_files_and_their_neighbours(self):
        torrent = self.share(self.app)
        self.get(torrent, "--files", "public")
        self.assert_closed(self.got)
        self.get(torrent, "--files", "two")
        self.assert_closed(self.got)
        self.assertEqual(modes(self.got / "app/keys"), {"deep": 0o700, "deep/two": 0o600})

    def test_an_unfinished_download(self):
        (self.app / ".env").write_bytes(b"SECRET" * MIB)
        torrent = self.folder / "app.torrent"
        self.torrentgen("create", self.app, "-o", torrent, "--piece-size", "256KiB")
        seed = self.enterContext(WithholdingSeed(torrent, self.app, self.folder, pieces=2))
        self.start_program("shoal", "get", torrent, "-o", self.got, "--peer", seed.address, *LOCAL)
        wait_until(lambda: run([tool("grep"), "-rqs", "SECRET", self.got]).returncode == 0, "a piece is staged")
        self.assert_closed(self.got)

    def test_a_daemon_also_after_a_move(self):
        torrent, machine = self.share(self.app), Machine(self, "host")
        self.shoal("add", torrent, "--rpc", machine.rpc)
        path = pathlib.Path(self.shoal("wait", "app", "--rpc", machine.rpc).strip())
        self.assertEqual(modes(path), HOST_MODES)
        machine.daemon.rpc("torrent-set-location", ids=1, location=str(self.small_disk("elsewhere", "8M")), move=True)
        machine.daemon.wait_for("content moved")
        self.assertEqual(modes(self.folder / "elsewhere/app"), HOST_MODES)

    def test_each_manifest_follows_a_chmod(self):
        clip = random_file(self.folder / "clips/one", 100)
        os.utime(clip, (0, 0))
        for mode, private in ((0o644, None), (0o600, [{"path": "", "readers": "owner"}])):
            clip.chmod(mode)
            self.torrentgen("create", "--each", "clips", "-o", "manifests")
            self.assertEqual(json.loads(self.torrentgen("show", "manifests/one.torrent", "--json")).get("private_paths"), private)
            self.assertEqual(modes(self.folder / "manifests")["one.torrent"], mode)

    def test_a_file_system_without_permissions_is_refused(self):
        self.got.mkdir()
        (self.folder / "stored").mkdir()
        run([tool("bindfs"), "--perms=a+rwX", "--chmod-ignore", self.folder / "stored", self.got], check=True)
        self.addCleanup(run, [tool("umount"), "--lazy", self.got])
        self.assertIn("does not store permissions", self.get(self.share(self.app), code=5))
        self.assert_closed(self.got)


class Releases(PrivateCase):
    def arrived(self, machine, release):
        machine.wait("healthy", release)
        self.assertEqual(describe(machine.to / "current"), describe(self.app))
        return modes(machine.to / "current")

    def test_each_placement(self):
        self.start_publisher()
        hosts = [self.follower(place, "--place", place) for place in ("link", "exchange", "copy")]
        self.publish_tree(self.app)
        for host in hosts:
            self.assertEqual(self.arrived(host, 1), read_only(HOST_MODES))
            self.assert_closed(host.folder)

    def test_releases_with_other_permissions_share_no_file(self):
        self.start_publisher()
        host = self.follower("host")
        weights = random_file(self.app / "weights", 3 * MIB)
        for release, (mode, words, wanted) in enumerate(((0o644, (), 0o444), (0o600, (), 0o400), (0o600, ("--chmod", "a+rX"), 0o444)), 1):
            weights.chmod(mode)
            self.publish_tree(self.app, *words)
            self.assertEqual(self.arrived(host, release)["weights"], wanted)
        self.assertEqual([modes(host.to / f"{release}/app")["weights"] for release in (1, 2, 3)], [0o444, 0o400, 0o444])
