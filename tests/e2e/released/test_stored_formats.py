"""What earlier programs stored opens whole in today's, and what a newer one stored is never misread. See released/README.md."""

import contextlib
import hashlib
import json
import re
import shutil
import sqlite3
import struct
import tomllib
import unittest

from fleet_support import derived
from released_push import LARGE_MODEL, MODEL, PUSH_PIECE, add_host, by_host, interrupt_push, push, staging_directories, write_source
from released_support import (ADMIN, ANNOUNCE, CHANNEL, FLEET, HASHED_SIZE, LOCAL, MADE_AT, MAKING_SECONDS, NOISE, PIECE, PIECES, PIECES_DONE,
                              RELEASED, ROOT, TOKEN, TRACKER_PORT, TREE, Sandbox, announce, api, content, events, fetch, read, rpc, scrape,
                              torrents, write)
from shoal_testing.bittorrent import bdecode, peers
from shoal_testing.processes import run
from shoal_testing.redis import Redis
from shoal_testing.tools import program, tool
from shoal_testing.web import WebClient, bearer

STOPPED, DOWNLOADING, SEEDING = 0, 4, 6
REFUSED = 9
INTERVAL = ("--interval", "30m")  # the stored peers have not expired yet
FIRST_RELEASE, SECOND_RELEASE, THIRD_RELEASE, FOURTH_RELEASE = "20926f6", "5ac729d", "df1f779", "ee33dae"
SEVENTH_RELEASE = "b8fa7f6"
WANTED = {name: data for name, data in TREE.items() if name != "b/unwanted"}


@contextlib.contextmanager
def unpacked(fixture):
    expires = fixture.split("-")[0] in ("tracker", "redis", "channel", "fleet", "mounts", "snapshot", "unsent", "sample")
    with Sandbox(now=MADE_AT + MAKING_SECONDS if expires else None) as box:
        run([tool("tar"), "--extract", "--file", RELEASED / f"{fixture}.tar.gz"], cwd=ROOT, check=True)
        yield box


def query(database, statement):
    with contextlib.closing(sqlite3.connect(ROOT / database)) as connection, connection:
        return connection.execute(statement).fetchall()


def replace_in(path, old, new):
    data = read(path)
    assert data.count(old) == 1, (path, old, data)
    write(path, data.replace(old, new))


def cbor_stamp(path):
    stat = path.stat()
    return b"".join(struct.pack(">BQ", 0x1b, number) for number in (stat.st_size, stat.st_ino, stat.st_mtime_ns, stat.st_ctime_ns))


def hidden():
    return sorted(path.name for path in (ROOT / "downloads").glob(".shoal-*"))


def seed(box, name, data):
    """The address of a new seed of NAME.torrent."""
    process = box.start("shoal", "seed", f"{name}.torrent", write(f"origin/{name}", data), "--listen", "127.0.0.1:0", *LOCAL)
    return process.wait_for(r"listening on (127\.0\.0\.1:\d+)").group(1)


def get(box, name, *words):
    process = box.start("shoal", "get", f"{name}.torrent", "-o", "downloads", "--listen", "127.0.0.1:0", "--seed-for", "0", "--json", *LOCAL, *words)
    assert process.wait() == 0, process.output()
    return process


class FixtureCase(unittest.TestCase):
    def for_each(self, kind, check, since=SECOND_RELEASE):
        fixtures = sorted(path.name.removesuffix(".tar.gz") for path in RELEASED.glob(f"{kind}-*.tar.gz"))
        self.assertIn(f"{kind}-{since}", fixtures)
        for fixture in fixtures:
            with self.subTest(fixture), unpacked(fixture) as box:
                check(box)


