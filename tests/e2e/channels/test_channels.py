"""Channels over a tracker: publishing, what a follower believes, what the tracker takes, and what outlives it."""

import json
import os
import pathlib
import shutil
import signal
import socket
import sqlite3
import unittest
import unittest.mock

from channel_support import REFUSED, TOKEN, ChannelCase, enter_own_network, start_local_daemon
from client_support import random_file
from shoal_testing.bittorrent import bdecode
from shoal_testing.processes import PATIENCE, Background, run
from shoal_testing.tools import program, tool


class Publishing(ChannelCase):
    def test_a_release_is_found_verified_and_downloaded(self):
        self.channel()
        self.assertIn("has no release yet", self.latest(code=1))
        log = self.folder / "log"
        with Background([program("shoal"), "publish", "camera-latest.channel", self.content, "--key", "camera.key", "--note",
                         "the morning", "--no-dht", "--no-lsd", "--listen", "127.0.0.1:0"], log, cwd=self.folder) as publisher:
            publisher.wait_for("published: camera/latest release 1")
            found = self.latest("-o", "new.torrent")
            self.assertEqual((found["release"], found["sequence"], found["bytes"], found["note"], found["stale"]),
                             (1, 1, 300_000, "the morning", False))
            self.shoal("get", "new.torrent", "-o", "there", "--no-dht", "--no-lsd", "--listen", "127.0.0.1:0", "--seed-for", "0s",
                       "--timeout", "150s")
        self.assertEqual((self.folder / "there" / "today").read_bytes(), self.content.read_bytes())
        self.assertEqual(self.call("GET", "?part=manifest"), (200, (self.folder / "new.torrent").read_bytes()))

    def test_each_release_follows_the_last_and_the_same_content_is_none(self):
        self.channel()
        self.assertIn("published: camera/latest release 1", self.publish())
        self.assertIn("already published: camera/latest release 1", self.publish())
        first = self.latest()
        random_file(self.content, 300_000, seed=2)
        self.publish()
        second = self.latest()
        self.assertEqual((second["release"], second["sequence"]), (2, 2))
        self.assertNotEqual(second["info_hash"], first["info_hash"])

    def test_a_head_names_the_torrent_that_everybody_has(self):
        self.channel()

        def named():
            return bdecode(self.call("GET", "?part=head")[1])["v"]["ih"].hex()
        self.publish()
        first = self.latest()["info_hash"]
        self.assertEqual(named(), first)
        random_file(self.content, 300_000, seed=2)
        self.publish("--staged")
        second = self.latest()["info_hash"]
        self.assertEqual(named(), first)
        self.publish()
        self.assertEqual(named(), second)
        self.shoal("rollback", "camera/latest", "--key", "camera.key")
        self.assertEqual(named(), first)

    def test_its_swarm_is_registered(self):
        self.channel()
        self.publish()
        torrents = self.tracker.fetch("/api/v1/torrents?registered=true").json()["torrents"]
        self.assertEqual([one["name"] for one in torrents], ["camera/latest 1"])

    def test_only_a_publishers_key_publishes(self):
        self.channel()
        for key in ("other", "root"):
            self.assertIn("may not publish in 'camera/latest'", self.publish(key=key, code=REFUSED))
        self.assertIn("has no release yet", self.latest(code=1))

    def test_errors_name_what_to_do(self):
        self.create()
        self.assertIn("register it with 'shoal channel register FILE'", self.publish(code=1))
        self.assertIn("--token-file", self.shoal("channel", "register", "camera/latest", code=2))
        self.register()
        self.register()
        self.tracker.stop()
        self.assertIn("is shoal-tracker running there?", self.publish(code=4))
        self.assertIn("is shoal-tracker running there?", self.latest(code=4))


