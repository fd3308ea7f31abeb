"""Pushes between the current programs and the recorded release. real_pushes.py repeats most of these tests with the release's own programs."""

import os
import subprocess
import threading
import unittest

from push_recording import as_released, decode, messages, recording
from released_push import MODEL, NEXT_MODEL, SCENARIOS, add_host, by_host, launches, push, staging_directories, write_source
from released_support import ROOT, Sandbox, events, read, write
from shoal_testing.processes import PATIENCE


class PushCase(unittest.TestCase):
    programs = None

    def setUp(self):
        self.addCleanup(os.umask, os.umask(0o022))
        self.box = self.enterContext(Sandbox(self.programs))
        self.source = write_source(MODEL)

    def assert_create_update_and_repeat(self, *hosts):
        downloaded = []
        for files, outcome in ((MODEL, "created"), (NEXT_MODEL, "replaced"), (NEXT_MODEL, "unchanged")):
            write_source(files)
            done = push(self.box, ",".join(hosts))
            self.assertEqual(by_host(done, "outcome"), dict.fromkeys(hosts, outcome))
            downloaded.append(events(done, "done")[0]["downloaded"])
            for host in hosts:
                out = ROOT / "hosts" / host / "out"
                self.assertEqual((read(out / "model"), list(out.glob("model.*")), staging_directories(out)), (files, [], []))
        self.assertLess(downloaded[1], downloaded[0])
        self.assertEqual(downloaded[2], 0)


class RecordedOrigin(unittest.TestCase):
    """The current agent receives the recorded command and lines, unchanged."""

    def first_result(self, replies):
        """No origin serves data here, so a host that needs some only becomes ready. Asking for an index is optional."""
        kinds = []
        for reply in replies:
            if reply and reply["type"] not in ("heartbeat", "progress", "needs_index"):
                kinds.append(reply["type"])
                if reply["type"] in ("ready", "done", "failed"):
                    return kinds, [reply.get(key) for key in ("outcome", "path", "code")]
        return kinds, None

    def test_the_agent_answers_as_the_release_did(self):
        for name, (existing, _, _) in SCENARIOS.items():
            with self.subTest(name), Sandbox() as box:
                home = write(add_host(box, "a"), existing).parent
                (_, command), *lines = recording(name)
                environment = {**box.environment, "PATH": f"{os.path.dirname(box.path('shoal'))}:{os.environ['PATH']}"}
                agent = box.enter_context(subprocess.Popen(["sh", "-c", f"exec {command}"], cwd=home, env=environment, text=True,
                                                           stdin=subprocess.PIPE, stdout=subprocess.PIPE))
                watchdog = threading.Timer(PATIENCE, agent.kill)
                watchdog.start()
                box.callback(watchdog.cancel)
                print(*(line for sender, line in lines if sender == "origin"), sep="\n", file=agent.stdin, flush=True)
                self.assertEqual(self.first_result(as_released("agent", decode(line)) for line in agent.stdout),
                                 self.first_result(messages(lines, "agent")))


class ReleasedOrigin(PushCase):
    def current_host(self, name):
        return add_host(self.box, name, imitate="origin")

    def test_create_update_and_repeat(self):
        self.current_host("a")
        self.current_host("b")
        self.assert_create_update_and_repeat("a", "b")

    def test_excluded_and_extra_files_are_moved(self):
        own = {"results/checkpoint": b"excluded", "notes": b"extra"}
        out = write(self.current_host("a"), {"model": {**NEXT_MODEL, **own}})
        write_source({"results/checkpoint": b"of the origin"})
        push(self.box, "a", "--exclude", "results")
        self.assertEqual((read(out / "model"), read(out / "model.extra")), (MODEL, own))

    def test_only_the_executable_bit_is_sent(self):
        out = self.current_host("a")
        (self.source / "weights").chmod(0o775)
        (self.source / "sub/config").chmod(0o664)
        push(self.box, "a")
        self.assertEqual([oct((out / "model" / name).stat().st_mode & 0o777) for name in (".", "sub", "weights", "sub/config")],
                         ["0o755", "0o755", "0o755", "0o644"])

    def test_keep_old(self):
        out = write(self.current_host("a"), {"model": NEXT_MODEL})
        push(self.box, "a", "--keep-old")
        self.assertEqual((read(out / "model"), read(out / "model.old")), (MODEL, NEXT_MODEL))

    def test_a_failure_keeps_its_exit_code(self):
        write(self.current_host("a"), b"not a directory")
        self.assertIn("Not a directory", by_host(push(self.box, "a", code=5), "message", "host_failed")["a"])


