#!/usr/bin/env python3
"""make_fixtures.py BUILDS KIND-COMMIT...: has the program in BUILDS/COMMIT write a fixture. See README.md."""

import base64
import contextlib
import gzip
import itertools
import pathlib
import shutil
import signal
import socketserver
import struct
import sys
import threading
import time

sys.path[:0] = [str(pathlib.Path(__file__).resolve().parents[2] / "support")]

from cache_fixtures import interrupted_download, mirror_answers, mirror_cache, push_hashes, push_mounts, unfinished_hashes
from content_fixtures import tree_manifest, verified_attribute
from host_fixtures import joined_host, unfollowed_channel
from publisher_fixtures import release_sample, served_snapshot, unsent_release, watched_mounts
from released_push import MODEL, add_host, interrupt_push, push, start_push, write_source
from released_support import (ADMIN, ANNOUNCE, CHANNEL, HASHED_SIZE, LOCAL, MADE_AT, MAKING_SECONDS, NOISE, PIECE, PIECES, PIECES_DONE, RELEASED, ROOT,
                              TOKEN, TRACKER_PORT, TREE, Sandbox, announce, api, content, events, fetch, rpc, torrents, write)
from shoal_testing.bittorrent import bdecode, bencode
from shoal_testing.processes import run
from shoal_testing.redis import Redis
from shoal_testing.tools import program

# Supplies the programs that take part without writing the fixture. From SELF_CONTAINED on, a commit supplies its own.
COMPANION, SELF_CONTAINED = "5ac729d", "df1f779"
# Trackers that refuse the heads of that one, and a shoal that can publish to them.
PUBLISHERS = {"7bb79b1": "7bb79b1", "4e48dfd": "7bb79b1", "dd93d13": "dd93d13", "6f0919f": "dd93d13"}


def contains(commit, earlier):
    return run(["git", "merge-base", "--is-ancestor", earlier, commit], cwd=RELEASED).returncode == 0


def make_manifest(box, name, data, *words):
    """The v1 info-hash of NAME.torrent."""
    made = box.json("torrentgen", "create", write(f"origin/{name}", data), "-o", f"{name}.torrent", "-p", "16KiB", "-a", ANNOUNCE, *words)
    return bytes.fromhex(made["info_hash_v1"])


def serve_first_pieces(box, contents):
    """A peer on port 7001 that has the first PIECES_DONE pieces of each content, so every run stops at the same point."""
    class Peer(socketserver.StreamRequestHandler):
        def send(self, message):
            self.wfile.write(struct.pack(">I", len(message)) + message)

        def handle(self):
            with contextlib.suppress(OSError, struct.error):
                handshake = self.rfile.read(68)
                data = contents.get(handshake[28:48])
                if data is None:
                    return  # an encrypted handshake, which is followed by a plain one
                self.wfile.write(handshake[:20] + bytes(8) + handshake[28:48] + b"-XX0001-000000000001")
                self.send(bytes([5, 0xff << (PIECES - PIECES_DONE) & 0xff]))
                self.send(b"\x01")
                while True:
                    message = self.rfile.read(struct.unpack(">I", self.rfile.read(4))[0])
                    if message[:1] == b"\x06":
                        piece, begin, length = struct.unpack(">III", message[1:])
                        self.send(b"\x07" + message[1:9] + data[piece * PIECE + begin:][:length])

    server = box.enter_context(socketserver.ThreadingTCPServer(("127.0.0.1", 7001), Peer))
    server.daemon_threads = True
    threading.Thread(target=server.serve_forever, daemon=True).start()
    box.callback(server.shutdown)


def create_channel(box, second_root):
    write("token", TOKEN.encode()).chmod(0o600)
    for name in ("root", "first", "camera"):
        box.run("shoal", "key", "new", name)
    create = ("channel", "create", CHANNEL, "--root", "root.key", "--tracker", ANNOUNCE)
    register = ("channel", "register", CHANNEL, "--admin-token-file", "token")
    if second_root:
        box.run("shoal", *create, "--publisher", "first.pub")
        box.run("shoal", *register)
    box.run("shoal", *create, "--publisher", "camera.pub", *(("--after", "camera-latest.channel") if second_root else ()))
    box.run("shoal", *register)


def fill_tracker(box, commit, *store):
    has_api = contains(commit, "656fd44")
    tracker = box.tracker(*store, "--interval", "30m", *(("--admin-token", TOKEN) if has_api else ()))
    info_hash = make_manifest(box, "model", content("model"))
    announce(info_hash, 1, 100, "started")
    announce(info_hash, 1, 0, "completed")
    announce(info_hash, 2, 100, "started")
    if has_api:
        make_manifest(box, "hybrid", content("hybrid"), "--format", "hybrid")
        for name in ("model", "hybrid"):
            fetch(TRACKER_PORT, "/api/v1/torrents", (ROOT / f"{name}.torrent").read_bytes(), ADMIN)
    if contains(commit, "7bb79b1"):
        create_channel(box, contains(commit, "6f0919f"))
        publisher = box.publish(1)
        if contains(commit, "dd93d13"):
            daemon = box.daemon()
            box.run("shoal", "follow", CHANNEL, "--to", ROOT / "to", "--label", "canary")
            box.wait(lambda: [host for host in api(f"channels/{CHANNEL}?hosts")["hosts"] if host["state"] == "healthy"], "the host's report")
            daemon.stop()
        publisher.stop()
    assert tracker.stop() == 0, tracker.output()