class WithADaemon(ChannelCase):
    def setUp(self):
        enter_own_network()
        super().setUp()
        start_local_daemon(self)
        self.channel()

    def hand_over(self, reflinks=False, code=0):
        """Publishes, and the daemon serves it. What `publish` tells at last, as JSON.

        @param reflinks  whether the file system seems to have them
        """
        environment = {"LD_PRELOAD": program("libreflinks.so"), "REFLINKS": str(int(reflinks))}
        done = self.run_program("shoal", "publish", "camera/latest", self.content, "--key", "camera.key", "--json", code=code, cwd=self.folder,
                                env={**os.environ, **environment})
        return json.loads(done.stdout.splitlines()[-1])

    def served(self):
        """The folders that the daemon serves content from."""
        return {pathlib.Path(one["folder"]) for one in json.loads(self.shoal("list", "--json"))}

    def snapshots(self):
        return set(self.folder.glob(".shoal-snapshot-*"))

    def test_it_serves_again_what_somebody_has_paused(self):
        self.assertEqual(self.hand_over()["event"], "published")
        self.shoal("pause", "today")
        self.assertEqual(self.hand_over()["event"], "published_already")
        self.assertIn("seeding", self.shoal("list"))

    def test_a_snapshot_is_served_while_its_source_is_written_to(self):
        before = self.content.read_bytes()
        self.assertTrue(self.hand_over(reflinks=True)["snapshot"])
        random_file(self.content, 300_000, seed=2)
        self.latest("-o", "old.torrent")
        self.shoal("get", "old.torrent", "-o", "there", "--no-dht", "--no-lsd", "--listen", "127.0.0.1:0", "--seed-for", "0s", "--timeout", "150s")
        self.assertEqual((self.folder / "there" / "today").read_bytes(), before)
        self.assertEqual(self.served(), self.snapshots())

    def test_snapshots_go_when_their_releases_do(self):
        for seed in range(2, 7):
            random_file(self.content, 300_000, seed=seed)
            self.hand_over(reflinks=True)
            self.hand_over(reflinks=True)  # already published: what is served stays
        self.assertEqual(len(self.snapshots()), 3, "as many as the channel keeps")
        self.assertEqual(self.served(), self.snapshots())

    def test_a_snapshot_takes_the_place_of_its_source(self):
        self.assertFalse(self.hand_over()["snapshot"])
        self.assertEqual(self.served(), {self.folder})
        self.assertTrue(self.hand_over(reflinks=True)["snapshot"])
        self.assertEqual(self.served(), self.snapshots())
        # Somebody has tidied up.
        for snapshot in self.snapshots():
            shutil.rmtree(snapshot)
        self.assertTrue(self.hand_over(reflinks=True)["snapshot"])
        self.assertEqual(self.served(), self.snapshots())

    def test_what_was_not_published_leaves_nothing(self):
        self.tracker.stop()
        self.hand_over(reflinks=True, code=4)
        self.assertEqual((self.served(), self.snapshots()), (set(), set()))


class Following(ChannelCase):
    def test_an_older_head_is_refused_after_a_newer_one_was_seen(self):
        self.channel()
        self.publish()
        _, first = self.call("GET")
        random_file(self.content, 300_000, seed=2)
        self.publish()
        self.latest("-o", "t.torrent")
        torrent = (self.folder / "t.torrent").read_bytes()
        # A tracker that was put back to where it was, or that lies.
        self.tracker.stop()
        with sqlite3.connect(self.folder / "db") as database:
            database.execute("UPDATE channel SET publication = ?", (first,))
        database.close()
        self.tracker.start()
        self.assertIn("sequence 2 has already been seen, and this head has sequence 1", self.latest("-o", "t.torrent", code=REFUSED))
        self.assertEqual((self.folder / "t.torrent").read_bytes(), torrent)
        self.assertEqual(self.latest("--state", "fresh")["release"], 1, "who has seen nothing cannot know")

    def test_an_expired_head_is_refused_by_who_has_not_seen_it(self):
        self.channel()
        with self.days_ago(8):  # it is good for seven
            self.publish()
            self.assertEqual(self.latest()["release"], 1)
        self.assertTrue(self.latest()["stale"])
        self.assertIn("the head expired", self.latest("--state", "another", code=REFUSED))

    def test_a_new_root_revokes_a_key(self):
        self.create(publisher="other")
        self.register()
        self.publish(key="other")
        self.latest()
        self.create("--after", "camera-latest.channel")
        self.register()
        self.assertIn("has no release yet", self.latest(code=1))
        self.assertIn("may not publish", self.publish(key="other", code=REFUSED))
        self.publish()
        self.assertEqual(self.latest()["release"], 2)

    def test_without_a_stolen_key_the_others_go_on(self):
        self.shoal("key", "new", "second")
        self.create("--publisher", "second.pub", "--publisher", "other.pub")
        self.register()
        said = self.folder / "camera-latest.channel.said"
        of_each = []
        for seed, key in enumerate(("camera", "second", "other"), 2):
            random_file(self.content, 300_000, seed=seed)
            self.publish(key=key)
            of_each.append(said.read_bytes())
        self.create("--publisher", "second.pub", "--after", "camera-latest.channel")
        self.register()
        said.write_bytes(of_each[0])  # each publisher has a machine of its own
        self.assertIn("has no release yet", self.latest(code=1))
        self.tracker.restart()
        random_file(self.content, 300_000, seed=5)
        self.publish()
        self.assertEqual((self.latest()["release"], self.latest()["sequence"]), (4, 5))
        self.assertIn("rolled back: camera/latest to release 2 from 4", self.shoal("rollback", "camera/latest", "--key", "camera.key"))

    def test_after_a_key_was_revoked_the_others_releases_come_back(self):
        self.create("--publisher", "other.pub")
        self.register()
        for seed, key in enumerate(("camera", "camera", "other"), 2):
            random_file(self.content, 300_000, seed=seed)
            self.publish(key=key)
        self.create("--after", "camera-latest.channel")
        self.register()
        self.assertIn("has no release yet", self.latest(code=1))
        rollback = ("rollback", "camera/latest", "--key", "camera.key")
        self.assertIn("the trackers keep only 1, 2", self.shoal(*rollback, "--release", 3, code=2))
        self.assertIn("rolled back: camera/latest to release 2 from a release revoked by a new root", self.shoal(*rollback))
        self.assertEqual(self.latest()["release"], 2)
        self.assertIn("rolled back: camera/latest to release 1 from 2", self.shoal(*rollback, "--release", 1))


