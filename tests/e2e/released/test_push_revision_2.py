"""Pushes between the current programs and the recording of 0.3.0, whose agent has revision 2.

real_pushes_revision_2.py repeats the class `Transfers` with the release's own programs, and test_push_revision_3.py all classes with the
recording of 0.4.0.
"""

import os
import random
import shutil
import subprocess
import threading
import unittest

import test_released_push
from push_recording import REVISION_2, as_released, decode, messages, recording
from released_push import LATER_SCENARIOS, MODEL, NEXT_MODEL, SCENARIOS, add_host, by_host, launches, push, staging_directories, write_source
from released_support import NOISE, PIECE, ROOT, Sandbox, content, events, read, write
from shoal_testing.processes import PATIENCE

ALL_SCENARIOS = {**SCENARIOS, **LATER_SCENARIOS}
OUTCOMES = ("created", "replaced", "unchanged", "source")
OWN = {"notes": b"own", "results/checkpoint": b"own"}


def visible(directory):
    """Returns the files below a directory, without the records of pushes."""
    return {name: data for name, data in read(directory).items() if not name.startswith(".shoal-push-")}


def below(directory, files):
    return {f"{directory}/{name}": data for name, data in files.items()}


class RecordedOrigin(unittest.TestCase):
    """The current agent receives the recorded command and lines, unchanged."""

    release = REVISION_2

    def result(self, replies, ends):
        """Returns the first reply of these types, without the fields that depend on the machine, the moment or the wording."""
        reply = next(reply for reply in replies if reply and reply["type"] in ends)
        return {**{key: reply.get(key) for key in ("type", "outcome", "path", "filled", "link_target", "downloaded", "code")},
                **{key: reply.get("changes", {}).get(key) for key in ("moved", "moved_to", "deleted")}}

    def replay(self, box, name):
        """No origin serves data here, so a host that needs some only becomes ready. Returns the host's directory."""
        out = write(add_host(box, "a"), ALL_SCENARIOS[name][0])
        (_, command), *lines = recording(name, self.release)
        environment = {**box.environment, "PATH": f"{os.path.dirname(box.path('shoal'))}:{os.environ['PATH']}"}
        agent = box.enter_context(subprocess.Popen(["sh", "-c", f"exec {command}"], cwd=out.parent, env=environment, text=True,
                                                   stdin=subprocess.PIPE, stdout=subprocess.PIPE))
        watchdog = threading.Timer(PATIENCE, agent.kill)
        watchdog.start()
        box.callback(watchdog.cancel)
        print(*(line for sender, line in lines if sender == "origin"), sep="\n", file=agent.stdin, flush=True)
        needs_data = any(done["downloaded"] for done in messages(lines, "agent", "done"))
        ends = ("ready", "done", "failed") if needs_data else ("done", "failed")
        self.assertEqual(self.result((as_released("agent", decode(line), self.release) for line in agent.stdout), ends),
                         self.result(messages(lines, "agent"), ends))
        agent.communicate()  # it cleans up when its input ends
        return out

    def test_the_agent_answers_as_the_release_did(self):
        for name in ALL_SCENARIOS:
            with self.subTest(name), Sandbox() as box:
                self.replay(box, name)

    def test_the_agent_follows_the_recorded_rules(self):
        excluded = {**MODEL, "results/checkpoint": b"own"}
        expected = {"extra": {**below("model", MODEL), **below("model.extra", OWN)},
                    "exclude": {**below("model", excluded), "model.extra/notes": b"own"},
                    "delete": below("model", excluded),
                    "keep-extra": below("model", {**MODEL, **OWN}),
                    "fill-unchanged": {**MODEL, "notes": b"own"},
                    "fill-delete": MODEL}
        for name, files in expected.items():
            with self.subTest(name), Sandbox() as box:
                self.assertEqual(visible(self.replay(box, name)), files)

    def test_the_agent_sets_the_recorded_modes(self):
        with Sandbox() as box:
            model = self.replay(box, "chmod") / "model"
            self.assertEqual([oct((model / name).stat().st_mode & 0o777) for name in (".", "sub", "weights", "sub/config")],
                             ["0o750", "0o750", "0o640", "0o640"])


