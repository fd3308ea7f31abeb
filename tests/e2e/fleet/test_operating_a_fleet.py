"""What an operator does with a closed fleet: the set-up, roles, rotation and standard clients."""

import base64
import json
import os
import re
import shutil
import unittest

from client_support import random_file
from fleet_support import REFUSED_PEER, FleetCase, derived, with_etc
from shoal_testing.clients import aria2
from shoal_testing.processes import run, wait_until
from shoal_testing.programs import Daemon, Tracker
from shoal_testing.tools import program
from shoal_testing.web import WebClient, bearer

USAGE = 2
TIMED_OUT = 4
REFUSED = 9
ANY_HASH = "ab" * 20


class FirstRelease(FleetCase):
    def with_own_etc(self, host):
        return with_etc(self.folder / f"etc{host.number}")

    def service(self, host, kind, *options):
        log = self.folder / f"{host.number}-{kind.__name__}.log"
        return self.enterContext(kind(*options, log=log, host=host, prefix=self.with_own_etc(host), cwd=self.folder))

    def command(self, host, *words):
        done = run([*self.with_own_etc(host), program("shoal"), *words], host, cwd=self.folder)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)

    def test_four_commands_while_the_services_run(self):
        self.service(self.origin, Tracker)
        daemons = [self.service(host, Daemon, f"state{host.number}", None) for host in (self.origin, self.member)]
        content = random_file(self.folder / "model" / "weights", 300_000)
        events = self.enterContext(WebClient(6969, self.origin.address, self.origin).open("/api/v1/events"))

        self.command(self.origin, "init", "--tracker", self.tracker_url)
        self.assertEqual(self.request(self.outsider, "/")[0], 401)
        self.command(self.origin, "publish", "llm/prod", "model")
        shutil.copy(self.folder / "etc0/shoal/fleet.toml", self.folder / "etc1/shoal")
        self.command(self.member, "follow", "llm/prod")

        self.wait_for_release(self.member, 1)
        self.assertEqual([path.read_bytes() for path in (self.folder / "state1/downloads/llm-prod/current").rglob("weights")], [content.read_bytes()])
        self.assertNotIn(b"llm/prod", events.read(), "a stream that began before the fleet was closed")
        for daemon in daemons:
            self.assertIn("closed to outsiders", daemon.output())

    def test_only_the_group_of_the_services_can_read_a_new_fleet_file(self):
        self.with_own_etc(self.origin)
        self.write("etc0/group", "shoal-fleet:x:4711:\nusers:x:100:\n")
        for group, mode in ((4711, 0o640), (100, 0o600)):
            directory = self.folder / str(group)
            directory.mkdir()
            os.chown(directory, 0, group)
            directory.chmod(0o2755)
            self.command(self.origin, "init", "--tracker", self.tracker_url, "-o", directory)
            self.assertEqual((directory / "fleet.toml").stat().st_mode & 0o777, mode)

    def test_an_invalid_file_that_appears_closes_the_services(self):
        tracker = self.service(self.origin, Tracker)
        daemon = self.service(self.origin, Daemon, "state", None)
        self.fleet.chmod(0o644)
        self.fleet.rename(self.folder / "etc0/shoal/fleet.toml")
        tracker.wait_for("all requests are refused")
        self.assertEqual(self.request(self.outsider, "/")[0], 401)
        self.assertIn(b"closed fleet", self.announce(self.outsider, ANY_HASH))
        self.assertEqual(daemon.wait(), USAGE)
        (self.folder / "etc0/shoal/fleet.toml").chmod(0o640)
        self.assertEqual(self.request(self.outsider, "/", headers=bearer(self.token("read")))[0], 200)


class LeakedTokens(FleetCase):
    def test_one_command_replaces_them_at_a_running_tracker(self):
        self.start_tracker(self.fleet)
        old = [self.token("admin"), self.token("read")]
        self.assertIn("where 'shoal init' ran", self.shoal(self.member, "init", "--replace-tokens", fleet=self.distribute("host"), code=USAGE))
        self.shoal(self.origin, "init", "--replace-tokens", fleet=self.fleet)
        tokens = [*old, self.token("admin"), self.token("read"), derived(self.folder / "host/fleet.toml", "api")]
        self.assertEqual([self.request(self.outsider, "/", headers=bearer(token))[0] for token in tokens], [401, 401, 200, 200, 200])
        self.assertEqual({path.stat().st_mode & 0o777 for path in self.operator.glob("*.token")}, {0o600})
        self.assert_no_secret_leaked(self.fleet)


