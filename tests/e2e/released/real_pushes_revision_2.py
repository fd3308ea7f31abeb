"""Pushes between the current programs and those of 0.3.0 in SHOAL_RELEASED_BIN. run.sh runs these tests.

A host whose name begins with "old" has the release, and any other has the current programs.
"""

import itertools
import os
import shutil

import test_push_revision_2 as imitated
import test_released_push
from released_push import (LARGE_MODEL, MODEL, NEXT_MODEL, PUSH_PIECE, add_host, by_host, interrupt_push, launches, push, staging_directories,
                           start_push, write_source)
from released_support import read, write

CURRENT_BIN, RELEASED_BIN = os.environ["SHOAL_BIN"], os.environ["SHOAL_RELEASED_BIN"]


class RealHosts:
    def add_host(self, name):
        return add_host(self.box, name, programs=RELEASED_BIN if name.startswith("old") else CURRENT_BIN)

    def test_a_large_manifest_travels_in_frames(self):
        files = {f"{number:0200}": b"%d" % number for number in range(1000)}
        write_source(files)
        self.push(outcome="created")
        self.assert_hosts_have(imitated.below("model", {**MODEL, **files}))
        self.assertEqual([("frame", "e") in launches(host)[0] for host in self.hosts], [True, True])

    def test_install(self):
        self.push("--install", "--encryption", "required", outcome="created")
        self.assert_hosts_have(imitated.below("model", MODEL))


class ReleasedOrigin(RealHosts, imitated.Transfers):
    programs, hosts = {"shoal": RELEASED_BIN}, ("new1", "new2")

    def test_install_uses_the_current_program_of_the_host(self):
        self.push("--install", outcome="created")
        self.assertEqual([os.listdir(out.parent) for out in self.outs], [["out"], ["out"]])


class ReleasedOriginWithMixedHosts(RealHosts, imitated.Transfers):
    programs, hosts = {"shoal": RELEASED_BIN}, ("old", "new")


class ReleasedAgent(RealHosts, imitated.Transfers):
    hosts = ("old1", "old2")

    def test_install_does_not_use_the_release(self):
        self.push("--install", outcome="created")
        self.assertEqual([len(list(out.parent.glob(".cache/shoal/*/bin/shoal"))) for out in self.outs], [1, 1])


class Downgrade(test_released_push.PushCase):
    def test_the_release_loses_no_file_of_an_update_that_was_killed_at_any_step(self):
        for step in itertools.count(1):
            out = add_host(self.box, "a")
            write_source(MODEL)
            push(self.box, "a")
            write(out / "model/notes", b"own")
            write_source(NEXT_MODEL)
            killed = write("killed/shoal", f"""#!/bin/sh
LD_PRELOAD={CURRENT_BIN}/libcrash_point.so CRASH_UNDER={out} CRASH_AT={step} exec {CURRENT_BIN}/shoal "$@"
""".encode())
            killed.chmod(0o755)
            add_host(self.box, "a", programs=str(killed.parent))
            if start_push(self.box, "a").wait() == 0:
                return self.assertGreater(step, 30)
            add_host(self.box, "a", programs=RELEASED_BIN)
            push(self.box, "a")
            self.assertEqual((read(out / "model"), {file.read_bytes() for file in out.glob("model.extra*/notes")}), (NEXT_MODEL, {b"own"}), step)
            shutil.rmtree(out)


class CurrentOriginWithMixedHosts(RealHosts, imitated.Transfers):
    hosts = ("old", "new")


class Upgrade(test_released_push.PushCase):
    """The release is at both ends at first, and is then replaced at one end or at both."""

    def for_each_upgrade(self, before, after):
        for host, origin, agent in (("host", RELEASED_BIN, CURRENT_BIN), ("origin", CURRENT_BIN, RELEASED_BIN), ("both", CURRENT_BIN, CURRENT_BIN)):
            with self.subTest(host):
                shutil.rmtree(self.source)
                self.box.programs = {"shoal": RELEASED_BIN}
                add_host(self.box, host)
                before(host)
                self.box.programs = {"shoal": origin}
                after(host, add_host(self.box, host, programs=agent))

    def test_an_interrupted_push_resumes(self):
        def resume(host, out):
            [directory] = staging_directories(out)
            staged, whole = read(directory / "content/model/weights"), LARGE_MODEL["weights"]
            missing = sum(PUSH_PIECE for at in range(0, len(whole), PUSH_PIECE) if staged[at:at + PUSH_PIECE] != whole[at:at + PUSH_PIECE])
            self.assertTrue(0 < missing < len(whole), missing)
            self.assertLessEqual(by_host(push(self.box, host), "downloaded")[host], missing)
            self.assertEqual((read(out / "model"), staging_directories(out)), (LARGE_MODEL, []))
        self.for_each_upgrade(lambda host: interrupt_push(self.box, host), resume)

    def test_the_record_of_the_release_tells_pushed_files_from_own_ones(self):
        def create(host):
            write_source({**MODEL, "dropped": b"pushed once"})
            push(self.box, host)

        def update(host, out):
            done = push(self.box, host)
            self.assertEqual((by_host(done, "outcome"), by_host(done, "downloaded")), ({host: "unchanged"}, {host: 0}))
            write(out / "model/notes", b"own")
            (self.source / "dropped").unlink()
            write_source(NEXT_MODEL)
            push(self.box, host)
            self.assertEqual((read(out / "model"), read(out / "model.extra")), (NEXT_MODEL, {"notes": b"own"}))
        self.for_each_upgrade(create, update)
