"""Configuration files of the three programs: what is wrong in one is said with its line, before anything starts."""

import os
import pathlib
import re
import unittest

from shoal_testing import programs
from shoal_testing.case import ProgramTest
from shoal_testing.certificates import make_certificate
from shoal_testing.processes import run
from shoal_testing.tools import program

# A command of each program that ends by itself, and the table in which its options stand.
COMMANDS = {
    "torrentgen": (["create", "content", "--dry-run"], "[create]\n"),
    "shoal-tracker": (["--check-config"], ""),
    "shoal": (["seed", "no.torrent", "content"], "[seed]\n"),
}


class ConfigurationTest(ProgramTest):
    def setUp(self):
        super().setUp()
        (self.folder / "content").write_bytes(b"content")

    def run_it(self, name, *arguments, environment=None):
        return run([program(name), *arguments], cwd=self.folder, env={**os.environ, **(environment or {})})

    def refusal(self, name, *arguments):
        """The one line on standard error of a program that refuses its configuration."""
        done = self.run_it(name, *arguments, "--config", "a.toml")
        self.assertEqual((done.returncode, done.stdout), (2, ""), done.stderr)
        self.assertEqual(done.stderr.count("\n"), 1, done.stderr)
        return done.stderr.removeprefix(f"{name}: ").rstrip()


