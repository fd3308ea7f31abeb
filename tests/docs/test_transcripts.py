"""Every transcript in the documents is what the programs print, but for times, rates and the like."""

import os
import pathlib
import tempfile
import unittest

import transcripts

# The file that runs a document's blocks for a slow check.
SLOW_RUNNERS = {("docs/mirror.md", "huggingface"): "tests/huggingface/run.sh",
                ("docs/kubernetes.md", "kubernetes"): "tests/kubernetes/test_guide.py"}


class Transcripts(unittest.TestCase):
    def check(self, name):
        document = transcripts.Document(transcripts.ROOT / name)
        self.assertIn(None, document.checks, "no transcript: is the list below still right?")
        found = "\n".join(transcripts.differences(document, transcripts.run(document, os.environ["SHOAL_BIN"])))
        self.assertEqual(found, "", f"\n{found}\nWhere the program is right: tests/docs/transcripts.py update BIN {name}")

    def test_readme(self):
        self.check("README.md")

    def test_torrentgen(self):
        self.check("docs/torrentgen.md")

    def test_tracker(self):
        self.check("docs/tracker.md")

    def test_client(self):
        self.check("docs/client.md")

    def test_daemon(self):
        self.check("docs/daemon.md")

    def test_mirror(self):
        self.check("docs/mirror.md")

    def test_push(self):
        self.check("docs/push.md")

    def test_sources(self):
        self.check("docs/sources.md")

    def test_tasks(self):
        self.check("docs/tasks.md")

    def test_watch(self):
        self.check("docs/watch.md")

    def test_following(self):
        self.check("docs/following.md")

    def test_channels(self):
        self.check("docs/channels.md")

    def test_fleet(self):
        self.check("docs/fleet.md")

    def test_ci(self):
        self.check("docs/ci.md")

    def test_networks(self):
        self.check("docs/networks.md")

    def test_push_hosts(self):
        self.check("docs/push-hosts.md")

    def test_trees(self):
        self.check("docs/trees.md")

    def test_no_document_is_left_out(self):
        tested = {f"{name[len('test_'):]}.md" for name in dir(self) if name.startswith("test_")}
        ordinary = {path.name.lower().replace("-", "_") for path in transcripts.documents()
                    if None in transcripts.Document(path).checks}
        self.assertEqual(ordinary - tested, set())

    def test_no_slow_block_is_left_out(self):
        found = {(str(path.relative_to(transcripts.ROOT)), check) for path in transcripts.documents()
                 for check in transcripts.Document(path).checks - {None}}
        self.assertEqual(found, set(SLOW_RUNNERS))
        for (name, check), runner in SLOW_RUNNERS.items():
            self.assertRegex((transcripts.ROOT / runner).read_text(), rf"{name}.*slow\W+{check}")


class Blocks(unittest.TestCase):
    def document(self, slow=None):
        path = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()), "page.md")
        path.write_text("```console\n$ cat a.yaml\n```\n```yaml file=a.yaml\na: 1\n```\n```console loose slow=x\n$ echo slow\n```\n")
        return transcripts.Document(path, slow)

    def test_a_slow_block_runs_only_in_its_check(self):
        for slow, count in ((None, 1), ("y", 1), ("x", 2)):
            self.assertEqual([command.text for command in self.document(slow).commands], ["cat a.yaml", "echo slow"][:count])

    def test_a_block_with_a_name_is_a_file(self):
        self.assertEqual(list(transcripts.run(self.document(), os.environ["SHOAL_BIN"]).values()), [["a: 1"]])


class Comparing(unittest.TestCase):
    """What counts as the same."""

    def test_times_and_rates_differ_from_run_to_run(self):
        self.assertTrue(transcripts.matches(["x: verified, in 2.0s (360.7 MB/s)"], ["x: verified, in 13s (9 kB/s)"]))

    def test_sizes_and_hashes_do_not(self):
        self.assertFalse(transcripts.matches(["size 700.00 MiB"], ["size 701.00 MiB"]))
        self.assertFalse(transcripts.matches(["info-hash fd16"], ["info-hash fd17"]))

    def test_lines_left_out(self):
        self.assertTrue(transcripts.matches(["a", "[...]", "z"], ["a", "b", "c", "z"]))
        self.assertTrue(transcripts.matches(["a", "[...]"], ["a"]))
        self.assertFalse(transcripts.matches(["a", "[...]", "z"], ["a", "b"]))

    def test_a_missing_or_a_further_line(self):
        self.assertFalse(transcripts.matches(["a", "b"], ["a"]))
        self.assertFalse(transcripts.matches(["a"], ["a", "b"]))

    def test_loose_blocks_compare_words(self):
        self.assertTrue(transcripts.matches(["  1   17%  1 min  [##--]"], ["  1  100%  2 min  [####]"], loose=True))
        self.assertFalse(transcripts.matches(["17% Downloading"], ["17% Idle"], loose=True))