class Roles(FleetCase):
    def setUp(self):
        super().setUp()
        (self.folder / "tokens").write_text("publish a-build-servers-token build\n")
        self.start_tracker(self.fleet, "--token-file", "tokens", "--admin-token", "an-older-admin-token")
        self.host_file = self.distribute("host")
        random_file(self.folder / "weights", 100_000)
        self.publish(self.fleet)

    def publish(self, fleet, *words, code=0):
        return self.shoal(self.origin, "publish", "llm/prod", "weights", "--seed-for", "0s", *words, fleet=fleet, code=code)

    def latest(self):
        return json.loads(self.shoal(self.member, "channel", "latest", "llm/prod", "--json", fleet=self.host_file))["release"]

    def test_a_host_reads_and_cannot_publish_or_administer(self):
        random_file(self.folder / "weights", 100_000, seed=2)
        self.assertIn("the operator's key is missing", self.publish(self.host_file, code=USAGE))
        key = ("--key", self.operator / "publisher.key")
        self.assertIn("needs a token that may publish", self.publish(self.host_file, *key, code=USAGE))
        self.assertIn("admin token", self.shoal(self.member, "channel", "register", "llm/prod", fleet=self.host_file, code=USAGE))
        password = {"Authorization": "Basic " + base64.b64encode(f"x:{self.token('admin')}".encode()).decode()}
        digest = self.host_file.read_text().split('operator-token-sha256 = "')[1][:64]
        changes = [("DELETE", "/api/v1/channels/llm/prod"), ("PUT", "/api/v1/channels/llm/prod?head"), ("PUT", "/api/v1/channels/llm/prod?release"),
                   ("POST", "/api/v1/torrents"), ("DELETE", f"/api/v1/torrents/{ANY_HASH}")]
        for headers in (bearer(derived(self.fleet, "api")), bearer(self.token("read")), bearer(digest), password):
            self.assertEqual({self.request(self.member, path, method=method, body=b"{}", headers=headers)[0] for method, path in changes}, {401})
        self.assertEqual(self.request(self.member, "/api/v1/channels/llm/prod?host", method="PUT", headers=bearer(self.token("read")))[0], 401)
        self.assertEqual(self.request(self.member, "/", headers=password)[0], 200)
        self.assertEqual(self.latest(), 1)

        token = self.write("build.token", "a-build-servers-token", 0o600)
        self.publish(self.host_file, *key, "--token-file", token)
        self.assertEqual(self.latest(), 2)
        self.shoal(self.origin, "rollback", "llm/prod", fleet=self.fleet)
        self.assertEqual(self.latest(), 1)
        self.assertEqual(self.request(self.member, changes[0][1], method="DELETE", headers=bearer("an-older-admin-token"))[0], 200)
        self.assert_no_secret_leaked(self.fleet)

    def test_a_host_trusts_only_channels_of_the_fleets_root_key(self):
        self.start_daemon(self.member, self.host_file)
        self.shoal(self.origin, "key", "new", "other")
        self.shoal(self.origin, "channel", "create", "other/one", "--root", "other.key", "-o", "moved.channel", fleet=self.fleet)
        self.shoal(self.origin, "channel", "register", "moved.channel", fleet=self.fleet)
        self.assertIn("no root key in the fleet file", self.shoal(self.member, "follow", "other/one", fleet=self.host_file, code=REFUSED))
        self.assertIn("copy the current fleet file", self.shoal(self.member, "follow", "llm/prod", fleet=self.new_fleet("wrong"), code=USAGE))
        self.assertIn("the fleet has no channel of this name", self.shoal(self.member, "follow", "llm/porod", fleet=self.host_file, code=1))

        self.shoal(self.origin, "channel", "create", "llm/prod", "--after", "llm/prod", "--root", "other.key", "--publisher", "other.pub",
                   "--former-root", self.operator / "root.key", "-o", "next.channel", fleet=self.fleet)
        self.shoal(self.origin, "channel", "register", "next.channel", fleet=self.fleet)
        self.assertEqual(json.loads(self.shoal(self.member, "channel", "show", "llm/prod", "--json", fleet=self.host_file))["version"], 2)

    def test_doctor_names_a_wrong_file_and_an_open_tracker(self):
        self.assertRegex(self.shoal(self.member, "doctor", fleet=self.host_file), rf"ok +tracker {self.tracker_url} +answers")
        self.shoal(self.member, "doctor", fleet=self.new_fleet("wrong"), code=1)
        self.assertIn("the tracker has none of the secrets in this host's fleet file", self.outputs[-1])
        self.programs[0].stop()
        self.start_tracker("none")
        self.shoal(self.member, "doctor", fleet=self.host_file, code=1)
        self.assertIn("answers without TLS", self.outputs[-1])
        self.host_file.write_text(self.host_file.read_text().replace("tls = true", "tls = false"))
        self.shoal(self.member, "doctor", fleet=self.host_file, code=1)
        self.assertIn("it also answers outsiders", self.outputs[-1])
        self.assert_no_secret_leaked(self.fleet)