class AtTheTracker(ChannelCase):
    def test_takes_no_head_that_is_older_foreign_or_damaged(self):
        self.channel()
        self.publish()
        _, first = self.call("GET")
        random_file(self.content, 300_000, seed=2)
        self.publish()
        _, second = self.call("GET")
        self.assertEqual(self.call("PUT", body=second)[0], 200)
        status, body = self.call("PUT", body=first)
        self.assertEqual((status, json.loads(body)), (409, {"error": "sequence 2 has already been seen, and this head has sequence 1"}))
        for at in range(0, len(second), 7):
            bad = bytearray(second)
            bad[at] ^= 1
            self.assertIn(self.call("PUT", body=bytes(bad))[0], (400, 403, 409), at)
        self.assertEqual(self.call("PUT", body=b"")[0], 403)
        self.assertEqual(self.call("GET"), (200, second))

    def test_minisign_verifies_a_release_that_it_hands_on(self):
        self.channel()
        self.publish()
        release = self.call("GET", "?part=release")[1]
        (self.folder / "f").write_bytes(release)
        (self.folder / "f.minisig").write_bytes(self.call("GET", "?part=signature")[1])
        verify = [tool("minisign"), "-V", "-p", "camera.pub", "-m", "f"]
        done = run(verify, cwd=self.folder)
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertIn("Trusted comment: shoal release camera/latest 1", done.stdout)
        self.assertEqual(bdecode(release)["info hash"].hex(), self.latest()["info_hash"])
        (self.folder / "f").write_bytes(release + b"e")
        self.assertEqual(run(verify, cwd=self.folder).returncode, 1)

    def test_counts_hosts_by_release_and_state(self):
        self.channel()
        self.publish()

        def report(host, state):
            said = {"host": host, "name": host, "labels": [], "state": state, "why": "", "current": 1, "newest": 1, "sequence": 1}
            self.assertEqual(self.call("PUT", "?host", json.dumps(said).encode())[0], 200)

        def counted():
            return {line for line in self.tracker.fetch("/metrics").text.splitlines() if line.startswith("shoal_tracker_channel_hosts{")}

        def line(state, hosts):
            return f'shoal_tracker_channel_hosts{{channel="camera/latest",release="1",state="{state}"}} {hosts}'
        self.assertEqual(counted(), set())
        for host in ("one", "two", "three"):
            report(host, "fetching")
        self.assertEqual(counted(), {line("fetching", 3)})
        report("one", "healthy")
        self.assertEqual(counted(), {line("fetching", 2), line("healthy", 1)})

    def test_what_it_took_outlives_a_kill(self):
        self.channel()
        self.publish()
        before = self.call("GET")
        self.tracker.restart(signal.SIGKILL)
        self.assertEqual(self.call("GET"), before)
        self.assertEqual(self.call("GET", "?part=root"), (200, (self.folder / "camera-latest.channel").read_bytes()))
        self.assertIn("already published", self.publish())

    def test_removal_needs_the_token_and_is_kept(self):
        self.channel()
        self.assertEqual(self.call("DELETE")[0], 401)
        self.assertEqual(self.call("DELETE", headers={"Authorization": f"Bearer {TOKEN}"})[0], 200)
        self.tracker.restart(signal.SIGKILL)
        self.assertEqual(self.call("GET")[0], 404)

    def test_tells_new_heads_to_who_listens(self):
        self.channel()
        with socket.create_connection(("127.0.0.1", self.port), PATIENCE) as listener:
            listener.sendall(b"GET /api/v1/channels/camera/latest?events HTTP/1.1\r\nHost: localhost\r\n\r\n")
            lines = listener.makefile("rb")
            events = (json.loads(line[6:]) for line in iter(lines.readline, b"") if line.startswith(b"data: "))
            self.assertEqual(next(events), {"sequence": 0, "head": None, "root_version": 1, "now": unittest.mock.ANY})
            self.publish()
            self.assertEqual(next(events)["sequence"], 1)
        self.assertEqual(bdecode(self.call("GET", "?part=head")[1])["seq"], 1)


if __name__ == "__main__":
    unittest.main()