class EveryProgram(ConfigurationTest):
    # (what to write below the table, with a fault in its second line; what is said behind "a.toml:LINE: ")
    FAULTS = (
        ("# a comment\nsome nonsense\n", "Error while parsing key-value pair: expected '=', saw 'n'"),
        ("# a comment\ncomment = \"text\n", "Error while parsing "),
        ("# a comment\nhelp = true\n", "'help' cannot be set in a file"),
    )

    def test_faults_are_named_with_file_and_line(self):
        for name, (arguments, table) in COMMANDS.items():
            for text, why in self.FAULTS:
                with self.subTest(program=name, text=text):
                    self.write("a.toml", table + text)
                    line = table.count("\n") + 2
                    said = self.refusal(name, *arguments)
                    self.assertTrue(said.startswith(f"a.toml:{line}: {why}"), said)

    def test_the_nearest_key_or_its_table_is_suggested(self):
        for name, text, says in (
                ("torrentgen", "[create]\npiece_size = '1MiB'\n",
                 "a.toml:2: there is no option 'piece_size': did you mean 'piece-size'?"),
                ("torrentgen", "no-announce = true\n",
                 "a.toml:1: there is no option 'no-announce': move it to the table [edit]"),
                ("torrentgen", "[crate]\n", "a.toml:1: there is no command 'crate': did you mean [create]?"),
                ("shoal-tracker", "\nintervall = '30s'\n",
                 "a.toml:2: there is no option 'intervall': did you mean 'interval'?"),
                ("shoal-tracker", "[tracker]\ninterval = '30s'\n",
                 "a.toml:1: there is no table 'tracker': move its keys to the top level"),
                ("shoal", "[seed]\n\nlimit-upp = '1MB/s'\n",
                 "a.toml:3: there is no option 'limit-upp': did you mean 'limit-up'?"),
                ("shoal", "[seed]\nwatch-dir = 'x'\n",
                 "a.toml:2: there is no option 'watch-dir': move it to the table [daemon]"),
                ("shoal", "watch-dir = 'x'\n",
                 "a.toml:1: there is no option 'watch-dir': move it to the table [daemon]"),
                ("shoal", "[deamon]\n", "a.toml:1: there is no command 'deamon': did you mean [daemon]?")):
            with self.subTest(text=text):
                self.write("a.toml", text)
                self.assertEqual(self.refusal(name, *COMMANDS[name][0]), says)

    def test_an_empty_value_is_refused(self):
        for name, key, value in (("torrentgen", "exclude", "[]"), ("shoal-tracker", "key-file", "''"), ("shoal-tracker", "fleet", "' '"),
                                 ("shoal", "peers-from", "[]"), ("shoal", "peers-from", "''"), ("shoal", "fleet", "''")):
            with self.subTest(key=key, value=value):
                arguments, table = COMMANDS[name]
                self.write("a.toml", f"{table or chr(10)}{key} = {value}\n")
                self.assertEqual(self.refusal(name, *arguments), f"a.toml:2: '{key}' is empty: give it a value, or remove the line")

    def test_a_variable_that_would_open_a_service_is_refused(self):
        daemon, tracker = ("shoal", "daemon", "--state-dir", "state"), ("shoal-tracker", "--db", ":memory:")
        for command, variable, value, says in (
                (daemon, "SHOAL_DAEMON_PEERS_FROM", "", "the variable is empty"), (daemon, "SHOAL_FLEET", "", "the variable is empty"),
                (daemon, "SHOAL_DAEMON_RPC_TOKEN_FILE", "", "the variable is empty"), (tracker, "SHOAL_TRACKER_KEY_FILE", "", "the variable is empty"),
                (daemon, "SHOAL_DAEMON_PEER_FROM", "10.0.0.0/8", "did you mean SHOAL_DAEMON_PEERS_FROM?"),
                (tracker, "SHOAL_TRACKER_ALLOWLIST", "content", "did you mean SHOAL_TRACKER_ALLOW_LIST?")):
            with self.subTest(variable):
                done = self.run_it(*command, environment={variable: value})
                self.assertEqual(done.returncode, 2, done.stderr)
                self.assertRegex(done.stderr, f"{variable}: .*{re.escape(says)}")
        of_others = {"SHOAL_TRACKER_PORT": "tcp://10.0.0.1:6969", "SHOAL_TRACKER_SERVICE_HOST": "10.0.0.1", "SHOAL_TRACKER_SERVICE_PORT": "6969",
                     "SHOAL_TRACKER_PORT_6969_TCP": "tcp://10.0.0.1:6969", "SHOAL_TRACKER_URL": "http://tracker", "SHOAL_TRACKER_VERSION": "1",
                     "SHOAL_TRACKER_INTERVAL": ""}
        self.assertEqual(self.run_it(*tracker, "--check-config", environment=of_others).returncode, 0)

    def test_the_daemon_does_not_start_with_an_unknown_key(self):
        self.write("a.toml", "[daemon]\npeers_from = ['10.0.0.0/28']\n")
        self.assertEqual(self.refusal("shoal", "daemon", "--state-dir", "state"),
                         "a.toml:2: there is no option 'peers_from': did you mean 'peers-from'?")

    def test_a_faulty_reload_keeps_the_settings(self):
        setting = f"rpc-token-file = '{self.write('token', 'a-long-token', 0o600)}'\n"
        config = self.write("a.toml", setting)
        daemon = self.enterContext(programs.Daemon(self.folder / "state", None, "--config", config))
        for text, line in (("[deamon]\n" + setting, 1), ("[daemon]\n[dht-node]\n" + setting, 3), ("\n" + setting.replace("-", "_", 1), 2),
                           ("rpc-token-file = ''\n", 1)):
            self.write("a.toml", text)
            daemon.reload()
            self.assertIn(f"a.toml:{line}: ", daemon.next_line("reload failed"))
            self.assertEqual(daemon.request("/metrics").status, 401)

    def test_values_of_the_wrong_kind_are_named_with_their_line(self):
        for name, text, says in (
                ("torrentgen", "[create]\npiece-size = 'large'\n",
                 "a.toml:2: --piece-size: invalid value 'large', expected a value such as 5MiB, 5MB or 1G"),
                ("torrentgen", "[create]\nforce = 'maybe'\n",
                 "a.toml:2: 'force' takes a boolean: write true or false, without quotes"),
                ("torrentgen", "[create]\nname = ['a', 'b']\n",
                 "a.toml:2: 'name' takes one value: remove the brackets"),
                ("shoal-tracker", "interval = 'soon'\n",
                 "a.toml:1: --interval: invalid value 'soon', expected a value such as 30s, 10m or 2h"),
                ("shoal-tracker", "\ninterval = '25h'\n", "a.toml:2: --interval: it must be from 1s to 24h"),
                ("shoal-tracker", "db = [[1]]\n",
                 "a.toml:1: 'db' takes a string or a number: put strings in \"quotes\""),
                ("shoal", "[seed]\nlimit-up = 'fast'\n",
                 "a.toml:2: --limit-up: invalid value 'fast', expected a value such as 300MB/s or 40Gbit/s"),
                ("shoal", "[daemon]\nmax-peers = 0\n", "a.toml:2: --max-peers: Value 0 not in range 1 to 65535")):
            with self.subTest(text=text):
                self.write("a.toml", text)
                said = self.refusal(name, *COMMANDS[name][0])
                said = re.sub(r"range \[(\d+) - (\d+)\]", r"range \1 to \2", said)  # as CLI11 2.4 writes it
                self.assertTrue(said.startswith(says), said)

    def test_the_line_is_only_named_for_what_the_file_says(self):
        self.write("a.toml", "interval = '30s'\n")
        done = self.run_it("shoal-tracker", "--config", "a.toml", "--interval", "25h", "--check-config")
        self.assertTrue(done.stderr.startswith("shoal-tracker: --interval: "), done.stderr)
        done = self.run_it("shoal-tracker", "--config", "a.toml", "--check-config",
                           environment={"SHOAL_TRACKER_INTERVAL": "25h"})
        self.assertTrue(done.stderr.startswith("shoal-tracker: --interval: "), done.stderr)

    def test_texts_keep_their_commas_and_hashes(self):
        self.write("a.toml", "[create]\ncomment = 'one, two # three'  # a comment\n")
        done = self.run_it("torrentgen", "create", "content", "-o", "a.torrent", "--config", "a.toml")
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertIn(b"one, two # three", (self.folder / "a.torrent").read_bytes())