class TrackerStore(FixtureCase):
    def assert_swarms(self, box, registered):
        made = box.json("torrentgen", "create", write("origin/model", content("model")), "-p", "16KiB")
        info_hash = bytes.fromhex(made["info_hash_v1"])
        counts = scrape(info_hash)
        self.assertEqual((counts["complete"], counts["incomplete"], counts["downloaded"]), (1, 1, 1))
        self.assertEqual(sorted(peers(announce(info_hash, 3, 100, "started"))), [("127.0.0.1", 7001), ("127.0.0.1", 7002)])
        found = {(one["name"], one["size"]) for one in api("torrents")["torrents"] if one["registered"]}
        self.assertEqual(found - {(f"{CHANNEL} 1", 2 * PIECE)}, {(name, PIECES * PIECE) for name in ("model", "hybrid") if registered})

    def assert_channel(self, box, hosts, earlier_root):
        latest = box.json("shoal", "channel", "latest", CHANNEL, "-o", "latest.torrent")
        self.assertEqual((latest["release"], latest["note"]), (1, "note 1"))
        box.run("torrentgen", "verify", "latest.torrent", write("origin/today", content("release 1", 2 * PIECE)))
        if hosts:
            found = api(f"channels/{CHANNEL}?hosts")["hosts"]
            self.assertEqual([(host["name"], host["labels"], host["current"]) for host in found], [("host", ["canary"], 1)])
            self.assertIn("release 1", json.dumps(api(f"channels/{CHANNEL}?log")))
        if earlier_root:
            write("first.channel", fetch(TRACKER_PORT, f"/api/v1/channels/{CHANNEL}?part=root&version=1"))
            self.assertEqual(box.json("shoal", "channel", "show", "first.channel")["version"], 1)

    def test_the_last_change_is_kept(self):
        for kind in ("tracker", "redis"):
            with self.subTest(kind), unpacked(f"{kind}-5185bad") as box:
                store = ("--db", "tracker.db") if kind == "tracker" else ("--shared", self.restore_redis(box).url())
                box.tracker(*store, *INTERVAL)
                change = api(f"channels/{CHANNEL}?status")["change"]
                self.assertEqual((change["action"], change["state"], change["desired"]), ("publish", "sent", 1))

    def test_databases_of_every_version(self):
        versions = set()

        def check(box):
            version = query("tracker.db", "PRAGMA user_version")[0][0]
            versions.add(version)
            # The second start reads what the migration wrote.
            self.assertEqual(box.tracker("--db", "tracker.db", *INTERVAL).stop(), 0)
            box.tracker("--db", "tracker.db", *INTERVAL)
            self.assert_swarms(box, registered=version >= 2)
            if version >= 3:
                self.assert_channel(box, hosts=version >= 5, earlier_root=version >= 6)
        self.for_each("tracker", check)
        self.assertLessEqual(set(range(1, 11)), versions)

    def restore_redis(self, box):
        redis = box.enter_context(Redis())
        for key, value in bdecode(read("redis-keys")):
            self.assertEqual(redis.command("RESTORE", key, 0, value), b"+OK\r\n")
        return redis

    def test_redis(self):
        def check(box):
            box.tracker("--shared", self.restore_redis(box).url(), *INTERVAL)
            self.assert_swarms(box, registered=True)
            if list(ROOT.glob("*.channel")):
                self.assert_channel(box, hosts=True, earlier_root=True)
        self.for_each("redis", check)

    def test_newer_database_is_refused(self):
        with unpacked(f"tracker-{SECOND_RELEASE}") as box:
            query("tracker.db", "PRAGMA user_version = 1000")
            self.assertIn("upgrade shoal-tracker", box.run("shoal-tracker", "--listen", "127.0.0.1:0", "--db", "tracker.db", code=5).stderr)
            self.assertEqual(query("tracker.db", "PRAGMA user_version"), [(1000,)])

    def test_newer_redis_layout_is_refused(self):
        with unpacked(f"redis-{SECOND_RELEASE}") as box:
            redis = self.restore_redis(box)
            redis.command("HSET", "shoal:meta", "format", 1000)
            tracker = box.start("shoal-tracker", "--listen", "127.0.0.1:0", "--shared", redis.url())
            self.assertNotEqual(tracker.wait(), 0)
            self.assertIn("incompatible version of shoal-tracker", tracker.output())


