"""What the three programs' command lines have in common: help that fits a screen, slips of the finger, names, variables."""

import os
import pathlib
import re
import subprocess
import tempfile
import unittest

from shoal_testing.case import ProgramTest
from shoal_testing.processes import run
from shoal_testing.tools import program

PROGRAMS = ("shoal", "shoal-tracker", "torrentgen")
COLUMNS, LINES = 80, 24
ACTIONS = {"channel": ["create", "sign", "show", "register", "set", "assign", "diff", "renew", "list", "remove",
                       "latest", "status", "hosts", "forget", "log", "export", "import"],
           "fleet": ["list", "status", "add", "remove", "verify", "limit", "join", "leave", "forget"]}


def commands_of(name):
    return run([program(name), "--generate", "commands"]).stdout.split()


def pages():
    """The words of every command line that has help of its own."""
    for name in PROGRAMS:
        yield [name]
        for command in commands_of(name):
            yield [name, command]


def shoal(*words, env=None):
    return run([program(words[0]), *words[1:]], env={**os.environ, **(env or {})})


class Help(unittest.TestCase):
    def test_fits_a_screen_with_two_examples(self):
        for words in pages():
            with self.subTest(" ".join(words)):
                shown = shoal(*words, "--help")
                self.assertEqual((shown.returncode, shown.stderr), (0, ""))
                lines = shown.stdout.splitlines()
                self.assertLessEqual(len(lines), LINES, shown.stdout)
                self.assertLessEqual(max(map(len, lines)), COLUMNS, shown.stdout)
                self.assertEqual(lines[-3], "Examples:", shown.stdout)
                for example in lines[-2:]:
                    self.assertIn(" ".join(words), example)

    def test_explains_the_common_commands_and_names_the_others(self):
        def explained(page):
            return re.findall(r"^  ([a-z-]+)(?:, \w+)?  +[A-Z]", page, re.M)

        self.assertEqual(explained(shoal("shoal", "--help-all").stdout), commands_of("shoal"))
        shown = shoal("shoal", "--help").stdout
        others = re.search(r"More commands \(see --help-all\): (.*)\nRun ", shown, re.S)[1].replace(",", "").split()
        self.assertCountEqual(explained(shown) + others, commands_of("shoal"))
        self.assertRegex(shown, r"\nTransfer files:\n  push ")
        self.assertRegex(shown, r"\n\nPublish and follow releases:\n  init .*\n  fleet .*\n  publish ")

    def test_names_the_negation_of_a_flag(self):
        self.assertRegex(shoal("shoal", "push", "--help").stdout, r"(?s)--no-sync.*--no-tls")

    def test_each_action_has_a_page_with_an_example(self):
        def options(*words):
            return set(re.findall(r"^ +(?:-., )?(--[a-z-]+)", shoal("shoal", *words, "--help-all").stdout, re.M))

        for command, actions in ACTIONS.items():
            self.assertEqual(re.findall(r"^  ([a-z]+)  +[A-Z]", shoal("shoal", command, "--help").stdout, re.M), actions)
            self.assertEqual(set().union(*(options(command, action) for action in actions)), options(command))
            for action in actions:
                with self.subTest(f"{command} {action}"):
                    shown = shoal("shoal", command, action, "--help").stdout
                    self.assertRegex(shown, rf"\AUsage: shoal {command} {action} \[OPTION\]\.\.\.( \[?[A-Z]|\n)")
                    self.assertRegex(shown, f"\nExamples:\n  shoal {command} {action}[ \n]")
                    self.assertLessEqual(len(shown.splitlines()), LINES, shown)
                    self.assertLessEqual(max(map(len, shown.splitlines())), COLUMNS, shown)
                    self.assertEqual(shoal("shoal", "help", command, action).stdout, shown)
        self.assertEqual(options("channel", "sign"), {"--help", "--help-all", "--root", "--json"})

    def test_options_may_come_before_the_action(self):
        with tempfile.TemporaryDirectory() as folder:
            self.assertEqual(shoal("shoal", "key", "new", f"{folder}/k").returncode, 0)
            done = shoal("shoal", "channel", "--root", f"{folder}/k.key", "--publisher", f"{folder}/k.pub", "-t", "http://t:1/announce",
                         "-o", f"{folder}/a.channel", "--json", "create", "a/b")
            self.assertEqual(done.returncode, 0, done.stderr)
            self.assertIn('"name": "a/b"', done.stdout)

    def test_has_no_names_of_types(self):
        for words in pages():
            for page in ("--help", "--help-all"):
                shown = shoal(*words, page).stdout
                self.assertNotRegex(shown, r"\b(TEXT:|UINT|INT|FLOAT|NONNEGATIVE|:FILE|Env:|REQUIRED)\b", words)

    def test_names_every_option_and_explains_it_in_the_full_page(self):
        for words in pages():
            if len(words) == 1 and words != ["shoal-tracker"]:
                continue
            with self.subTest(" ".join(words)):
                every = set(re.findall(r"^ +(?:-., )?(--[a-z-]+)", shoal(*words, "--help-all").stdout, re.M))
                shown = set(re.findall(r"--[a-z-]+", shoal(*words, "--help").stdout))
                self.assertIn("--help", every)
                for action in ACTIONS["channel"] if words[-1] == "channel" else ():  # they fill its screen
                    shown |= set(re.findall(r"--[a-z][a-z0-9-]*", shoal(*words, action, "--help").stdout))
                self.assertEqual(every - shown - {"--help", "--help-all"}, set())

    def test_is_a_command_too(self):
        self.assertEqual(shoal("shoal", "help").stdout, shoal("shoal", "--help").stdout)
        self.assertEqual(shoal("shoal", "help", "get").stdout, shoal("shoal", "get", "--help").stdout)
        self.assertEqual(shoal("torrentgen", "help", "edit").stdout, shoal("torrentgen", "edit", "--help").stdout)
        self.assertEqual(shoal("shoal-tracker", "help").stdout, shoal("shoal-tracker", "--help").stdout)
        refused = shoal("shoal", "help", "gte")
        self.assertEqual(refused.returncode, 2)
        self.assertIn("did you mean 'get'?", refused.stderr)


