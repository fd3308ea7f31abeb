"""What a tracker or a daemon has stored in a fleet is served in no other, and not without one."""

import json
import os
import shutil
import sqlite3
import time
import unittest

from client_support import random_file
from fleet_support import FleetCase, with_etc
from mirror_site import MirrorSite
from shoal_testing import namespaces
from shoal_testing.case import ProgramTest
from shoal_testing.processes import run, wait_until
from shoal_testing.programs import Daemon, Tracker
from shoal_testing.redis import Redis
from shoal_testing.sshd import DISK, HOME, Cluster, as_user
from shoal_testing.tools import program, tool
from shoal_testing.web import bearer

USAGE = 2
TORRENTS = "/api/v1/torrents"
SECRET_TORRENT = json.dumps({"info_hash": "ab" * 20, "name": "confidential", "size": 1})


class StateCase(FleetCase):
    """The services have no --fleet, and find `installed` as /etc/shoal/fleet.toml."""

    def setUp(self):
        super().setUp()
        self.installed = self.folder / "etc/shoal/fleet.toml"
        self.prefix = with_etc(self.folder / "etc")
        self.install(self.fleet)

    def install(self, fleet):
        os.rename(shutil.copy(fleet, self.installed.with_suffix(".new")), self.installed)

    def service(self, kind, *options, **named):
        return self.enterContext(kind(*options, host=self.origin, prefix=self.prefix, cwd=self.folder, **named))

    def refusal(self, name, *words, **variables):
        done = run([*self.prefix, program(name), *words], self.origin, cwd=self.folder, env={**os.environ, **variables})
        self.assertEqual(done.returncode, USAGE, done.stderr)
        return done.stderr

    def replace_everything(self):
        for change in ("--add-secret", "--retire-secrets", "--replace-tokens"):
            self.shoal(self.origin, "init", change, fleet=self.fleet)
        self.install(self.fleet)


class Trackers(StateCase):
    def register(self, tracker):
        tracker.fetch(TORRENTS, "POST", SECRET_TORRENT, bearer(self.token("admin")))

    def check_store(self, *options, db):
        words = ("shoal-tracker", "--db", db, *options)
        self.installed.unlink()
        self.assertIn("it belongs to a fleet, and /etc/shoal/fleet.toml is missing", self.refusal(*words))
        self.assertIn("SHOAL_FLEET is 'none'", self.refusal(*words, SHOAL_FLEET="none"))
        self.install(self.new_fleet("other"))
        self.assertIn("it belongs to another fleet", self.refusal(*words))
        self.replace_everything()
        with self.service(Tracker, *options, db=db) as tracker:
            self.assertIn("confidential", tracker.fetch(TORRENTS, headers=bearer(self.token("read"))).text)
        self.installed.unlink()
        for way_out in (("--fleet", "none"), ()):
            with self.service(Tracker, *options, *way_out, db=db) as tracker:
                self.assertIn("confidential", tracker.fetch(TORRENTS).text)

    def test_the_backup_of_a_database_that_joined_while_it_ran(self):
        self.installed.unlink()
        with self.service(Tracker, db="swarms.db") as tracker:
            own_token = bearer((self.folder / "swarms.db.token").read_text().strip())
            self.install(self.fleet)
            self.register(tracker)
            self.assertEqual(tracker.request(TORRENTS, headers=own_token).status, 401)
            sqlite3.connect(self.folder / "swarms.db").execute("VACUUM INTO ?", [str(self.folder / "backup.db")])
        self.check_store(db="backup.db")

    def test_redis(self):
        self.enterContext(namespaces.inside(self.origin.namespace))
        redis = self.enterContext(Redis())
        shared = ("--shared", redis.url())
        with Tracker(*shared, listen=["127.0.0.1:0"], host=self.origin) as without_fleet, self.service(Tracker, *shared) as tracker:
            self.register(tracker)
            wait_until(lambda: redis.command("EXISTS", "shoal:swarm:" + "ab" * 20) == b":1\r\n", "the torrent is in Redis")
            without_fleet.wait_for("it belongs to a fleet")
            self.assertNotIn("confidential", without_fleet.fetch(TORRENTS).text)
        self.check_store(*shared, db=":memory:")

    def test_a_running_tracker_stops_for_another_fleet(self):
        tracker = self.service(Tracker)
        self.register(tracker)
        self.install(self.new_fleet("other"))
        self.assertEqual(tracker.wait(), USAGE)
        self.assertIn("the file of another fleet", tracker.output())