class DaemonState(FixtureCase):
    def wait_for_saved_progress(self, box, paused=STOPPED, tree=PIECES_DONE):
        """No peer exists, so every piece comes from the fixture."""
        expected = {"complete": (SEEDING, PIECES * PIECE), "running": (DOWNLOADING, PIECES_DONE * PIECE),
                    "paused": (paused, PIECES_DONE * PIECE), "tree": (DOWNLOADING, tree * PIECE)}
        box.wait(lambda: {name: (one["status"], one["haveValid"]) for name, one in torrents("status", "haveValid").items()} == expected,
                 f"the torrents are {expected}")
        self.assertEqual([len(name) for name in hidden()], [len(".shoal-") + 16] * 3, hidden())

    def finish_downloads(self, box):
        box.tracker("--db", ":memory:")
        for name, data in (("running", content("running")), ("paused", content("paused")), ("tree", TREE)):
            seed(box, name, data)
            info_hash = bytes.fromhex(torrents("hashString")[name]["hashString"])
            box.wait(lambda: (scrape(info_hash) or {}).get("complete"), "the seed's announce")
        rpc("torrent-stop")
        rpc("torrent-start")
        box.wait(lambda: all(one["status"] == SEEDING for one in torrents("status").values()) and not hidden(), "the downloads")
        for name in ("complete", "running", "paused"):
            self.assertEqual(read(f"downloads/{name}"), content(name))
        self.assertEqual(read("downloads/tree"), WANTED)

    def test_downloads_continue(self):
        def check(box):
            # Before the first release, the parts of unwanted files had libtorrent's format. The two pieces that include such parts cannot be
            # verified or served, so they are downloaded again.
            unreadable = 2 * any(file.stat().st_size < PIECES * PIECE for file in ROOT.glob("downloads/.shoal-*/.*.parts"))
            for start in ("first", "second"):
                daemon = box.daemon()
                self.wait_for_saved_progress(box, tree=PIECES_DONE - unreadable)
                found = torrents("id", "labels", "uploadLimit", "uploadLimited", "wanted")
                self.assertEqual([found["complete"][key] for key in ("id", "labels", "uploadLimit", "uploadLimited")], [1, ["nightly"], 77, True])
                self.assertEqual([bool(wanted) for wanted in found["tree"]["wanted"]], [True, True, False, True])
                self.assertEqual(rpc("session-get")["speed-limit-up"], 1234)
                if start == "first":
                    self.assertEqual(daemon.stop(), 0)
            self.finish_downloads(box)
        self.for_each("daemon", check)

    def test_removal_leaves_nothing(self):
        def check(box):
            box.daemon()
            # Unpacking has changed the file's identity, so the daemon does not delete it before it has checked it.
            box.wait(lambda: torrents("status")["complete"]["status"] == SEEDING, "the check of the complete torrent")
            box.run("shoal", "remove", "all", "--delete-content")
            box.wait(lambda: not list((ROOT / "downloads").iterdir()), "the directory is empty")
        self.for_each("daemon", check)

    def test_kill_at_every_step_of_the_takeover(self):
        for step in range(1, 100):
            with unpacked(f"daemon-{FIRST_RELEASE}") as box:
                killed = box.daemon(wait=False, environment={"LD_PRELOAD": program("libcrash_point.so"), "CRASH_UNDER": str(ROOT / "downloads"),
                                                             "CRASH_AT": str(step)})
                box.wait(lambda: killed.process.poll() is not None or "torrents loaded" in killed.output(), "the kill")
                killed.stop()
                box.daemon()
                self.wait_for_saved_progress(box)
                # The other torrents take the same steps.
                if "taken over" in killed.output():
                    break
        self.assertGreater(step, 3)
        self.assertLess(step, 99)

    def staging_of_both_versions(self, name):
        """The directory of the first release and `content` of today's, which the second release made beside it."""
        old = next((ROOT / "downloads").glob(f".shoal-*/{name}")).parent
        return old, old.with_name(old.name[:len(".shoal-") + 16]) / "content"

    def test_the_further_of_two_downloads_is_kept(self):
        with unpacked(f"daemon-{FIRST_RELEASE}") as box:
            _, new = self.staging_of_both_versions("paused")
            write(new / "paused", content("paused", PIECE))
            old, new = self.staging_of_both_versions("running")
            shutil.copytree(old, new)
            write(old / "running", content("running", PIECE))
            box.daemon()
            box.run("shoal", "resume", "paused")  # its content is hashed only then
            self.wait_for_saved_progress(box, paused=DOWNLOADING)
            self.finish_downloads(box)

    def test_old_directory_beside_complete_content_is_deleted(self):
        with unpacked(f"daemon-{SECOND_RELEASE}") as box:
            before = hidden()
            info_hash = box.json("torrentgen", "show", "complete.torrent")["info_hash_v1"]
            write(f"downloads/.shoal-{info_hash}/complete", content("complete", PIECE))
            box.daemon()
            self.assertEqual(hidden(), before)
            self.assertEqual(read("downloads/complete"), content("complete"))

    def test_takeover_does_not_follow_a_link(self):
        with unpacked(f"daemon-{FIRST_RELEASE}") as box:
            old, new = self.staging_of_both_versions("running")
            before = read(old)
            write("elsewhere/content/precious", b"precious")
            new.parent.symlink_to(ROOT / "elsewhere")
            box.daemon()
            self.assertIn("symbolic link", torrents("errorString")["running"]["errorString"])
            self.assertEqual((read(old), read("elsewhere")), (before, {"content/precious": b"precious"}))

    def test_newer_database_is_refused(self):
        with unpacked(f"daemon-{SECOND_RELEASE}") as box:
            query("state/state.db", "PRAGMA user_version = 1000")
            daemon = box.daemon(wait=False)
            self.assertEqual(daemon.wait(), 1)
            self.assertIn("written by a newer version", daemon.output())

    def test_newer_record_is_set_aside(self):
        with unpacked(f"daemon-{SECOND_RELEASE}") as box:
            query("state/state.db", """UPDATE record SET text = replace(text, '"version": 1', '"version": 1000') WHERE number = 1""")
            self.assertIn("written by a newer version", box.daemon().output())
            self.assertEqual(sorted(torrents()), ["paused", "running", "tree"])
            self.assertEqual(json.loads(read("state/torrents/1.json.damaged"))["version"], 1000)
            self.assertEqual(read("downloads/complete"), content("complete"))