class RecordedAgent(test_released_push.PushCase):
    """The current origin receives the recorded replies, unchanged."""

    release = REVISION_2
    # A word of each warning that a scenario causes.
    warnings = {"created": [], "unchanged": [], "replaced": ["owners"], "source": ["prove"]}

    def replay(self, name, *words, code=0):
        add_host(self.box, "a", release=self.release, replay=[name])
        return push(self.box, "a", *(word for word in words if word != "--install"), code=code)

    def test_the_origin_reports_each_recorded_result(self):
        for name, (_, words, code) in {**ALL_SCENARIOS, "source": (None, (), 0)}.items():
            with self.subTest(name):
                process = self.replay(name, *words, code=code)
                last = messages(recording(name, self.release), "agent")[-1]
                if code:
                    self.assertEqual(by_host(process, "message", "host_failed"), {"a": last["message"]})
                    continue
                [done] = events(process, "host_done")
                self.assertEqual([done[key] for key in ("outcome", "path", "downloaded", "moved", "deleted", "attributes_changed")],
                                 [OUTCOMES[last["outcome"]], last["path"], last["downloaded"],
                                  *(last["changes"][key] for key in ("moved", "deleted", "attributes"))])

    def test_the_origin_warns_where_the_release_is_unsafe(self):
        for name, words in self.warnings.items():
            with self.subTest(name):
                warnings = [event["message"] for event in events(self.replay(name), "warning")]
                self.assertEqual(len(warnings), len(words), warnings)
                for warning, word in zip(warnings, words):
                    self.assertRegex(warning, f"^a: .*{word}.*--install")

    def test_the_command_and_the_options_have_their_recorded_values(self):
        varying = dict.fromkeys(("key", "source", "origin_addresses"))
        for name in ("created", "dry-created", "options", *LATER_SCENARIOS):
            with self.subTest(name):
                words = ALL_SCENARIOS[name][1]
                self.replay(name, *words)
                [lines], recorded = launches("a"), recording(name, self.release)
                [sent], [expected] = messages(lines, "origin", "setup"), messages(recorded, "origin", "setup")
                self.assertEqual(as_released("origin", sent, self.release) | varying, expected | varying | {"sync": True})  # now the default
                if "--install" not in words:
                    self.assertEqual(lines[0], recorded[0])

    def test_a_created_copy_causes_no_warning(self):
        self.assertEqual(events(self.replay("created"), "warning"), [])


