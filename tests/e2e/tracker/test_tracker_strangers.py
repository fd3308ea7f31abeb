"""A tracker without a fleet, as other machines see it: its address alone gives nothing."""

import base64
import hashlib
import json
import os
import unittest

from client_support import random_file
from fleet_support import FleetCase
from shoal_testing.bittorrent import bdecode
from shoal_testing.processes import wait_until
from shoal_testing.programs import Tracker
from shoal_testing.web import WebClient, bearer

HASH = "ab" * 20
CHANNEL = "/api/v1/channels/llm/prod"
PAGES = ("/", "/metrics", "/api/v1/status", "/api/v1/events", "/api/v1/torrents", f"/api/v1/torrents/{HASH}", "/api/v1/channels", "/api/v1/hosts")
FAILURE = {"host": "1", "name": "forged", "labels": [], "state": "failed", "why": "", "current": 0, "newest": 1, "sequence": 1}


class OpenTracker(FleetCase):
    def start_open_tracker(self, *options, db="swarms.db", **named):
        return self.keep(Tracker("--interval", "5s", *options, db=db, host=self.origin, **self.next_options("none"), **named))

    def own_token(self):
        return (self.folder / "swarms.db.token").read_text().strip()

    def statuses(self, host, headers=None, **more):
        return {self.request(host, path, headers=headers, **more)[0] for path in PAGES}


class Listings(OpenTracker):
    def test_they_need_a_token_or_a_local_caller(self):
        tracker = self.start_open_tracker()
        self.assertIn(b"interval", self.announce(self.outsider, HASH))
        self.assertIn(b"10:incompletei1e", self.request(self.outsider, "/scrape?info_hash=" + "%ab" * 20)[1])
        self.assertIn(b"failure reason", self.request(self.outsider, "/scrape")[1])
        self.assertEqual({self.request(self.outsider, path) for path in ("/healthz", "/livez")}, {(200, b"ok\n")})
        for headers in ({}, bearer("wrong"), {"Host": "localhost"}, {"X-Forwarded-For": "127.0.0.1"}, {"Shoal-Channel-Keys": "0" * 32}):
            self.assertEqual(self.statuses(self.outsider, headers), {401}, headers)
        password = base64.b64encode(f"me:{self.own_token()}".encode()).decode()
        for headers in (bearer(self.own_token()), {"Authorization": f"Basic {password}"}):
            self.assertEqual(self.statuses(self.outsider, headers), {200})
        for server in ((self.origin.address, 6969), ("127.0.0.1", 6969), ("::1", 6969)):
            self.assertEqual(self.statuses(self.origin, server=server), {200})
            for headers in ({"X-Forwarded-For": "10.0.0.50"}, {"Forwarded": "for=10.0.0.50"}, {"Host": "rebound.example:6969"},
                            {"Origin": "http://page.example"}):
                self.assertEqual(self.statuses(self.origin, headers, server=server), {401}, headers)
        self.assertEqual(tracker.get("/", "Host: 127.0.0.1:6969\r\n")[0], 401, "as nginx forwards a request by default")

    def test_fleet_commands_take_the_token(self):
        self.start_open_tracker()
        self.announce(self.outsider, HASH)
        words = ("fleet", "list", "--tracker", self.tracker_url, "--except", self.outsider.address)
        self.assertIn("--token-file", self.shoal(self.member, *words, code=1))
        self.assertIn("no hosts are selected", self.shoal(self.member, *words, "--token-file", "swarms.db.token", code=4))


class OwnToken(OpenTracker):
    def test_it_is_private_and_lasts_until_its_file_is_deleted(self):
        tracker = self.start_open_tracker()
        file, old = self.folder / "swarms.db.token", self.own_token()
        self.assertIn(f"file={file}", tracker.output())
        self.assertNotIn(old, tracker.output())
        self.assertEqual({path.stat().st_mode & 0o777 for path in self.folder.glob("swarms.db*")}, {0o600})
        tracker.restart()
        with WebClient(6969, self.origin.address, self.outsider).open("/api/v1/events", headers=bearer(old)) as events:
            self.assertEqual(events.status, 200)
            file.unlink()
            self.assertEqual(self.statuses(self.outsider, bearer(old)), {401})
            events.read()  # the stream ends
        self.assertEqual(self.request(self.outsider, "/", headers=bearer(self.own_token()))[0], 200)

    def test_a_file_of_another_user_is_not_used(self):
        os.chown(self.write("swarms.db.token", "chosen-by-another", 0o640), 4711, 0)
        self.assertIn("not a regular file of the tracker's user", self.start_open_tracker().output())
        self.assertEqual(self.statuses(self.outsider, bearer("chosen-by-another")), {401})

    def test_without_a_database(self):
        with self.start_open_tracker(db=":memory:", environment={"XDG_STATE_HOME": str(self.folder)}):
            token = (self.folder / "shoal-tracker/memory.token").read_text().strip()
            self.assertEqual(self.request(self.outsider, "/", headers=bearer(token))[0], 200)
        read_only = self.mount(self.folder / "read-only", "-t", "tmpfs", "-o", "ro", "tmpfs")
        tracker = self.start_open_tracker(db=":memory:", environment={"STATE_DIRECTORY": str(read_only)})
        self.assertEqual(self.statuses(self.outsider, bearer("")), {401})
        self.assertEqual(self.request(self.origin, "/")[0], 200)
        self.assertEqual(tracker.output().count("only this machine can use"), 1)

    def test_a_tracker_with_a_token_makes_none(self):
        self.start_open_tracker("--admin-token", "a-long-admin-token")
        self.assertFalse((self.folder / "swarms.db.token").exists())