class ReleasedAgent(PushCase):
    def released_host(self, name):
        return add_host(self.box, name, imitate="agent")

    def recorded_host(self, name, *scenarios):
        """Adds a host that answers each launch as in one of the scenarios."""
        add_host(self.box, name, replay=scenarios)

    def setups(self, host, field):
        return [setup[field] for lines in launches(host) for setup in messages(lines, "origin", "setup")]

    def test_create_update_and_repeat_with_mixed_hosts(self):
        self.released_host("old")
        add_host(self.box, "new")
        self.assert_create_update_and_repeat("old", "new")

    def test_a_released_host_gets_the_real_manifest_while_others_get_a_draft(self):
        outs = [self.released_host("old"), add_host(self.box, "new")]
        large = {"large": os.urandom(32 << 20)}
        write_source(large)
        push(self.box, "old,new")
        for out in outs:
            self.assertTrue(read(out / "model") == {**MODEL, **large}, out)

    def test_only_a_released_host_is_named_and_checked_first(self):
        self.recorded_host("released1", "dry-created", "created")
        add_host(self.box, "current1")
        done = push(self.box, "released1,current1")
        [warning] = events(done, "warning")
        self.assertRegex(warning["message"], "^released1: .*too old.*--install")
        self.assertEqual(sorted((event["host"], event["outcome"]) for event in events(done, "host_done")),
                         [("current1", "created"), ("released1", "created")])
        self.assertEqual((self.setups("released1", "dry_run"), self.setups("current1", "dry_run")), ([True, False], [False]))
        self.assertEqual([lines[0] for lines in launches("released1")], [recording("created")[0]] * 2)

    def test_the_old_version_is_kept_only_if_it_may_have_extra_files(self):
        expected = {"dry-replaced": False, "dry-extra": True, "dry-replaced-extra": True, "dry-file": True, "dry-directory": True,
                    "dry-replaced-directory": True}
        for name in expected:
            self.recorded_host(name, name, "replaced")
        self.assertEqual(by_host(push(self.box, ",".join(expected)), "outcome"), dict.fromkeys(expected, "replaced"))
        self.assertEqual({name: self.setups(name, "keep_old")[1] for name in expected}, expected)

    def test_options_have_their_recorded_values(self):
        self.recorded_host("a", "options")  # --keep-old needs no check
        push(self.box, "a", *(word for word in SCENARIOS["options"][1] if word != "--install"))
        [sent], [recorded] = (messages(lines, "origin", "setup") for lines in (launches("a")[0], recording("options")))
        varying = dict.fromkeys(("key", "source", "origin_addresses"))
        self.assertEqual(as_released("origin", sent) | varying, recorded | varying)

    def test_delete_skips_the_check(self):
        self.recorded_host("a", "replaced")
        push(self.box, "a", "--delete")
        self.assertEqual((self.setups("a", "dry_run"), self.setups("a", "keep_old")), ([False], [False]))

    def test_delete_with_a_selection_keeps_the_old_version(self):
        self.recorded_host("a", "dry-replaced-extra", "replaced")
        push(self.box, "a", "--delete", "--exclude", "notes")
        self.assertEqual(self.setups("a", "keep_old"), [False, True])

    def test_a_dry_run_launches_once(self):
        expected = {"dry-created": "created", "dry-unchanged": "unchanged", "dry-extra": "replaced"}
        for name in expected:
            self.recorded_host(name, name)
        self.assertEqual(by_host(push(self.box, ",".join(expected), "--dry-run"), "outcome"), expected)
        self.assertEqual([self.setups(name, "dry_run") for name in expected], [[True]] * 3)

    def test_a_failed_check_fails_the_host(self):
        self.recorded_host("a", "dry-failed")
        self.assertIn("Not a directory", by_host(push(self.box, "a", code=5), "message", "host_failed")["a"])
        self.assertEqual(self.setups("a", "dry_run"), [True])

    def assert_only_the_released_host_fails(self, *words):
        before = {**NEXT_MODEL, "notes": b"own"}
        old, new = write(self.released_host("old"), {"model": before}), add_host(self.box, "new")
        done = push(self.box, "old,new", *words, code=1)
        self.assertIn("--install", by_host(done, "message", "host_failed")["old"])
        self.assertEqual((os.listdir(old), read(old / "model"), read(new / "model")), (["model"], before, MODEL))

    def test_keep_extra_is_refused(self):
        self.assert_only_the_released_host_fails("--keep-extra")

    def test_a_private_file_is_refused(self):
        (self.source / "sub/config").chmod(0o640)
        self.assert_only_the_released_host_fails()

    def test_a_private_directory_is_refused(self):
        (self.source / "sub").chmod(0o700)
        self.assert_only_the_released_host_fails()

    def test_private_modes_from_chmod_are_refused(self):
        self.assert_only_the_released_host_fails("--chmod", "F600")