class InterruptedGet(FixtureCase):
    def resumed_pieces(self, box):
        resumed = events(get(box, "model", "--peer", seed(box, "model", content("model"))), "resumed")
        self.assertEqual((read("downloads/model"), hidden()), (content("model"), []))
        return [event["pieces_done"] for event in resumed]

    def complete_unnoticed(self, name="model"):
        """Completes the staged file and updates its stamp in the resume record, which only a program that reads the record can tell from
        a complete download. The stamp has the inode, so no unpacked record is valid as it is."""
        staging = ROOT / "downloads" / hidden()[0]
        stamp = cbor_stamp(write(staging / "content/model", content(name)))
        title, _, rest = read(staging / "resume").partition(b"\n")
        cbor, count = re.subn(rb"(?s)(?<=fstamps\x81\x84).*?(?=gstopped|kswarm_state)", lambda _: stamp, rest[32:])
        self.assertEqual(count, 1)
        return write(staging / "resume", title + b"\n" + hashlib.sha256(cbor).digest() + cbor)

    def test_download_continues(self):
        self.for_each("get", lambda box: self.assertEqual(self.resumed_pieces(box), [PIECES_DONE]))

    def test_resume_record_is_read(self):
        for name in ("model", "lost in a power cut"):  # the record is from another boot
            with self.subTest(name), unpacked(f"get-{SEVENTH_RELEASE}") as box:
                self.complete_unnoticed(name)
                self.assertEqual(self.resumed_pieces(box), [PIECES_DONE])

    def test_newer_resume_record_is_ignored(self):
        with unpacked(f"get-{SEVENTH_RELEASE}") as box:
            replace_in(self.complete_unnoticed(), b"shoal resume 2\n", b"shoal resume 3\n")
            self.assertEqual(self.resumed_pieces(box), [PIECES])


