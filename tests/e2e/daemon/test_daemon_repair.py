"""Starting a torrent repairs its content, names the files that it replaces, and keeps those that no torrent lists."""

import base64
import pathlib
import re
import unittest
from collections.abc import Mapping

from daemon_support import DaemonTest, wait_until
from shoal_testing.clients import make_torrent
from shoal_testing.content import read_files
from shoal_testing.processes import Background

PIECE = 16384
LISTED = {"a": b"a" * PIECE, "b": b"b" * PIECE, "sub/c": b"c" * PIECE}
MINE = {"results/run.csv": b"a week of work", "sub/notes": b"notes"}


def write(root: pathlib.Path, files: Mapping[str, bytes]) -> pathlib.Path:
    for name, content in files.items():
        (root / name).parent.mkdir(parents=True, exist_ok=True)
        (root / name).write_bytes(content)
    return root


def replaced(daemon: Background) -> list[str]:
    return re.findall(r"replacing a file.* path=(\S+)", daemon.output())


class Repair(DaemonTest):
    def setUp(self):
        super().setUp()
        self.content = write(self.folder / "source" / "data", LISTED)
        self.manifest = self.create(self.content)
        self.data = self.downloads / "data"
        self.extra = self.downloads / "data.extra"

    def create(self, content):
        manifest = content.parent / f"{content.name}.torrent"
        make_torrent(content, manifest, "--announce", self.tracker.announce_url, "--piece-size", "16KiB")
        return manifest

    def wait_for(self, daemon, state, number=1):
        wait_until(lambda: (number, state) in [(row["id"], row["state"]) for row in self.rows(daemon)], f"{number} {state}")
        if state == "seeding":
            wait_until(lambda: not list(self.downloads.glob(".shoal-*")), "the delivery")

    def resume(self, daemon, number=1):
        """Resumes a torrent once it has failed, and returns the files that the command names."""
        self.wait_for(daemon, "error", number)
        done = self.run_program("shoal", "resume", str(number), "--rpc", daemon.rpc_address)
        return re.findall(r"warning: (\S+) will be replaced", done.stderr)

    def repair(self, *options):
        self.seed(self.manifest, self.content)
        daemon = self.daemon(*options)
        self.shoal(daemon, "add", self.manifest)
        named = self.resume(daemon)
        self.wait_for(daemon, "seeding")
        return daemon, named

    def test_unlisted_files_stay_and_replaced_ones_are_named(self):
        write(self.data, {"a": b"partial", "b": LISTED["b"], **MINE})
        daemon, named = self.repair()
        self.assertEqual(read_files(self.data), LISTED | MINE)
        self.assertEqual((named, replaced(daemon)), ([str(self.data / "a")],) * 2)
        self.assertEqual(read_files(self.extra), {"a": b"partial"})

    def test_keep_old_gets_the_replaced_files(self):
        write(self.data, {**LISTED, "a": b"partial", **MINE})
        self.repair("--keep-old")
        self.assertEqual((read_files(self.data), read_files(self.downloads / "data.old")), (LISTED | MINE, {**LISTED, "a": b"partial"}))

    def test_entries_of_another_type_move_aside(self):
        in_the_way = {"a/inside": b"mine", "sub": b"mine too"}
        write(self.data, in_the_way).chmod(0o700)
        write(self.extra, {"earlier": b"earlier"})
        daemon, _ = self.repair()
        second = self.downloads / "data.extra.2"
        self.assertEqual((read_files(self.data), read_files(self.extra), read_files(second)), (LISTED, {"earlier": b"earlier"}, in_the_way))
        self.assertEqual(second.stat().st_mode & 0o777, 0o700)
        self.assertIn(f"to={second}/sub", daemon.output())

    def test_a_file_in_the_place_of_the_directory_moves_aside(self):
        write(self.downloads, {"data": b"mine"})
        self.repair()
        self.assertEqual((read_files(self.data), self.extra.read_bytes()), (LISTED, b"mine"))

    def test_a_directory_in_the_place_of_a_single_file_moves_aside(self):
        self.content /= "a"
        self.manifest = self.create(self.content)
        write(self.downloads / "a", MINE)
        self.repair()
        self.assertEqual(read_files(self.downloads), {"a": LISTED["a"], **{f"a.extra/{name}": content for name, content in MINE.items()}})

    def test_unselected_files_stay(self):
        write(self.data, {"a/inside": b"mine", "b": b"my own b", "sub/c": b"old", **MINE})
        self.seed(self.manifest, self.content)
        daemon = self.daemon()
        daemon.rpc("torrent-add", metainfo=base64.b64encode(self.manifest.read_bytes()).decode(), files_unwanted=[1])
        self.assertEqual(self.resume(daemon), [str(self.data / "sub/c")])
        wait_until(lambda: self.get(daemon, 1, "doneDate"), "the delivery")
        self.assertEqual((read_files(self.data), read_files(self.extra)), ({**LISTED, "b": b"my own b", **MINE}, {"a/inside": b"mine", "sub/c": b"old"}))
        self.assertEqual(replaced(daemon), [str(self.data / "sub/c")])

    def test_content_that_was_complete_and_then_changed(self):
        write(self.data, LISTED)
        self.seed(self.manifest, self.content)
        daemon = self.daemon()
        self.shoal(daemon, "add", self.manifest)
        self.wait_for(daemon, "seeding")
        write(self.data, {"b": b"x" * PIECE, **MINE})
        self.wait_for(daemon, "error")
        self.assertEqual(daemon.rpc("torrent-start"), {"replacing": [{"id": 1, "count": 1, "paths": [str(self.data / "b")]}]})
        self.wait_for(daemon, "seeding")
        self.assertEqual((read_files(self.data), replaced(daemon)), (LISTED | MINE, [str(self.data / "b")]))
        self.assertEqual(read_files(self.extra), {"b": b"x" * PIECE})

    def test_a_directory_that_appeared_during_the_download(self):
        seed = self.withholding_seed(self.manifest, self.content)
        daemon = self.daemon()
        self.shoal(daemon, "add", self.manifest)
        write(self.data, {"a": b"other", **MINE})
        seed.release()
        self.assertEqual(self.resume(daemon), [str(self.data / "a")])
        self.wait_for(daemon, "seeding")
        self.assertEqual(read_files(self.data), LISTED | MINE)

    def test_a_restart_does_not_widen_the_permission(self):
        write(self.data, {"a": b"partial", **MINE})
        seed = self.withholding_seed(self.manifest, self.content)
        daemon = self.daemon()
        self.shoal(daemon, "add", self.manifest)
        self.resume(daemon)
        daemon.kill()
        self.assertEqual(read_files(self.data), {"a": b"partial", **MINE})
        seed.release()
        again = self.daemon()
        self.wait_for(again, "seeding")
        self.assertEqual((read_files(self.data), replaced(again)), (LISTED | MINE, [str(self.data / "a")]))

    def test_only_the_files_of_the_replaced_torrent_are_deleted(self):
        older = {**LISTED, "a": b"first version", "dropped/d": b"d", "results/dropped": b"e"}
        daemon = self.daemon()
        write(self.data, older | MINE)
        self.shoal(daemon, "add", self.create(write(self.folder / "older" / "data", older)))
        self.wait_for(daemon, "seeding")
        self.seed(self.manifest, self.content)
        self.shoal(daemon, "add", self.manifest)
        self.resume(daemon, 2)
        self.wait_for(daemon, "seeding", 2)
        self.assertEqual(read_files(self.data), LISTED | MINE)
        self.assertFalse((self.data / "dropped").exists())
        self.assertIn(f"path={self.data}/results/dropped", daemon.output())

    def test_force_still_deletes_after_a_resume(self):
        write(self.data, {"a": b"partial", **MINE})
        self.seed(self.manifest, self.content)
        daemon = self.daemon()
        self.shoal(daemon, "add", self.manifest, "--force", "--paused")
        self.shoal(daemon, "resume", "1")
        wait_until(lambda: self.get(daemon, 1, "doneDate"), "the delivery")
        self.assertEqual(read_files(self.data), LISTED)
        self.assertFalse(self.extra.exists())


if __name__ == "__main__":
    unittest.main()