class Transfers(test_released_push.PushCase):
    """Each push has two hosts. Here, the messages from and to `old` are reduced to those of the release, so both ends stand in for it."""

    release, hosts = REVISION_2, ("old", "new")
    setups_of_three_sources = [1, 1, 1]  # in each launch of the release's agent

    def add_host(self, name):
        return add_host(self.box, name, **({"imitate": "agent", "release": self.release} if name == "old" else {}))

    def setUp(self):
        super().setUp()
        self.outs = [self.add_host(name) for name in self.hosts]

    def push(self, *words, outcome, **named):
        done = push(self.box, ",".join(self.hosts), *words, **named)
        self.assertEqual(by_host(done, "outcome"), dict.fromkeys(self.hosts, outcome))
        return done

    def write_on_hosts(self, files):
        for out in self.outs:
            write(out, files)

    def assert_hosts_have(self, files):
        for out in self.outs:
            found = visible(out)
            self.assertEqual([name for name in sorted({*found, *files}) if found.get(name) != files.get(name)], [], out)
            self.assertEqual((staging_directories(out), list(out.glob("*.work"))), ([], []))

    def test_create_update_and_repeat(self):
        self.assert_create_update_and_repeat(*self.hosts)

    def test_update_with_several_changed_files(self):
        first = {**MODEL, "one/changed": content("first", 10 * PIECE), "two/deep/changed": b"first", "two/dropped": b"first", "gone/file": b"first"}
        second = {**NEXT_MODEL, "one/changed": content("second", 11 * PIECE), "two/deep/changed": b"again", "three/added": b"second"}
        write_source(first)
        self.push(outcome="created")
        inodes = [(out / "model/weights").stat().st_ino for out in self.outs]
        shutil.rmtree(self.source)
        write_source(second)
        done = self.push(outcome="replaced")
        self.assert_hosts_have(below("model", second))
        self.assertEqual([(out / "model/weights").stat().st_ino for out in self.outs], inodes)
        self.assertLess(max(by_host(done, "downloaded").values()), len(MODEL["weights"]))
        self.assertEqual(events(self.push(outcome="unchanged"), "done")[0]["downloaded"], 0)

    def test_extra_files_are_moved_and_excluded_ones_stay(self):
        self.write_on_hosts({"model": {**NEXT_MODEL, **OWN}})
        write_source({"results/checkpoint": b"of the origin"})
        done = self.push("--exclude", "results", outcome="replaced")
        self.assert_hosts_have({**below("model", MODEL), "model/results/checkpoint": b"own", "model.extra/notes": b"own"})
        self.assertEqual(by_host(done, "moved"), dict.fromkeys(self.hosts, 1))

    def test_delete_spares_excluded_files(self):
        self.write_on_hosts({"model": {**NEXT_MODEL, **OWN}})
        self.push("--delete", "--exclude", "results", outcome="replaced")
        self.assert_hosts_have({**below("model", MODEL), "model/results/checkpoint": b"own"})

    def test_keep_extra(self):
        self.write_on_hosts({"model": {**NEXT_MODEL, **OWN}})
        self.push("--keep-extra", outcome="replaced")
        self.assert_hosts_have(below("model", {**MODEL, **OWN}))

    def test_keep_old(self):
        self.write_on_hosts({"model": NEXT_MODEL})
        self.push("--keep-old", outcome="replaced")
        self.assert_hosts_have({**below("model", MODEL), **below("model.old", NEXT_MODEL)})

    def test_fill(self):
        self.write_on_hosts(OWN)
        for files, outcome in ((MODEL, "replaced"), (NEXT_MODEL, "replaced"), (NEXT_MODEL, "unchanged")):
            write_source(files)
            self.push("--fill", outcome=outcome)
            self.assert_hosts_have({**files, **OWN})

    def test_several_sources(self):
        # The two regular files go together, and fill a directory that exists by then.
        sources = ["origin/model", "origin/tokenizer", "origin/one", "origin/two"]
        for version, outcomes in ((b"first", ["created", "created", "replaced"]), (b"second", ["replaced"] * 3), (b"second", ["unchanged"] * 3)):
            files = {**below("model", {**MODEL, "sub/config": version}), "tokenizer/words": version, "one": version, "two": b"2"}
            write("origin", files)
            done = push(self.box, ",".join(self.hosts), sources=sources)
            self.assert_hosts_have(files)
            for host in self.hosts:
                self.assertEqual(sorted(event["outcome"] for event in events(done, "host_done") if event["host"] == host), outcomes)
                if host.startswith("old"):
                    self.assertEqual([len(messages(lines, "origin", "setup")) for lines in launches(host)], self.setups_of_three_sources)

    def test_private_modes_and_times_arrive(self):
        for name, mode in (("sub/config", 0o600), ("sub", 0o750)):
            (self.source / name).chmod(mode)
            os.utime(self.source / name, (1_700_000_000, 1_700_000_000))
        self.push(outcome="created")
        for out in self.outs:
            found = [(out / "model" / name).stat() for name in ("sub/config", "sub")]
            self.assertEqual([(status.st_mode & 0o777, status.st_mtime) for status in found], [(0o600, 1_700_000_000), (0o750, 1_700_000_000)])

    def test_moved_data_is_found_with_a_chunk_index(self):
        self.write_on_hosts({"model": {**MODEL, "weights": b"inserted" + NOISE}})
        write_source({"weights": NOISE})
        done = self.push(outcome="replaced")
        self.assert_hosts_have(below("model", {**MODEL, "weights": NOISE}))
        self.assertLess(max(by_host(done, "downloaded").values()), len(NOISE) // 2)

    def test_a_draft_reaches_hosts_with_and_without_an_older_version(self):
        for older, newer in (self.outs, self.outs[::-1]):
            shutil.rmtree(newer, ignore_errors=True)
            write(older, {"model": NEXT_MODEL})
            large = {**MODEL, "large": random.randbytes(32 << 20)}
            write_source(large)
            push(self.box, ",".join(self.hosts))
            self.assert_hosts_have(below("model", large))

    def test_a_host_that_has_the_source_is_left_alone(self):
        for out in self.outs:
            out.symlink_to(ROOT / "origin")
        self.push(outcome="source")
        self.assertEqual(read("origin"), below("model", MODEL))

    def test_a_failure_keeps_its_exit_code(self):
        self.write_on_hosts(b"not a directory")
        failures = by_host(push(self.box, ",".join(self.hosts), code=5), "message", "host_failed")
        self.assertEqual({host: "Not a directory" in message for host, message in failures.items()}, dict.fromkeys(self.hosts, True))