def tracker_database(box, commit):
    fill_tracker(box, commit, "--db", "tracker.db")
    return ["tracker.db*", "*.channel"]


def redis_keys(box, commit):
    """Each key as DUMP serializes it, which leaves its expiry out."""
    redis = box.enter_context(Redis())
    fill_tracker(box, commit, "--shared", redis.url())

    def bulk(*words):
        return redis.command(*words).partition(b"\r\n")[2][:-2]
    keys = bulk("EVAL", "local keys = redis.call('KEYS', '*') for i, key in ipairs(keys) do keys[i] = #key .. ':' .. key end "
                "return 'l' .. table.concat(keys) .. 'e'", 0)
    write("redis-keys", bencode([[key, bulk("DUMP", key)] for key in sorted(bdecode(keys))]))
    return ["redis-keys", "*.channel"]


def daemon_state(box, _):
    box.tracker("--db", ":memory:")
    unfinished = {"running": content("running"), "paused": content("paused"), "tree": TREE}
    hashes = {name: make_manifest(box, name, data) for name, data in unfinished.items()}
    serve_first_pieces(box, {hashes[name]: b"".join(TREE.values()) if data is TREE else data for name, data in unfinished.items()})
    for info_hash in hashes.values():
        announce(info_hash, 1, (PIECES - PIECES_DONE) * PIECE, "started")
    make_manifest(box, "complete", content("complete"))
    write("downloads/complete", content("complete"))
    daemon = box.daemon()
    for name in ("complete", *unfinished):
        metainfo = base64.b64encode((ROOT / f"{name}.torrent").read_bytes()).decode()
        rpc("torrent-add", {"metainfo": metainfo, **({"files-unwanted": [2]} if name == "tree" else {})})
    expected = {"complete": PIECES * PIECE, **{name: PIECES_DONE * PIECE for name in unfinished}}
    box.wait(lambda: {name: one["haveValid"] for name, one in torrents("haveValid").items()} == expected, "the pieces")
    rpc("torrent-set", {"ids": [1], "labels": ["nightly"], "uploadLimit": 77, "uploadLimited": True})
    rpc("torrent-stop", {"ids": [3]})
    rpc("session-set", {"speed-limit-up": 1234, "speed-limit-up-enabled": True})
    box.wait(lambda: torrents("status")["paused"]["status"] == 0, "the pause")
    assert daemon.stop() == 0, daemon.output()
    return ["state", "downloads", "*.torrent"]


def interrupted_get(box, _):
    box.tracker("--db", ":memory:")
    serve_first_pieces(box, {make_manifest(box, "model", content("model")): content("model")})
    get = box.start("shoal", "get", "model.torrent", "-o", "downloads", "--peer", "127.0.0.1:7001", "--listen", "127.0.0.1:0", "--json", *LOCAL)
    box.wait(lambda: any(event.get("pieces_done") == PIECES_DONE for event in events(get)), "the pieces")
    get.stop(signal.SIGINT)
    return ["downloads", "model.torrent"]


def channel_files(box, commit):
    tracker = box.tracker("--db", "tracker.db", "--admin-token", TOKEN)
    create_channel(box, contains(commit, "6f0919f"))
    daemon = box.daemon() if contains(commit, "dd93d13") else None
    if daemon:
        write("on-switch", b'#!/bin/sh\necho "$SHOAL_HOOK_RELEASE" >>%s/switched\n' % bytes(ROOT)).chmod(0o755)
        box.run("shoal", "follow", CHANNEL, "--to", ROOT / "to", "--label", "canary", "--on-switch", ROOT / "on-switch")
    for number in (1, 2):
        box.publish(number)
        if daemon:
            box.wait_for_release(number)
        if contains(commit, "8f04494"):
            box.run("shoal", "channel", "export", CHANNEL, "-o", f"{number}.bundle")
    box.run("shoal", "channel", "latest", CHANNEL, "-o", "latest.torrent")
    for process in reversed(box.started):
        process.stop()
    assert tracker.stop() == 0, tracker.output()
    return ["tracker.db*", "camera*", "root.*", "*.bundle", "latest.torrent", "state", "to", "on-switch"]


def each_record(box, _):
    write("clips", {name: content(name, 100) for name in ("kept", "changed", "gone")})
    box.run("torrentgen", "create", "--each", "clips", "-o", "manifests", "-a", ANNOUNCE)
    return ["clips", "manifests"]


def chunk_index(box, _):
    make_manifest(box, "noise", NOISE, "--chunk-index")
    return ["noise.torrent"]


def tls_fleet_file(box, _):
    box.run("shoal", "init", "--tls", "--tracker", ANNOUNCE, "-o", "fleet")
    return ["fleet/fleet.toml"]