class Slips(unittest.TestCase):
    def test_get_the_nearest_word(self):
        for words, says in ((["shoal", "lst"], "there is no command 'lst': did you mean 'list'?: see 'shoal --help'"),
                            (["shoal", "dowload", "x"], "there is no command 'dowload': see"),
                            (["shoal", "get", "x", "--tiemout", "5s"],
                             "there is no option '--tiemout': did you mean '--timeout'?: see 'shoal get --help'"),
                            (["shoal", "list", "--state", "eror"], "there is no state 'eror': did you mean 'error'?"),
                            (["torrentgen", "crate", "x"], "did you mean 'create'?"),
                            (["torrentgen", "show", "x", "--jsno"], "did you mean '--json'?"),
                            (["shoal-tracker", "--lisen", ":1"], "did you mean '--listen'?"),
                            (["shoal-tracker", "run"], "unexpected argument 'run'")):
            with self.subTest(words=words):
                done = shoal(*words)
                self.assertEqual((done.returncode, done.stdout), (2, ""))
                self.assertEqual(len(done.stderr.splitlines()), 1, done.stderr)
                self.assertIn(says, done.stderr)

    def test_values_that_cannot_be_are_refused_in_a_line(self):
        for words, code, says in ((["shoal", "get", "x", "-o", ""], 2, "--output: the value is empty: specify one"),
                                  (["shoal", "get", "x", "--seed-ratio", "-1"], 2, "--seed-ratio: '-1' is negative: write 0 or more"),
                                  (["shoal", "get", ""], 5, "'': the path is empty"),
                                  (["torrentgen", "show", ""], 5, "'': the path is empty")):
            with self.subTest(words=words):
                done = shoal(*words)
                self.assertEqual((done.returncode, done.stdout), (code, ""), done.stderr)
                self.assertLess(len(done.stderr), 160)
                self.assertIn(says, done.stderr)

    def test_where_nothing_can_be_written_the_exit_code_says_so(self):
        with tempfile.TemporaryDirectory() as folder, open("/dev/full", "w") as full:
            gone = subprocess.run([program("shoal"), "get", f"{folder}/none.torrent"], stderr=full)
            self.assertEqual(gone.returncode, 5, "and not that of a crash")
            torrent = pathlib.Path(folder, "a.torrent")
            self.assertEqual(shoal("torrentgen", "create", __file__, "-o", torrent).returncode, 0)
            cut = subprocess.run([program("torrentgen"), "show", torrent], stdout=full, stderr=subprocess.PIPE, text=True)
            self.assertEqual(cut.returncode, 5)
            self.assertIn("standard output: No space left on device", cut.stderr)


class Names(ProgramTest):
    def setUp(self):
        super().setUp()
        self.content = self.folder / "content.bin"
        self.content.write_bytes(b"x" * 50_000)

    def create(self, *options, env=None):
        torrent = self.folder / "a.torrent"
        torrent.unlink(missing_ok=True)
        done = shoal("torrentgen", "create", self.content, "-o", torrent, *options, env=env)
        self.assertEqual(done.returncode, 0, done.stderr)
        return torrent.read_bytes()

    def test_no_two_commands_share_a_variable_and_hooks_have_their_own(self):
        seen = {}
        for name in PROGRAMS:
            for command in ["", *commands_of(name)]:
                page = shoal(name, "--generate", f"man-{command}" if command else "man").stdout.replace("\\-", "-")
                for variable in re.findall(r"Environment: \\fB(\w+)\\fR", page):
                    self.assertNotIn(variable, seen)
                    self.assertFalse(variable.startswith("SHOAL_HOOK_"), variable)
                    seen[variable] = f"{name} {command}"
        self.assertEqual(seen["SHOAL_GET_OUTPUT"], "shoal get")
        self.assertEqual(seen["SHOAL_SHARE_OUTPUT"], "shoal share")
        self.assertEqual(seen["SHOAL_TRACKER_LISTEN"], "shoal-tracker ")
        self.assertEqual(seen["SHOAL_TORRENTGEN_CREATE_NAME"], "torrentgen create")

    def test_a_protection_of_files_without_its_prefix_is_not_ignored(self):
        push = ("shoal", "push", self.content, "--to", "/srv", "--hosts", "host", "--launcher", "false")
        for words, variable, meant in ((push, "SHOAL_KEEP_EXTRA", "SHOAL_PUSH_KEEP_EXTRA"), (push, "SHOAL_KEEP_OLD", "SHOAL_PUSH_KEEP_OLD"),
                                       (("torrentgen", "create", self.content, "-o", f"{self.content}.torrent"), "SHOAL_DRY_RUN", "SHOAL_TORRENTGEN_CREATE_DRY_RUN")):
            with self.subTest(variable):
                refused = shoal(*words, env={variable: "true"})
                self.assertEqual(refused.returncode, 2)
                self.assertIn(f"{variable}: there is no such variable: did you mean {meant}?", refused.stderr)

    def test_a_hooks_facts_are_no_options(self):
        plain = self.create()
        self.assertNotEqual(self.create(env={"SHOAL_TORRENTGEN_CREATE_NAME": "other"}), plain)
        self.assertEqual(self.create(env={"SHOAL_NAME": "other", "SHOAL_HOOK_NAME": "other"}), plain)


if __name__ == "__main__":
    unittest.main()