class Daemons(StateCase):
    def setUp(self):
        super().setUp()
        random_file(self.folder / "content/weights", 100_000)
        self.run_program("torrentgen", "create", "content/weights", "-o", "weights.torrent", cwd=self.folder)
        self.daemon = self.service(Daemon, "state", self.folder / "content")
        self.shoal(self.origin, "add", "weights.torrent")

    def names(self):
        return [torrent["name"] for torrent in json.loads(self.shoal(self.origin, "list", "--json"))]

    def restart_with(self, fleet):
        self.install(fleet)
        self.daemon.next_line("restarting to use a new fleet file")
        self.daemon.next_line("control port")

    def test_it_does_not_start_without_its_fleet(self):
        self.daemon.stop()
        self.assertEqual((self.folder / "state/state.db").stat().st_mode & 0o777, 0o600)
        self.replace_everything()
        self.daemon.start()
        self.assertEqual(self.names(), ["weights"])
        self.daemon.stop()
        self.installed.unlink()
        self.assertIn("'--fleet none'", self.refusal("shoal", "daemon", "--state-dir", "state"))
        self.assertIn("SHOAL_FLEET is 'none'", self.refusal("shoal", "daemon", "--state-dir", "state", SHOAL_FLEET="none"))
        for way_out in (("--fleet", "none"), ()):
            with self.service(Daemon, "state", self.folder / "content", *way_out):
                self.assertEqual(self.names(), ["weights"])

    def test_its_torrents_wait_for_their_fleet(self):
        self.restart_with(self.new_fleet("other"))
        self.assertEqual(self.names(), [])
        self.assertTrue((self.folder / "content/weights").exists())
        self.restart_with(self.fleet)
        self.assertEqual(self.names(), ["weights"])


class FirstFleetFile(StateCase):
    def test_the_daemon_waits_until_the_package_has_made_it_readable(self):
        hidden = self.installed.rename(self.installed.with_suffix(".new"))
        hidden.chmod(0)
        self.prefix += [tool("setpriv"), "--bounding-set=-dac_override,-dac_read_search"]
        daemon = self.service(Daemon, "state", self.folder / "content")
        hidden.rename(self.installed)
        daemon.wait_for("stopping")
        time.sleep(0.3)  # it would have read the file by then
        self.installed.chmod(0o600)
        daemon.wait_for(r"closed to outsiders[\s\S]*control port")


class Mirrors(MirrorSite):
    def test_a_cache_outside_the_state_is_emptied_for_another_fleet(self):
        cache = self.folder / "cache"
        host = self.host("a", "--mirror-dir", cache)
        self.assert_body(host.open())
        wait_until(lambda: list(cache.glob("*/record.json")), "the blob is stored")
        host.daemon.restart()
        self.assertEqual(len(list(cache.glob("*/sha256-*"))), 1)
        host.daemon.stop()
        self.fleet = self.folder / "other/fleet.toml"
        self.run_program("shoal", "init", "--tracker", self.tracker_url, "-o", self.fleet.parent)
        self.host("b", "--mirror-dir", cache)
        self.assertEqual(list(cache.glob("*/sha256-*")), [])


class JoinedHosts(ProgramTest):
    def shoal(self, host, *words, code=0):
        done = run(as_user("shoal", *words), host)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done.stderr if code else done.stdout

    def test_a_host_takes_no_content_into_its_next_fleet(self):
        cluster = self.enterContext(Cluster(self.folder, 1, without_shoal=["control", "node1"]))
        origin, (host,) = cluster.control, cluster.hosts
        origin.hand_to_user("shoal", "shoal-tracker")
        host.hand_to_user()
        for number in range(3):
            self.shoal(origin, "init", "-o", f"fleet{number}", "--tracker", f"http://{origin.address}:{7000 + number}/announce")
            fleet = ("--fleet", f"{HOME}/fleet{number}/fleet.toml")
            self.shoal(origin, "fleet", "join", "--hosts", "node1", "--follow", "llm/prod", *fleet, *(["--force"] if number == 1 else []))
            self.assertEqual(json.loads(self.shoal(host, "list", "--json")), [])
            content = random_file(origin.disk / "model/weights", 100_000 + number)
            self.shoal(origin, "publish", "llm/prod", f"{DISK}/model", *fleet)
            self.assertEqual((host.home / ".local/state/shoal/downloads/llm-prod/current/weights").read_bytes(), content.read_bytes())
            if number == 1:
                self.shoal(origin, "fleet", "leave", "--hosts", "node1", *fleet)


if __name__ == "__main__":
    unittest.main()