def fleet_files(box, _):
    tracker = box.new_fleet()
    box.run("shoal", "init", "-o", "fleet", "--add-secret")
    box.run("shoal", "init", "-o", "fleet", "--admit", "nas=127.0.0.1")
    box.publish_in_fleet(write("origin/today", content("release 1", 2 * PIECE)))
    assert tracker.stop() == 0, tracker.output()
    return ["fleet", "tracker.db*"]


def source_hashes(box, _):
    source = write("origin/clips", {"clip": content("clip", HASHED_SIZE)})
    box.new_fleet()
    time.sleep(2.1)  # the hashes of a file that has just changed are not kept
    write("published.torrent", box.publish_in_fleet(source))
    [record] = ROOT.glob("fleet/operator/*.hashes")
    record.rename(ROOT / record.name)
    return [record.name, "published.torrent"]


def interrupted_push(box, _):
    add_host(box, "a")
    interrupt_push(box, "a")
    return ["hosts/a/out"]


def interrupted_update(box, _):
    """Kills a host at the first step at which the previous version, with a file of the host, is in the work directory."""
    for step in itertools.count(1):
        out = add_host(box, "a")
        write_source({**MODEL, "dropped": b"pushed once"})
        push(box, "a")
        write(out / "model/notes", b"own")
        (ROOT / "origin/model/dropped").unlink()
        killed = write("killed/shoal", f"""#!/bin/sh
LD_PRELOAD={program("libcrash_point.so")} CRASH_UNDER={out} CRASH_AT={step} exec {box.path("shoal")} "$@"
""".encode())
        killed.chmod(0o755)
        add_host(box, "a", programs=str(killed.parent))
        assert start_push(box, "a").wait() != 0, "the update finished"
        if list(out.glob("*.work/*/old/notes")):
            return ["hosts/a/out"]
        shutil.rmtree(out)


# The function that fills ROOT and names what to keep, the program that writes it, and the time on the clock.
KINDS = {"tracker": (tracker_database, "shoal-tracker", MADE_AT), "redis": (redis_keys, "shoal-tracker", MADE_AT),
         "daemon": (daemon_state, "shoal", None), "get": (interrupted_get, "shoal", None), "channel": (channel_files, "shoal", MADE_AT),
         "each": (each_record, "torrentgen", None), "chunks": (chunk_index, "torrentgen", None), "fleet": (fleet_files, "shoal", MADE_AT),
         "tlsfleet": (tls_fleet_file, "shoal", None),
         "hashes": (source_hashes, "shoal", None), "push": (interrupted_push, "shoal", None), "update": (interrupted_update, "shoal", None),
         "mounts": (watched_mounts, "shoal", MADE_AT), "snapshot": (served_snapshot, "shoal", MADE_AT),
         "remote": (interrupted_download, "shoal", None), "pushhashes": (push_hashes, "shoal", None), "mirror": (mirror_cache, "shoal", None),
         "tree": (tree_manifest, "shoal", None), "verified": (verified_attribute, "shoal", None),
         "pushmounts": (push_mounts, "shoal", None), "journal": (interrupted_update, "shoal", None), "answers": (mirror_answers, "shoal", None),
         "unfinished": (unfinished_hashes, "shoal", None), "unsent": (unsent_release, "shoal", MADE_AT),
         "joined": (joined_host, "shoal", None), "unfollowed": (unfollowed_channel, "shoal", None),
         "sample": (release_sample, "shoal", MADE_AT)}


def make(builds, name):
    kind, commit = name.split("-")
    fill, writer, now = KINDS[kind]
    companion = commit if contains(commit, SELF_CONTAINED) else COMPANION
    programs = {**{one: builds / companion for one in ("shoal", "shoal-tracker", "torrentgen")}, writer: builds / commit}
    if kind == "tracker":
        programs["shoal"] = builds / PUBLISHERS.get(commit, companion)
    elif kind == "channel" and commit in PUBLISHERS:
        programs["shoal-tracker"] = builds / commit
    began = time.monotonic()
    with Sandbox(programs, now) as box:
        box.replace_boot_id()
        kept = sorted(path for pattern in fill(box, commit) for path in ROOT.glob(pattern))
        assert time.monotonic() - began < MAKING_SECONDS, "the tests' clock would be behind the fixture"
        # The PAX format keeps modification times to the nanosecond.
        run(["tar", "--create", "--format=pax", "--pax-option=delete=atime,delete=ctime", "--sparse", "--numeric-owner", "--sort=name",
             "--file", box.scratch / "tar", *(path.relative_to(ROOT) for path in kept)], cwd=ROOT, check=True)
        (RELEASED / f"{name}.tar.gz").write_bytes(gzip.compress((box.scratch / "tar").read_bytes(), mtime=0))


if __name__ == "__main__":
    if len(sys.argv) < 3:
        sys.exit(__doc__)
    for fixture in sys.argv[2:]:
        make(pathlib.Path(sys.argv[1]).resolve(), fixture)
