"""Pushes between the current programs and those of the release in SHOAL_RELEASED_BIN. run.sh runs these tests."""

import os
import shutil

import test_released_push as imitated
from released_push import (LARGE_MODEL, MODEL, NEXT_MODEL, SCENARIOS, add_host, by_host, interrupt_push, launches, push, staging_directories,
                           write_source)
from released_support import events, read, write

CURRENT_BIN, RELEASED_BIN = os.environ["SHOAL_BIN"], os.environ["SHOAL_RELEASED_BIN"]


class ReleasedOrigin(imitated.ReleasedOrigin):
    programs = {"shoal": RELEASED_BIN}

    def current_host(self, name):
        return add_host(self.box, name, programs=CURRENT_BIN)

    def test_create_update_and_repeat_with_mixed_hosts(self):
        self.current_host("new")
        add_host(self.box, "old")
        self.assert_create_update_and_repeat("old", "new")

    def test_install_uses_the_current_program_of_the_host(self):
        out = self.current_host("a")
        push(self.box, "a", "--install", "--encryption", "required")
        self.assertEqual((read(out / "model"), os.listdir(out.parent)), (MODEL, ["out"]))

    def test_moved_files_are_reported_as_a_warning(self):
        out = write(self.current_host("a"), {"model/notes": b"own"})
        [warning] = events(push(self.box, "a"), "warning")
        self.assertIn(str(out / "model.extra"), warning["message"])

    def test_an_upgraded_host_resumes(self):
        shutil.rmtree(self.source)
        add_host(self.box, "a")
        interrupt_push(self.box, "a")
        out = self.current_host("a")
        self.assertLess(by_host(push(self.box, "a"), "downloaded")["a"], len(LARGE_MODEL["weights"]))
        self.assertEqual((read(out / "model"), staging_directories(out)), (LARGE_MODEL, []))


class ReleasedAgent(imitated.ReleasedAgent):
    def released_host(self, name):
        return add_host(self.box, name, programs=RELEASED_BIN)

    def recorded_host(self, name, *scenarios):
        write(self.released_host(name), SCENARIOS[scenarios[0]][0])

    def test_create_update_and_repeat(self):
        self.released_host("a")
        self.assert_create_update_and_repeat("a")

    def test_each_version_keeps_extra_and_excluded_files(self):
        before = {**NEXT_MODEL, "notes": b"extra", "results/checkpoint": b"excluded"}
        old, new = (write(out, {"model": before}) for out in (self.released_host("old"), add_host(self.box, "new")))
        push(self.box, "old,new", "--exclude", "results")
        self.assertEqual((read(old / "model"), read(old / "model.old")), (MODEL, before))
        self.assertEqual((read(new / "model"), read(new / "model.extra")), ({**MODEL, "results/checkpoint": b"excluded"}, {"notes": b"extra"}))

    def test_extra_files_beside_unchanged_content_are_kept(self):
        out = self.released_host("a")
        push(self.box, "a")
        write(out / "model/notes", b"own")
        push(self.box, "a")
        self.assertEqual((read(out / "model"), read(out / "model.old")), (MODEL, {**MODEL, "notes": b"own"}))

    def test_delete_does_not_destroy_excluded_files(self):
        out = write(self.released_host("a"), {"model": {**NEXT_MODEL, "results/checkpoint": b"excluded"}})
        push(self.box, "a", "--delete", "--exclude", "results")
        self.assertEqual(read(out / "model.old/results/checkpoint"), b"excluded")

    def test_a_file_does_not_destroy_a_directory(self):
        out = write(self.released_host("a"), {"model": {"notes": b"own"}})
        shutil.rmtree(self.source)
        write_source(b"one file")
        push(self.box, "a")
        self.assertEqual((read(out / "model"), read(out / "model.old")), (b"one file", {"notes": b"own"}))

    def test_a_link_does_not_destroy_a_directory(self):
        out = write(self.released_host("a"), {"model": {**MODEL, "latest/notes": b"own"}})
        (self.source / "latest").symlink_to("weights")
        push(self.box, "a")
        self.assertEqual((os.readlink(out / "model/latest"), read(out / "model.old/latest")), ("weights", {"notes": b"own"}))

    def test_an_empty_file_does_not_destroy_a_directory(self):
        out = write(self.released_host("a"), {"model": {**MODEL, "empty/notes": b"own"}})
        write_source({"empty": b""})
        push(self.box, "a")
        self.assertEqual((read(out / "model/empty"), read(out / "model.old/empty")), (b"", {"notes": b"own"}))

    def test_install_does_not_use_the_release(self):
        out = write(self.released_host("a"), {"model": {"notes": b"own"}})
        (self.source / "weights").chmod(0o600)
        done = push(self.box, "a", "--install", "--keep-extra")
        self.assertEqual((events(done, "warning"), len(launches("a"))), ([], 1))
        self.assertEqual((read(out / "model"), (out / "model/weights").stat().st_mode & 0o777), ({**MODEL, "notes": b"own"}, 0o600))
        self.assertEqual(len(list(out.parent.glob(".cache/shoal/*/bin/shoal"))), 1)
