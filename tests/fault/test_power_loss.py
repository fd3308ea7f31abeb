"""The model of a power cut, and some of the moments at which one can come; tests/fault/run.sh --power-loss tries all of them."""

import os
import pathlib
import subprocess
import sys
import tempfile
import unittest

import crash_points
from crash.power_loss import LOSSES, Disk
from crash.scenario import crashing
from crash.with_programs import WithPrograms


class Model(unittest.TestCase):
    def setUp(self):
        temporary = tempfile.TemporaryDirectory(prefix="shoal-disk-")
        self.addCleanup(temporary.cleanup)
        self.folder = temporary.name
        (pathlib.Path(self.folder) / "old").write_bytes(b"old")
        self.disk = Disk([self.folder])

    def path(self, name):
        return f"{self.folder}/{name}"

    def left(self, loss):
        return {name[len(self.folder) + 1:]: what for name, what in self.disk.left(loss).items() if name != self.folder}

    def test_what_is_not_synced_is_lost(self):
        self.disk.change("create", 0, self.path("new"))
        self.disk.change("write", 0, self.path("new"), data=b"data")
        self.assertEqual(self.left("late"), {"old": b"old", "new": b""})
        self.assertEqual(self.left("early"), {"old": b"old"})

    def test_what_is_synced_stays(self):
        self.disk.change("create", 0, self.path("new"))
        self.disk.change("write", 0, self.path("new"), data=b"data")
        self.disk.change("fsync", 0, self.path("new"))
        self.disk.change("write", 2, self.path("new"), data=b"more")
        for loss in ("late", "early"):
            self.assertEqual(self.left(loss), {"old": b"old", "new": b"data"})

    def test_the_length_before_the_data(self):
        self.disk.change("ftruncate", 5, self.path("old"))
        self.disk.change("write", 4, self.path("old"), data=b"e")
        self.assertEqual(self.left("holes"), {"old": b"old\0\0"})

    def test_a_rename_before_the_data(self):
        self.disk.change("create", 0, self.path("new"))
        self.disk.change("write", 0, self.path("new"), data=b"data")
        self.disk.change("rename", 0, self.path("old"), self.path("new"))
        self.assertEqual(self.left("late"), {"old": b""})
        self.assertEqual(self.left("early"), {"old": b"old"})

    def test_a_synced_file_under_its_new_name(self):
        self.disk.change("create", 0, self.path("new"))
        self.disk.change("write", 0, self.path("new"), data=b"data")
        self.disk.change("fsync", 0, self.path("new"))
        self.disk.change("rename", 0, self.path("old"), self.path("new"))
        self.assertEqual(self.left("late"), {"old": b"data"})
        self.assertEqual(self.left("early"), {"old": b"old", "new": b"data"})
        self.disk.change("fsync", 0, self.folder)
        self.assertEqual(self.left("early"), {"old": b"data"})

    def test_a_folder_that_is_renamed_and_one_that_is_exchanged(self):
        self.disk.change("mkdir", 0, self.path("a"))
        self.disk.change("create", 0, self.path("a/file"))
        self.disk.change("rename", 0, self.path("b"), self.path("a"))
        self.assertEqual(self.left("late"), {"old": b"old", "b": None, "b/file": b""})
        self.disk.change("rename", Disk.EXCHANGE, self.path("old"), self.path("b"))
        self.assertEqual(self.left("late"), {"b": b"old", "old": None, "old/file": b""})

    def test_what_is_left_keeps_its_inodes_and_times(self):
        os.mkdir(self.path("a"))
        self.disk.change("mkdir", 0, self.path("a"))
        os.rename(self.path("old"), self.path("a/new"))
        self.disk.change("rename", 0, self.path("a/new"), self.path("old"))
        os.truncate(self.path("a/new"), 1)
        self.disk.change("ftruncate", 1, self.path("a/new"))
        folder, file = os.stat(self.path("a")), os.stat(self.path("a/new"))
        self.disk.put("late")
        self.assertEqual(os.stat(self.path("a")).st_ino, folder.st_ino)
        left = os.stat(self.path("a/new"))
        self.assertEqual((left.st_ino, left.st_mtime_ns, left.st_size), (file.st_ino, file.st_mtime_ns, 3))

    def test_it_is_put_on_the_disk(self):
        self.disk.change("mkdir", 0, self.path("a"))
        self.disk.change("unlink", 0, self.path("old"))
        self.disk.put("late")
        self.assertEqual([p.name for p in pathlib.Path(self.folder).iterdir()], ["a"])
        self.disk.put("early")
        self.assertEqual((pathlib.Path(self.folder) / "old").read_bytes(), b"old")

    def test_hard_links_stay_one_file(self):
        os.link(self.path("old"), self.path("other"))
        self.disk.change("link", 0, self.path("other"), self.path("old"))
        self.disk.put("late")
        self.assertTrue(os.path.samefile(self.path("old"), self.path("other")))


