"""Secrets in files and in the service manager's credentials, and the folder that it gives to a service."""

import contextlib
import json
import os
import pathlib
import unittest

from shoal_testing.case import ProgramTest
from shoal_testing.clients import make_torrent
from shoal_testing.content import large_file
from shoal_testing.processes import Background, run, wait_until
from shoal_testing.programs import Daemon, Tracker
from shoal_testing.tools import program
from shoal_testing.web import bearer


class Secrets(ProgramTest):
    def setUp(self):
        super().setUp()
        self.credentials = {"CREDENTIALS_DIRECTORY": str(self.folder)}

    def secret(self, name, content, mode=0o400):
        return str(self.write(name, content, mode))

    def check(self, *command, env=None):
        return run([program(command[0]), *command[1:], "--check-config"], env={**os.environ, **(env or {})}, cwd=self.folder)

    def register(self, tracker, token):
        """The status of registering a torrent with this token."""
        body = json.dumps({"info_hash": "a1" * 20, "name": "model", "size": 1})
        return tracker.request("/api/v1/torrents", "POST", body, {**bearer(token), "Content-Type": "application/json"}).status

    def test_the_trackers_token_from_a_file(self):
        with Tracker("--admin-token-file", self.secret("token", "s3cret\n")) as tracker:
            self.assertEqual(self.register(tracker, "wrong"), 401)
            self.assertEqual(self.register(tracker, "s3cret"), 201)

    def test_the_trackers_token_and_keys_as_credentials(self):
        self.secret("shoal-tracker.admin-token", "s3cret\n")
        self.secret("shoal-tracker.keys", "f3Kq09xTz2 hall-1\n")
        with Tracker(environment=self.credentials) as tracker:
            self.assertEqual(self.register(tracker, "s3cret"), 201)
            self.assertIn("failure reason", tracker.announce())
            self.assertNotIn("failure reason", tracker.announce(path="/announce/f3Kq09xTz2"))

    def test_an_option_wins_over_the_credential(self):
        self.secret("shoal-tracker.admin-token", "s3cret\n")
        with Tracker("--admin-token", "other", environment=self.credentials) as tracker:
            self.assertEqual(self.register(tracker, "s3cret"), 401)
            self.assertEqual(self.register(tracker, "other"), 201)

    def test_the_shared_redis_from_a_file_and_as_a_credential(self):
        for options, env in ((["--shared-file", self.secret("shoal-tracker.shared", "nonsense://\n")], {}), ([], self.credentials)):
            with self.subTest(options=options):
                refused = self.check("shoal-tracker", *options, env=env)
                self.assertEqual(refused.returncode, 2, refused.stderr)
                self.assertIn("--shared: the URL must begin with redis://", refused.stderr)

    def test_what_cannot_be_is_refused(self):
        token = self.secret("token", "s3cret\n")
        for options, code, says in (
                (["--admin-token", "a", "--admin-token-file", token], 2, "--admin-token-file: --admin-token is also set: choose one"),
                (["--shared", "redis://h", "--shared-file", token], 2, "--shared-file: --shared is also set: choose one"),
                (["--admin-token-file", self.secret("open", "x\n", 0o644)], 2, f"{self.folder}/open: the file is readable by all users"),
                (["--admin-token-file", self.secret("empty", "\n")], 2, f"{self.folder}/empty: the file contains only blank lines"),
                (["--admin-token-file", self.secret("words", "two words\n")], 2, "--admin-token: it has spaces"),
                (["--admin-token-file", "none"], 5, "none: No such file"),
                (["--admin-token-file", ""], 2, "--admin-token-file: the value is empty")):
            with self.subTest(options=options):
                refused = self.check("shoal-tracker", *options)
                self.assertEqual((refused.returncode, refused.stdout), (code, ""), refused.stderr)
                self.assertTrue(refused.stderr.startswith("shoal-tracker: " + says), refused.stderr)

    def test_the_daemons_credentials_let_it_listen_to_other_machines(self):
        options = ("shoal", "daemon", "--state-dir", str(self.folder / "state"), "--rpc-listen", "0.0.0.0:9091")
        self.assertEqual(self.check(*options, env=self.credentials).returncode, 2)
        for name, content in (("shoal.rpc-auth", "user:password\n"), ("shoal.rpc-token", "s3cret\n")):
            with self.subTest(name):
                path = self.secret(name, content)
                valid = self.check(*options, env=self.credentials)
                self.assertEqual((valid.returncode, valid.stderr), (0, ""))
                os.remove(path)
        self.secret("shoal.rpc-auth", "no colon\n")
        self.assertEqual(self.check(*options, env=self.credentials).returncode, 2)

    def test_a_service_keeps_its_swarms_in_its_state_folder(self):
        env = {"STATE_DIRECTORY": str(self.folder)}
        with Tracker("--admin-token", "s3cret", db=None, environment=env) as tracker:
            self.assertEqual(self.register(tracker, "s3cret"), 201)
            self.assertEqual(tracker.stop(), 0)
        self.assertTrue((self.folder / "swarms.db").is_file())

    def test_neither_process_list_nor_logs_nor_hooks_show_them(self):
        """Given where they are shown most easily: on the command line, and in URLs."""
        token, password, key, lost = "t0kenOfTheAdmin", "passw0rdOfTheDaemon", "k3yOfAHall", "k3yOfATrackerThatIsGone"
        keys = self.secret("keys", f"{key} hall-1\n")
        content = large_file(self.folder / "model.bin", 1 << 20)
        seen = self.folder / "hook"
        hook = self.script("hook.sh", f"env > {seen}.part && mv {seen}.part {seen}")
        with contextlib.ExitStack() as stack:
            def start(command, *words, wait_for):
                process = stack.enter_context(Background([program("shoal"), command, *words], self.folder / f"{command}.log"))
                process.wait_for(wait_for)
                return process

            tracker = stack.enter_context(Tracker("--key-file", keys, "--admin-token", token, "--verbose"))
            url = f"{tracker.announce_url}/{key}"
            gone = f"http://127.0.0.1:1/announce/{lost}"
            make_torrent(content, self.folder / "model.torrent", "-a", url)
            seed = start("seed", self.folder / "model.torrent", content, "--listen", "127.0.0.1:0", "--no-dht", "--no-lsd", wait_for="listening on")
            daemon = stack.enter_context(Daemon(self.folder / "state", None, "--rpc-auth", f"me:{password}", "--on-done", hook,
                                                "--log-level", "debug", environment={"SHOAL_RPC_AUTH": f"me:{password}"}))
            self.run_program("shoal", "add", self.folder / "model.torrent", "--rpc", daemon.rpc_address,
                             env={**os.environ, "SHOAL_RPC_AUTH": f"me:{password}"})
            wait_until(seen.exists, "the hook")
            make_torrent(content, self.folder / "lost.torrent")
            get = start("get", self.folder / "lost.torrent", "--tracker", gone, "-o", self.folder / "got", "--listen",
                        "127.0.0.1:0", "--no-dht", "--no-lsd", wait_for=r"tracker http://127\.0\.0\.1:1/announce/\*+:")
            # It reads its command line again, from which the password is gone.
            daemon.reload()
            daemon.wait_for("configuration reloaded")
            self.assertEqual(run([program("shoal"), "list", "--rpc", daemon.rpc_address, "--rpc-auth", f"me:{password}"]).returncode, 0)
            shown = {"hook": seen.read_text()}
            for name, process in (("tracker", tracker), ("seed", seed), ("daemon", daemon), ("get", get)):
                shown[f"process list: {name}"] = pathlib.Path(f"/proc/{process.process.pid}/cmdline").read_text()
                shown[f"log: {name}"] = process.output()
        for where, text in shown.items():
            for secret in (token, password, key, lost):
                self.assertNotIn(secret, text, where)


if __name__ == "__main__":
    unittest.main()