class Daemon(ConfigurationTest):
    """shoal daemon --check-config."""

    EXAMPLE = pathlib.Path(__file__).parents[3] / "examples" / "shoal-daemon.toml"
    FLEET = ("--state-dir", "state")

    def check(self, *options, environment=None):
        return self.run_it("shoal", "daemon", *self.FLEET, *options, "--check-config", environment=environment)

    def test_a_certificate_that_expires_soon_is_a_warning(self):
        make_certificate(self.folder / "cert.pem", self.folder / "key.pem", 5)
        done = self.check("--cert", "cert.pem", "--key", "key.pem")
        self.assertEqual((done.returncode, done.stdout), (0, "the configuration is valid\n"))
        self.assertIn(" warning the certificate expires soon", done.stderr.replace('"', ""))

    def test_a_valid_configuration(self):
        self.write("a.toml", "[daemon]\nlimit-up = '1MB/s'\non-done = 'true'\n[get]\ntimeout = '5m'\n")
        done = self.check("--config", "a.toml")
        self.assertEqual((done.returncode, done.stdout, done.stderr), (0, "the configuration is valid\n", ""))
        self.assertEqual(sorted(path.name for path in self.folder.iterdir()), ["a.toml", "content"], "it must leave nothing behind")

    def test_the_example_is_valid_with_all_options_set(self):
        text = re.sub(r"^#(?=[a-z-]+ = )", "", self.EXAMPLE.read_text(), flags=re.M)
        for path in ("/usr/local/bin/model-arrived", "/usr/local/bin/alert"):
            program_file = self.write(pathlib.Path(path).name, "#!/bin/sh\n", 0o755)
            text = text.replace(path, str(program_file))
        make_certificate(self.folder / "cert.pem", self.folder / "key.pem", 90)
        self.write("rpc-auth", "user:password\n", 0o600)
        self.write("rpc-token", "a-long-token\n", 0o600)
        self.write("a.toml", text.replace("/etc/shoal", str(self.folder)))
        done = self.check("--config", "a.toml")
        self.assertEqual((done.returncode, done.stderr), (0, ""))

    def test_the_example_names_every_option(self):
        shown = self.run_it("shoal", "daemon", "--help-all").stdout
        options = set(re.findall(r"^ +(?:-., *)?--([a-z][a-z-]+)", shown, re.M))
        named = set(re.findall(r"^#([a-z-]+) = ", self.EXAMPLE.read_text(), re.M))
        left_out = {"help", "help-all", "config", "version", "check-config", "rpc-auth"}  # a password has no place in this file
        self.assertEqual(named, options - left_out)

    def test_what_cannot_be_is_refused(self):
        self.write("empty", "\n", 0o600)
        self.write("blank", "\ufeff  \n", 0o600)
        self.write("half", "user:\n", 0o600)
        (self.folder / "open").write_text("user:password\n")
        (self.folder / "open").chmod(0o644)
        for options, code, says in (
                (["--hook-timeout", "0"], 2, "--hook-timeout: it must be from 1s to 24h"),
                (["--seed-ratio", "nan"], 2, "--seed-ratio: it is not a number"),
                (["--seed-ratio", "-1"], 2, "--seed-ratio: "),
                (["--seed-idle", "9999d"], 2, "--seed-idle: it must be 3650d at most"),
                (["--seed-for", "9999d"], 2, "--seed-for: it must be 3650d at most"),
                (["--max-peers", "0"], 2, "--max-peers: "),
                (["--rate", "nonsense"], 2, "rate rule 'nonsense': "),
                (["--download-dir", ""], 2, "--download-dir: the value is empty"),
                (["--watch-dir", ""], 2, "--watch-dir: the value is empty"),
                (["--rpc-socket", ""], 2, "--rpc-socket: the value is empty"),
                (["--rpc-group", "no-such-group"], 2, "--rpc-group: there is no group 'no-such-group'"),
                (["--rpc-auth", ""], 2, "--rpc-auth: the value is empty"),
                (["--rpc-auth", ":"], 2, "user and password: one of them is empty"),
                (["--rpc-auth-file", ""], 2, "--rpc-auth-file: the value is empty"),
                (["--rpc-auth-file", "empty"], 2, "empty: the file contains only blank lines"),
                (["--rpc-auth-file", "half"], 2, "user and password: one of them is empty"),
                (["--rpc-auth-file", "open"], 2, "open: the file is readable by all users"),
                (["--rpc-auth-file", "none"], 5, "none: No such file"),
                (["--rpc-token-file", ""], 2, "--rpc-token-file: the value is empty"),
                (["--rpc-token-file", "blank"], 2, "blank: the file contains only blank lines"),
                (["--rpc-host-name", ""], 2, "--rpc-host-name: the value is empty"),
                (["--rpc-listen", "127.0.0.1:1", "--rpc-listen", "127.0.0.1:1"], 2, "--rpc-listen: 127.0.0.1:1 is listed twice"),
                (["--listen", "127.0.0.1:1", "--listen", "127.0.0.1:1"], 2, "--listen: 127.0.0.1:1 is listed twice"),
                (["--rpc-listen", "0.0.0.0:9091"], 2, "--rpc-listen 0.0.0.0:9091: anyone who reaches this address"),
                (["--cert", "content"], 2, "--cert and --key: both are required"),
                (["--cert", "content", "--key", "content"], 2, "content: it contains no CERTIFICATE"),
                (["--watch-dir", "content"], 5, f"{self.folder}/content: Not a directory"),
                (["--on-done", "/no/such/program -x"], 5, "/no/such/program: No such file"),
                (["--on-error", "no-such-program"], 5, "--on-error: 'no-such-program' was not found in PATH")):
            with self.subTest(options=options):
                refused = self.check(*options)
                self.assertEqual((refused.returncode, refused.stdout), (code, ""), refused.stderr)
                self.assertTrue(refused.stderr.startswith("shoal: " + says), refused.stderr)
                self.assertEqual(refused.stderr.count("\n"), 1, refused.stderr)


if __name__ == "__main__":
    unittest.main()
