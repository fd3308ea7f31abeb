"""The fleet file itself: `shoal init`, invalid files, and where its secrets may and may not go."""

import json
import os
import shutil
import stat
import unittest

from fleet_support import derived
from shoal_testing.case import ProgramTest
from shoal_testing.content import read_files
from shoal_testing.mock_http import MockHandler, MockServer
from shoal_testing.processes import run
from shoal_testing.tools import program

USAGE = 2
NO_PEER = 4
FILE_SYSTEM = 5
TRACKER = "http://127.0.0.1:1/announce"


class FleetFile(ProgramTest):
    def setUp(self):
        super().setUp()
        self.file = self.folder / "f" / "fleet.toml"

    def shoal(self, *words, code=0, name="shoal", **options):
        done = self.run_program(name, *words, code=code, cwd=self.folder, **options)
        self.assertNotRegex(done.stdout + done.stderr, "shoal-secret-[0-9a-f]")
        return done.stderr if code else done.stdout

    def init(self, *words, **more):
        return self.shoal("init", "-o", "f", *words, **more)

    def server(self, location=None):
        """(origin of its URL, the Authorization headers of the requests that it got)"""
        seen = []

        class Handler(MockHandler):
            def do_GET(self):
                seen.append(self.headers["Authorization"])
                self.reply(302 if location and self.path.startswith("/api/") else 404, Location=location or "")

        return self.enterContext(MockServer(Handler)).url, seen

    def test_init_writes_private_files_and_overwrites_nothing(self):
        self.assertIn("shoal fleet join", self.init("--tracker", "http://127.0.0.1:1", umask=0o002))
        modes = {name: stat.S_IMODE((self.folder / "f" / name).stat().st_mode)
                 for name in ("fleet.toml", "operator", "operator/admin.token", "operator/root.key")}
        self.assertEqual(modes, {"fleet.toml": 0o600, "operator": 0o700, "operator/admin.token": 0o600, "operator/root.key": 0o600})
        before = read_files(self.folder)
        self.assertIn(TRACKER.encode(), before["f/fleet.toml"])
        self.assertNotIn(before["f/operator/admin.token"].strip(), before["f/fleet.toml"])
        self.assertIn("never overwritten", self.init("--tracker", TRACKER, code=FILE_SYSTEM))
        self.assertIn("never overwritten", self.init(code=FILE_SYSTEM))
        invalid_urls = ("udp://t:1", "t:1", "http://u:p@t", "http://t:0", "http://t/announce/key")
        for words, says in ((["--retire-secrets"], "only one secret"), (["--revoke", "x"], "no client or token is named"),
                            (["--admit", "x"], "is not NAME=ADDRESS"), (["--admit", "../x=10.0.0.1"], "is not NAME=ADDRESS"),
                            (["--admit", "x=0.0.0.0/0"], "admit everyone"), (["--add-secret", "--retire-secrets"], "excludes"),
                            *((["-t", url], "is not a tracker's HTTP URL") for url in invalid_urls)):
            self.assertIn(says, self.init(*words, code=USAGE))
        self.assertEqual(read_files(self.folder), before)

    def test_changes_keep_the_group_and_mode(self):
        self.assertIn("No such file", self.init("--add-secret", code=FILE_SYSTEM))
        self.init("--tracker", TRACKER)
        self.file.chmod(0o640)
        self.init("--tls")
        self.assertEqual(stat.S_IMODE(self.file.stat().st_mode), 0o600, "nobody has chosen the user's primary group")
        self.init("--no-tls")
        os.chown(self.file, 0, 4711)
        self.file.chmod(0o640)
        self.assertEqual([json.loads(self.init("--add-secret", "--json", umask=0o077))["secrets"] for _ in range(3)], [2, 3, 4])
        self.assertIn("the maximum of 4 secrets", self.init("--add-secret", code=USAGE))
        self.assertEqual(json.loads(self.init("--admit", "nas=fd00::5", "--json"))["clients"], [{"name": "nas", "address": "fd00::5/128"}])
        self.assertIn("admitted already", self.init("--admit", "nas=10.0.0.1", code=USAGE))
        self.assertEqual((self.file.stat().st_gid, stat.S_IMODE(self.file.stat().st_mode)), (4711, 0o640))

    def test_an_invalid_file_is_an_error_with_its_line(self):
        self.init("--tracker", TRACKER)
        good = self.file.read_text()
        secret = good.split("secrets = [")[1].split('"')[1]
        end = good.count("\n") + 1
        cases = [(good.replace("format = 2", "format = 4"), ":3: this version of shoal reads only formats 1 to 3"),
                 (good.replace(secret, secret[:-1]), ":7: a secret must be"),
                 (good.replace(f'"{secret}",', ""), ": 'secrets' is missing or empty"),
                 (good.replace("/announce", "/x"), ":4: a tracker must be"),
                 (good.replace('"RW', '"'), ":10: a root key must be"),
                 ("", ": 'format' is missing"),
                 (good + secret + "\n", f":{end}: this line is not valid TOML"),
                 (good + f'{secret} = "\n', f":{end}: this line is not valid TOML"),
                 (good + f"{secret} = 1\n", f":{end}: this key is unknown"),
                 (good + "format = 1\n", f":{end}: this line is not valid TOML, or repeats a key"),
                 (good + "[other]\n", f":{end}: the only tables are"),
                 (good + '[client.a]\naddress = "10.0.0.1"\n', f":{end}: a client needs"),
                 (good + '[client.a]\naddress = "nas"\n', f":{end + 1}: 'address' must be")]
        for text, says in cases:
            with self.subTest(says):
                self.file.write_text(text)
                self.assertIn("fleet.toml" + says, self.shoal("--fleet", self.file, "--check-config", name="shoal-tracker", code=USAGE))

    def test_every_command_refuses_a_named_file_that_it_cannot_use(self):
        self.init("--tracker", TRACKER)
        self.file.chmod(0o644)
        (self.folder / "content").write_text("x")
        self.shoal("create", "content", name="torrentgen")
        for words in (["get", "content.torrent"], ["seed", "content.torrent", "content"], ["share", "content"], ["daemon", "--check-config"],
                      ["publish", "a/b", "content"], ["rollout", "a/b", "1"], ["rollback", "a/b"], ["channel", "status", "a/b"],
                      ["doctor"], ["fleet", "list", "--tracker", TRACKER]):
            with self.subTest(words[0]):
                self.assertIn("set its mode to 0640 or 0600", self.shoal(*words, "--fleet", self.file, code=USAGE))
                self.assertIn("No such file", self.shoal(*words, "--fleet", "missing.toml", code=FILE_SYSTEM))

    def test_a_configuration_names_the_file_for_one_command(self):
        (self.folder / "a.toml").write_text('[get]\nfleet = "missing.toml"\n')
        self.shoal("daemon", "--check-config", "--config", "a.toml")
        (self.folder / "a.toml").write_text('[daemon]\nfleet = "missing.toml"\n[get]\nfleet = "none"\n')
        self.assertIn("missing.toml", self.shoal("daemon", "--check-config", "--config", "a.toml", code=FILE_SYSTEM))

    def test_no_secret_is_shared(self):
        self.init("--tracker", TRACKER)
        for source in (self.file, self.folder / "f/operator/admin.token"):
            (self.folder / "tree").mkdir(exist_ok=True)
            shutil.copy(source, self.folder / "tree" / "notes")
            self.assertIn("contains a fleet's secret", self.shoal("share", "tree", "--fleet", "none", code=USAGE))

    def test_each_command_sends_the_token_only_to_the_fleets_tracker(self):
        other, seen_by_other = self.server()
        own, seen_by_own = self.server(location=other + "/api/v1/channels/a/b")
        self.init("--tracker", own, "--no-tls")  # The mock has no TLS.
        fleet, rpc, listen = ("--fleet", self.file), ("--rpc", "unix:no-daemon"), ("--listen", "127.0.0.1:0")
        for server, seen, header in ((own, seen_by_own, "Bearer " + derived(self.file, "api")), (other, seen_by_other, None)):
            url = server + "/api/v1/channels/a/b"
            for words in (["get", url, url + "c", *listen, *fleet], ["seed", url, ".", *listen, *fleet], ["doctor", url, *rpc, *fleet],
                          ["channel", "import", url, *rpc, *fleet], ["wait", url, *rpc]):
                with self.subTest(words[0], server=server):
                    variable = "none" if "--fleet" in words else str(self.file)
                    run([program("shoal"), *words], cwd=self.folder, env={**os.environ, "SHOAL_FLEET": variable})
                    self.assertEqual(set(seen), {header})
                    seen.clear()
                    self.assertEqual(seen_by_own + seen_by_other, [])

    def test_nothing_goes_to_other_trackers_or_the_dht(self):
        other, seen_by_other = self.server()
        own, seen_by_own = self.server(location=other + "/api/v1/channels/a/b")
        self.init("--tracker", own, "--no-tls")  # The mock has no TLS.
        fleet = ("--fleet", self.file)
        (self.folder / "content").write_text("x")
        for words in (["share", "content"], ["channel", "create", "a/b"]):
            self.assertIn("is not in the fleet file", self.shoal(*words, "--tracker", other + "/announce", *fleet, code=USAGE))
        self.assertIn("does not use the DHT", self.shoal("share", "content", "--dht-bootstrap", "127.0.0.1:1", *fleet, code=USAGE))

        self.assertIn("302", self.shoal("channel", "latest", "a/b", *fleet, code=1))
        run([program("shoal"), "get", own + "/api/v1/channels/a/b?part=manifest", *fleet], cwd=self.folder)
        self.assertEqual(seen_by_own, ["Bearer " + derived(self.file, "api")] * 2)

        self.shoal("channel", "create", "c/d", "--root", "f/operator/root.key", "--publisher", "f/operator/publisher.pub",
                   "--tracker", other + "/announce", "--fleet", "none")
        self.assertIn(own, self.shoal("channel", "register", "c/d", *fleet, code=1), "it asks only the fleet's tracker")
        self.shoal("create", "content", "-a", other + "/announce", "-o", "foreign.torrent", name="torrentgen")
        self.assertIn("outside the fleet", self.shoal("get", "foreign.torrent", "-o", "got", "--listen", "127.0.0.1:0", "--timeout", "1s", *fleet, code=NO_PEER))
        self.shoal("doctor", "foreign.torrent", "--listen", "127.0.0.1:0", "--rpc", own.removeprefix("http://"), *fleet)
        self.assertEqual(seen_by_other, [])


if __name__ == "__main__":
    unittest.main()