class Channel(FixtureCase):
    def test_publishing_and_following_continue(self):
        def check(box):
            follows = (ROOT / "state").exists()
            seen = read("camera-latest.channel.seen")
            box.tracker("--db", "tracker.db", "--admin-token", TOKEN)
            self.assertEqual(box.json("shoal", "channel", "latest", CHANNEL, "-o", "again.torrent")["release"], 2)
            self.assertEqual((read("again.torrent"), read("camera-latest.channel.seen")), (read("latest.torrent"), seen))
            if follows:
                box.daemon()
                box.wait_for_release(2)
                self.assertEqual(box.json("shoal", "follow")[0]["labels"], ["canary"])
                # Nobody serves release 1: the follower has kept it.
                box.run("shoal", "rollback", CHANNEL, "--key", "camera.key")
                box.wait_for_release(1)
                self.assertEqual(read("to/current/today"), content("release 1", 2 * PIECE))
            box.publish(3)
            if follows:
                box.wait_for_release(3)
                self.assertEqual((read("to/current/today"), read("switched")), (content("release 3", 2 * PIECE), b"1\n3\n"))
            # The old root key still signs a new root.
            box.run("shoal", "channel", "create", CHANNEL, "--after", "camera-latest.channel", "--root", "root.key", "--publisher", "camera.pub",
                    "--tracker", ANNOUNCE)
            fetch(TRACKER_PORT, "/api/v1/channels", read("camera-latest.channel"), ADMIN)
        self.for_each("channel", check)

    def test_bundles_without_a_tracker_and_the_last_head(self):
        def check(box):
            if not (ROOT / "2.bundle").exists():
                return  # older than bundles and .said
            daemon = box.daemon()
            box.run("shoal", "channel", "import", "2.bundle")
            self.assertIn("has already been seen", box.run("shoal", "channel", "import", "1.bundle", code=REFUSED).stderr)
            box.tracker("--db", "tracker.db")
            box.publish(3).wait_for("published: .* release 3")
            self.assertIsNone(daemon.process.poll())
        self.for_each("channel", check)

    def test_newer_files_are_refused(self):
        newer = b"6:formati2e"
        publish = ("publish", CHANNEL, "on-switch", "--key", "camera.key", "--seed-for", "0", *LOCAL)
        cases = (("camera-latest.channel", b"6:formati1e", b"6:formati3e", ("channel", "show", CHANNEL)),
                 ("camera-latest.channel.seen", b"4:keys", newer + b"4:keys", ("channel", "latest", CHANNEL)),
                 ("camera-latest.channel.said", b"d4:head", b"d6:formati3e4:head", publish),
                 ("2.bundle", b"11:publication", newer + b"11:publication", ("channel", "import", "2.bundle")))
        for path, old, new, words in cases:
            with self.subTest(path), unpacked(f"channel-{SECOND_RELEASE}") as box:
                box.tracker("--db", "tracker.db")
                box.daemon()
                before = write(path, read(path).replace(old, new, 1)).read_bytes()
                self.assertIn("the format is newer than this program", box.run("shoal", *words, code=REFUSED).stderr)
                self.assertEqual(read(path), before)

    def test_newer_follower_files_stop_following(self):
        for ending, message in ((".json", "set aside.*version"), (".hooks", "written by a newer version")):
            with self.subTest(ending), unpacked(f"channel-{SECOND_RELEASE}") as box:
                path = f"state/channels/camera+latest{ending}"
                write(path, json.dumps({**json.loads(read(path)), "version": 1000}).encode())
                box.daemon().wait_for(message)
                self.assertEqual(box.json("shoal", "follow"), [])
                self.assertEqual(read("to/current/today"), content("release 2", 2 * PIECE))