class Record(unittest.TestCase):
    def test_a_rename_that_the_system_refused_is_not_replayed(self):
        with tempfile.TemporaryDirectory(prefix="shoal-disk-") as name, tempfile.NamedTemporaryFile() as record:
            folder = pathlib.Path(name)
            (folder / "file").write_bytes(b"content")
            (folder / "taken").mkdir()
            disk = Disk([folder])
            renames = "import os; os.rename('file', 'moved'); os.rename('moved', 'taken')"
            done = subprocess.run([sys.executable, "-c", renames], cwd=folder, env=crashing([folder], record=record.name),
                                  capture_output=True, text=True, check=False)
            self.assertIn("IsADirectoryError", done.stderr)
            disk.replay(record.name)
            self.assertEqual(disk.left("late"), {name: None, f"{name}/taken": None, f"{name}/moved": b"content"})


class PowerCuts(WithPrograms):
    MOST = 3  # moments of each scenario, the last change of an ordinary end among them

    def try_some(self, name):
        scenario, changes = self.scenario(name)
        self.assertTrue(any("sync" in change.split()[1] for change in changes), changes)
        for at in crash_points.sample(len(changes), self.MOST):
            for loss in LOSSES:
                with self.subTest(at=at, change=changes[at - 1], loss=loss):
                    scenario.attempt(at, loss=loss)

    def test_get_new(self):
        self.try_some("get_new")

    def test_daemon_over(self):
        self.try_some("daemon_over")

    def test_get_over(self):
        self.try_some("get_over")

    def test_get_more(self):
        self.try_some("get_more")

    def test_hashes_for_the_next_run(self):
        """Each record is stored, and the data that it describes is not."""
        for name, record in (("share_slowly", ".unfinished"), ("push_interrupted", "/resume")):
            scenario, changes = self.scenario(name)
            stored = next(at for at, change in enumerate(changes, 1) if "rename" in change and change.endswith(record))
            with self.subTest(name):
                scenario.attempt(stored + 1, loss="holes")

    def test_create(self):
        self.try_some("create")

    def test_daemon_add(self):
        self.try_some("daemon_add")

    def test_more_files_are_chosen_where_the_kernel_refuses_to_copy(self):
        """While it records, the preloaded library answers copy_file_range with EXDEV."""
        scenario, changes = self.scenario("daemon_choose")
        scenario.attempt(len(changes), loss="late")

    def test_files_that_are_chosen_later(self):
        """The first cut takes part of a piece that a delivered file shares, and the second follows the removal of the staging directory."""
        scenario, changes = self.scenario("daemon_choose")
        for call, ending in (("fsync", "/content/set/b.bin"), ("syncfs", "/target")):
            moments = [int(words[0]) for words in map(str.split, changes) if words[1] == call and words[2].endswith(ending)]
            scenario.attempt(moments[-1], loss="late")

    def test_daemon_move(self):
        self.try_some("daemon_move")

    def test_a_move_is_synced_after_its_last_file(self):
        """The state may reach the disk before names that nobody synced. Few cuts meet that moment."""
        changes = [change.split()[1:3] for change in self.scenario("daemon_move")[1]]
        last = max(at for at, (call, path) in enumerate(changes) if call == "rename" and path.endswith(".bin"))
        self.assertTrue(any(call == "fsync" and path.endswith("/other") for call, path in changes[last:]), changes[last:])

    def test_a_move_goes_on_that_has_copied_a_file_and_not_yet_removed_it(self):
        """The file was downloaded a moment before, and nobody had synced it."""
        scenario, changes = self.scenario("daemon_move_across")
        at = next(at for at, change in enumerate(changes, 1) if change.split()[1] == "unlink" and change.endswith("/set/b.bin"))
        # Threads race, so the moment is not the same in each run.
        for moment in range(at - 4, at + 2):
            with self.subTest(at=moment):
                scenario.attempt(moment, loss="late")

    def test_daemon_follow(self):
        self.try_some("daemon_follow")

    def test_tracker(self):
        self.try_some("tracker")

    def test_tracker_channels(self):
        self.try_some("tracker_channels")

    def test_daemon_watch(self):
        self.try_some("daemon_watch")

    def test_what_a_command_has_ended_well_is_on_the_disk(self):
        """One of the two losses takes the names that were not synced, the other the bytes."""
        for name in crash_points.JOBS:
            for loss in ("early", "late"):
                with self.subTest(name=name, loss=loss):
                    crash_points.SCENARIOS[name](self.shared).attempt(0, loss=loss)