class Channels(OpenTracker):
    """The publisher and its follower are on `member`."""

    def setUp(self):
        super().setUp()
        self.tracker = self.start_open_tracker()
        self.shoal(self.member, "key", "new", "key")
        for name in ("llm/prod", "llm/test"):
            self.shoal(self.member, "channel", "create", name, "--root", "key.key", "--publisher", "key.pub", "--tracker", self.tracker_url)
            self.shoal(self.member, "channel", "register", name, "--token-file", "swarms.db.token")

    def keys(self, file):
        signature = base64.b64decode(bdecode((self.folder / file).read_bytes())["signatures"][0].split(b"\n")[1])[10:]
        return {"Shoal-Channel-Keys": hashlib.sha256(b"shoal channel key 1" + signature).hexdigest()[:32]}

    def publish(self, number):
        random_file(self.folder / f"v{number}/weights", 100_000 + number)
        self.shoal(self.member, "publish", "llm/prod", f"v{number}", "--key", "key.key", "--wait")

    def hosts(self):
        return [host["state"] for host in json.loads(self.shoal(self.member, "channel", "hosts", "llm/prod", "--json"))]

    def test_the_channel_file_is_enough_also_after_new_roots(self):
        first = self.write("first.channel", (self.folder / "llm-prod.channel").read_bytes())
        self.start_daemon(self.member, "none")
        for keep in ("4", "5"):
            self.shoal(self.member, "channel", "set", "llm/prod", "--keep", keep, "--root", "key.key", "--token-file", "swarms.db.token")
        self.shoal(self.member, "follow", first, "--to", self.folder / "followed")
        for number in (1, 2):
            self.publish(number)
        self.assertEqual(self.hosts(), ["healthy"])
        self.assertEqual(len(self.tracker.fetch("/api/v1/hosts").json()["hosts"]), 1)
        for action in ("status", "log", "latest", "export"):
            self.shoal(self.member, "channel", action, first)
        release = self.tracker.fetch(f"{CHANNEL}?status").json()["releases"][0]["info_hash"]
        self.assertEqual([self.request(self.member, f"/api/v1/torrents/{release}", headers=self.keys(file))[0]
                          for file in (first, "llm-test.channel")], [200, 401])
        self.shoal(self.member, "unfollow", "llm/prod")
        wait_until(lambda: not self.hosts(), "the host has left")

    def test_a_stranger_can_neither_read_nor_report(self):
        queries = ("", "part=root", "part=root&version=1", "part=head", "part=manifest", "events", "status", "hosts", "log")
        requests = [*(("GET", query) for query in queries), ("PUT", "host"), ("POST", "watcher"), ("POST", "recover")]
        batch = {"host": "1", "name": "forged", "reports": [{"channel": "llm/prod", "body": json.dumps(FAILURE)}]}
        for headers, status in (({}, 401), (self.keys("llm-test.channel"), 404)):
            answers = {self.request(self.outsider, f"{path}?{query}", method=method, body=json.dumps(FAILURE), headers=headers)
                       for path in (CHANNEL, "/api/v1/channels/no/such") for method, query in requests}
            self.assertEqual([answer[0] for answer in answers], [status], "one answer, whether or not the channel exists")
            self.request(self.outsider, "/api/v1/hosts", method="POST", body=json.dumps(batch), headers=headers)
        self.assertEqual((self.hosts(), self.tracker.fetch("/api/v1/hosts").json()["hosts"]), ([], []))
        events = self.request(self.outsider, "/api/v1/hosts?events", method="POST", body='["llm/prod", "llm/test"]', headers=headers)[1]
        heads = json.loads(events.partition(b"data: ")[2])
        self.assertEqual((heads["llm/prod"], heads["llm/test"]["root_version"]), (None, 1))

        self.request(self.member, "/api/v1/hosts", method="POST", body=json.dumps(batch), headers=self.keys("llm-prod.channel"))
        self.assertEqual(self.request(self.outsider, "/api/v1/hosts", method="POST", body='{"host": "1", "left": true}', headers=headers)[0], 401)
        self.assertEqual(self.hosts(), ["failed"])

    def test_a_read_token_does_not_lead_to_the_key(self):
        self.tracker.stop()
        self.start_open_tracker("--token-file", self.write("tokens", "read a-read-token wall\n"))
        self.assertEqual([self.request(self.outsider, f"{CHANNEL}?{query}", headers=bearer("a-read-token"))[0] for query in ("status", "part=root")],
                         [200, 404])

    def test_removing_a_channel_ends_its_streams(self):
        with WebClient(6969, self.origin.address, self.outsider).open(f"{CHANNEL}?events", headers=self.keys("llm-prod.channel")) as events:
            self.assertEqual(events.status, 200)
            self.shoal(self.member, "channel", "remove", "llm/prod", "--token-file", "swarms.db.token")
            events.read()


if __name__ == "__main__":
    unittest.main()