class FleetFile(FixtureCase):
    def test_every_credential_keeps_its_role(self):
        def status(method, token):
            with WebClient(TRACKER_PORT).open(f"/api/v1/channels/{CHANNEL}", method, None, bearer(token)) as response:
                return response.status

        def may_announce(key):
            fields = f"info_hash={'h' * 20}&peer_id={'p' * 20}&port=7001&uploaded=0&downloaded=0&left=1"
            return "peers" in bdecode(fetch(TRACKER_PORT, f"/announce/{key}?{fields}"))

        def check(box):
            box.environment.update(FLEET)
            box.tracker("--db", "tracker.db")
            admin, reader, url = (read(f"fleet/operator/{name}").decode().strip() for name in ("admin.token", "read.token", "nas.url"))
            host, keys = (derived(ROOT / "fleet/fleet.toml", purpose) for purpose in ("api", "announce"))
            self.assertEqual([may_announce(key) for key in ("0" * 32, keys[:32], keys[32:], url.rpartition("/")[2])], [False, True, True, True])
            self.assertEqual([status("GET", token) for token in ("0" * 32, host, reader, admin)], [401, 200, 200, 200])
            self.assertEqual([status("DELETE", token) for token in (host, reader, admin)], [401, 401, 200])
        self.for_each("fleet", check, THIRD_RELEASE)

    def test_the_operator_publishes_and_a_host_follows(self):
        def check(box):
            box.environment.update(FLEET)
            box.tracker("--db", "tracker.db")
            source = write("origin/today", content("release 2", 2 * PIECE))
            # A new channel needs the root key, and the existing one the publisher's key.
            for channel, number in (("other/latest", 1), (CHANNEL, 2)):
                box.start("shoal", "publish", channel, source, "--seed-for", "1h", "--listen", "127.0.0.1:0").wait_for(f"published.*release {number}")
            box.environment["SHOAL_FLEET"] = shutil.copy(ROOT / "fleet/fleet.toml", box.scratch)
            box.daemon()
            box.run("shoal", "follow", CHANNEL, "--to", ROOT / "to")
            box.wait_for_release(2)
            self.assertEqual(read("to/current/today"), read(source))
        self.for_each("fleet", check, THIRD_RELEASE)

    def test_rewriting_keeps_the_other_settings(self):
        def check(box):
            before = tomllib.loads(read("fleet/fleet.toml").decode())
            box.run("shoal", "init", "-o", "fleet", "--retire-secrets")
            self.assertEqual(tomllib.loads(read("fleet/fleet.toml").decode()), {**before, "secrets": before["secrets"][1:], "format": 2, "tls": True})
        self.for_each("fleet", check, THIRD_RELEASE)

    def test_rewriting_keeps_tls(self):
        def check(box):
            before = tomllib.loads(read("fleet/fleet.toml").decode())
            self.assertTrue(box.json("shoal", "init", "-o", "fleet", "--add-secret")["tls"])
            after = tomllib.loads(read("fleet/fleet.toml").decode())
            self.assertEqual({**after, "secrets": after["secrets"][:1]}, before)
        self.for_each("tlsfleet", check, "53e299f")

    def test_newer_file_is_refused(self):
        with unpacked(f"fleet-{THIRD_RELEASE}") as box:
            replace_in("fleet/fleet.toml", b"format = 1\n", b"format = 4\n")
            before = read("fleet")
            for words in (("shoal", "init", "-o", "fleet", "--add-secret"), ("shoal-tracker", "--listen", "127.0.0.1:0", "--db", ":memory:")):
                self.assertIn("upgrade shoal", box.run(*words, code=2, environment=FLEET).stderr)
            self.assertEqual(read("fleet"), before)


class SourceHashes(FixtureCase):
    def publishes_recorded_hashes(self, box, title=None, restamp=True):
        """Publishes a file with other bytes than the recorded one, so that the old hashes can only come from the record.

        @param restamp  gives the record the inode and times of this file, which no unpacked record has
        """
        box.new_fleet()
        clip = write("origin/clips/clip", content("other", HASHED_SIZE))
        recorded_title, _, rest = read("camera-latest.channel.hashes").partition(b"\n")
        cbor = rest[64:]
        if restamp:
            integer = rb"(?:[\x00-\x17]|\x18.|\x19.{2}|\x1a.{4}|\x1b.{8})"
            cbor, count = re.subn(rb"(?s)(?<=\x86dclip)%s{4}" % integer, lambda _: cbor_stamp(clip), cbor)
            self.assertEqual(count, 1)
        write("fleet/operator/camera-latest.channel.hashes", (title or recorded_title) + b"\n" + hashlib.sha256(cbor).hexdigest().encode() + cbor)
        return bdecode(box.publish_in_fleet(clip.parent))["info"] == bdecode(read("published.torrent"))["info"]

    def test_unchanged_file_is_not_hashed_again(self):
        self.for_each("hashes", lambda box: self.assertTrue(self.publishes_recorded_hashes(box)), SEVENTH_RELEASE)

    def test_changed_file_is_hashed_again(self):
        self.for_each("hashes", lambda box: self.assertFalse(self.publishes_recorded_hashes(box, restamp=False)), SEVENTH_RELEASE)

    def test_newer_record_is_ignored(self):
        with unpacked(f"hashes-{SEVENTH_RELEASE}") as box:
            self.assertFalse(self.publishes_recorded_hashes(box, title=b"shoal hashes 2"))