class Changes(FleetCase):
    def setUp(self):
        super().setUp()
        self.files = {name: self.distribute(name) for name in ("tracker", "origin", "member")}
        self.running = {"tracker": self.start_tracker(self.files["tracker"])}
        self.content = random_file(self.folder / "weights", 20_000_000)

    def change(self, words, order):
        self.shoal(self.origin, "init", "-o", "fleet", *words)
        for name in order:
            before = self.running[name].output().count("fleet file reloaded")
            self.distribute(name)
            wait_until(lambda: self.running[name].output().count("fleet file reloaded") > before, f"the {name} has read the file")

    def try_to_download(self, fleet):
        def refused():  # On a busy machine, an attempt can time out before it connects.
            self.shoal(self.outsider, "get", "weights.torrent", "--peer", f"{self.origin.address}:6881", "-o", "loot", "--timeout", "2s",
                       fleet=fleet, code=TIMED_OUT)
            return REFUSED_PEER in self.running["origin"].output()
        wait_until(refused, "the origin has refused a peer")
        self.assertEqual(set(re.findall(rf"{REFUSED_PEER} peer=(\S+):\d+", self.running["origin"].output())), {self.outsider.address})

    def test_rotation_during_a_transfer(self):
        old = self.distribute("old")
        run([program("torrentgen"), "create", "weights", "--piece-size", "256KiB", "--announce", self.tracker_url], cwd=self.folder)
        self.running["origin"] = self.start_daemon(self.origin, self.files["origin"], "--limit-up", "20kB/s")
        self.shoal(self.origin, "add", "weights.torrent", "--dir", self.folder)
        self.running["member"] = self.start(self.member, "get", "weights.torrent", "-o", "got", "--seed-for", "0", fleet=self.files["member"])
        wait_until(lambda: json.loads(self.shoal(self.origin, "list", "--json"))[0]["uploaded"] > 0, "the transfer has begun")

        self.change(["--add-secret"], ["member", "tracker", "origin"])
        self.change(["--retire-secrets"], ["tracker", "origin", "member"])
        self.assertIsNone(self.running["member"].process.poll())
        self.shoal(self.origin, "limit", "--up", "unlimited")
        self.assertEqual(self.running["member"].wait(), 0)
        self.assertEqual((self.folder / "got/weights").read_bytes(), self.content.read_bytes())
        self.assertNotIn("closed fleet", self.running["member"].output() + self.running["origin"].output())

        self.assertIn(b"closed fleet", self.announce(self.outsider, ANY_HASH, derived(old, "announce")))
        self.assertEqual(self.request(self.outsider, "/", headers=bearer(derived(old, "api")))[0], 401)
        self.try_to_download(old)
        self.shoal(self.origin, "status", "1", "--json")
        self.assert_no_secret_leaked(old, self.fleet)

    def test_an_admitted_aria2(self):
        self.running["origin"] = self.start(self.origin, "share", "weights", fleet=self.files["origin"])
        self.running["origin"].wait_for("listening")
        self.change(["--admit", f"nas={self.outsider.address}"], ["tracker", "origin"])
        url = (self.operator / "nas.url").read_text().strip()
        key = url.rsplit("/", 1)[1]
        done = run(aria2.command("weights.torrent", "got", "--seed-time=0", "--bt-exclude-tracker=*", f"--bt-tracker={url}"), self.outsider, cwd=self.folder)
        self.assertEqual(done.returncode, 0, done.stdout)
        self.assertEqual((self.folder / "got/weights").read_bytes(), self.content.read_bytes())
        self.assertEqual(self.request(self.outsider, "/api/v1/torrents", headers=bearer(key))[0], 401)
        self.assertIn(b"closed fleet", self.announce(self.member, ANY_HASH, key), "the key from another address")

        self.change(["--revoke", "nas"], ["tracker", "origin"])
        self.assertIn(b"closed fleet", self.announce(self.outsider, ANY_HASH, key))
        self.try_to_download("none")
        self.assertNotIn(key, "".join(self.outputs) + self.running["tracker"].output())

    def test_a_damaged_or_deleted_file_keeps_the_fleet_closed(self):
        tracker, file = self.running["tracker"], self.files["tracker"]
        for damage, logged in ((lambda: file.write_text("format = 1\nsecrets = [\n"), r"fleet.toml:\d+: this line is not valid TOML"),
                               (lambda: os.unlink(file), "No such file")):
            damage()
            tracker.reload()
            tracker.wait_for("previous content stays in effect.*" + logged)
            self.assertEqual(self.request(self.outsider, "/")[0], 401)
            self.assertEqual(self.request(self.member, "/", headers=bearer(derived(self.fleet, "api")))[0], 200)


if __name__ == "__main__":
    unittest.main()