class InterruptedPush(FixtureCase):
    def test_the_same_content_is_resumed(self):
        def check(box):
            out = add_host(box, "a")
            [directory] = staging_directories(out)
            staged, whole = read(directory / "content/model/weights"), LARGE_MODEL["weights"]
            missing = sum(PUSH_PIECE for at in range(0, len(whole), PUSH_PIECE) if staged[at:at + PUSH_PIECE] != whole[at:at + PUSH_PIECE])
            self.assertTrue(0 < missing < len(whole), missing)
            write_source(LARGE_MODEL)
            self.assertLessEqual(by_host(push(box, "a"), "downloaded")["a"], missing)
            self.assertEqual((read(out / "model"), staging_directories(out)), (LARGE_MODEL, []))
        self.for_each("push", check, THIRD_RELEASE)

    def test_resumed_staging_becomes_private(self):
        def check(box):
            out = add_host(box, "a")
            interrupt_push(box, "a")
            self.assertEqual([directory.stat().st_mode & 0o077 for directory in staging_directories(out)], [0])
        self.for_each("push", check, THIRD_RELEASE)

    def test_only_another_version_of_the_same_name_removes_it(self):
        def check(box):
            out = add_host(box, "a")
            [directory] = staging_directories(out)
            before = read(directory)
            write_source(MODEL)
            push(box, "a", "--name", "other")
            self.assertEqual(read(directory), before)
            push(box, "a")
            self.assertEqual((read(out / "model"), staging_directories(out)), (MODEL, []))
        self.for_each("push", check, THIRD_RELEASE)


class Manifests(FixtureCase):
    def create_each(self, box, code=0):
        write("clips/changed", b"other content")
        (ROOT / "clips/gone").unlink()
        done = box.run("torrentgen", "create", "--each", "clips", "-o", "manifests", "-a", ANNOUNCE, "--json", code=code)
        box.run("torrentgen", "verify", "manifests/kept.torrent", "clips/kept")
        return {line["name"]: line["outcome"] for line in map(json.loads, done.stdout.splitlines()) if line.get("name") in ("changed", "gone")}

    def test_record_of_each(self):
        # Only the record allows a manifest to be replaced without --force.
        self.for_each("each", lambda box: self.assertEqual(self.create_each(box), {"changed": "replaced", "gone": "gone"}))

    def test_newer_record_of_each_is_ignored(self):
        with unpacked(f"each-{SECOND_RELEASE}") as box:
            replace_in("manifests/.torrentgen/made", b"torrentgen manifests 1 ", b"torrentgen manifests 2 ")
            before = read("manifests/changed.torrent")
            self.assertEqual(self.create_each(box, code=5)["changed"], "failed")
            self.assertEqual(read("manifests/changed.torrent"), before)

    def test_chunk_index(self):
        def check(box):
            # No piece is at its offset in the older version, so only the index finds them.
            older = write("older", b"inserted" + NOISE)
            resumed = events(get(box, "noise", "--reuse", older, "--peer", seed(box, "noise", NOISE)), "resumed")
            self.assertGreater(resumed[0]["pieces_done"], len(NOISE) // PIECE // 2)
            self.assertEqual(read("downloads/noise"), NOISE)
        self.for_each("chunks", check)
