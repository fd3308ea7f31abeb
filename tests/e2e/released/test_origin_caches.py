"""The downloads and hashes that `shoal push` of earlier releases cached on the origin. See released/README.md."""

import hashlib
import re
import struct
import time

from cache_fixtures import HASHED_MODEL, MIB, REMOTE_MODEL, REMOTE_SOURCE, start_hub, start_share, use_cache
from released_push import PUSH_PIECE, add_host, by_host, push, write_source
from released_support import HASHED_SIZE, PIECE, ROOT, content, read, write
from test_push_records import FIRST_JOURNAL
from test_stored_formats import SEVENTH_RELEASE, FixtureCase, replace_in, unpacked

CBOR_INTEGER = rb"(?:[\x00-\x17]|\x18.|\x19.{2}|\x1a.{4}|\x1b.{8})"

RANGE_PROBE = 1  # the byte of a large file that shows whether the hub supports ranges


class InterruptedDownload(FixtureCase):
    def restore_inodes(self):
        """Gives the state the inode numbers of the unpacked files, and returns its path."""
        [state] = ROOT.glob("cache/shoal/downloads/shoal-download-*/state")
        cbor = read(state)
        for name in REMOTE_MODEL:
            inode = struct.pack(">BQ", 0x1b, (state.parent / "files/model" / name).stat().st_ino)
            cbor, count = re.subn(rb"(?s)(%s\x85\x78.[0-9a-f]+)%s" % (name.encode(), CBOR_INTEGER), lambda found: found[1] + inode, cbor)
            self.assertEqual(count, 1)
        return write(state, cbor)

    def bytes_from_the_hub(self, box):
        use_cache(box)
        hub, out = start_hub(box, REMOTE_MODEL), add_host(box, "a")
        push(box, "a", sources=[REMOTE_SOURCE])
        self.assertTrue(read(out / "model") == REMOTE_MODEL)
        return hub.body_bytes

    def test_only_the_rest_is_downloaded(self):
        def check(box):
            self.restore_inodes()
            self.assertEqual(self.bytes_from_the_hub(box), len(REMOTE_MODEL["weights"]) - MIB + RANGE_PROBE)
        self.for_each("remote", check, SEVENTH_RELEASE)

    def test_newer_state_is_ignored(self):
        with unpacked(f"remote-{SEVENTH_RELEASE}") as box:
            replace_in(self.restore_inodes(), b"format\x01", b"format\x02")
            self.assertEqual(self.bytes_from_the_hub(box), sum(map(len, REMOTE_MODEL.values())) + RANGE_PROBE)


class PushMounts(FixtureCase):
    def push_without_the_disk(self, box, code):
        use_cache(box)
        write_source({"weights": b"the directory sub was a mount point"})
        add_host(box, "a")
        return push(box, "a", code=code).output()

    def test_the_missing_disk_is_noticed(self):
        self.for_each("pushmounts", lambda box: self.assertIn("model/sub: its file system was unmounted", self.push_without_the_disk(box, 5)), FIRST_JOURNAL)

    def test_newer_record_is_ignored(self):
        with unpacked(f"pushmounts-{FIRST_JOURNAL}") as box:
            replace_in(*ROOT.glob("cache/shoal/mounts/*"), b"mounts 1", b"mounts 2")
            self.assertNotIn("unmounted", self.push_without_the_disk(box, 0))


class PushHashes(FixtureCase):
    def predicted_outcome(self, box, title=None, restamp=True):
        """The host has the recorded content and the source has other bytes, so only the cached hashes make them seem equal.

        @param restamp  gives the hashes the key of the source, which depends on its inode and times
        """
        use_cache(box)
        source = write_source({"weights": content("other", HASHED_SIZE)})
        write(add_host(box, "a"), {"model": HASHED_MODEL})
        [record] = ROOT.glob("cache/shoal/hashes/*")
        recorded_title, _, rest = read(record).partition(b"\n")
        cbor = rest[64:]
        if restamp:
            status = (source / "weights").stat()
            key = hashlib.sha256(f"{PUSH_PIECE}\n{status.st_size} {status.st_ino} {status.st_mtime_ns} {status.st_ctime_ns}\n".encode()).hexdigest()
            cbor, count = re.subn(rb"(?<=\x84\x78\x40)[0-9a-f]{64}", key.encode(), cbor)
            self.assertEqual(count, 1)
        write(record, (title or recorded_title) + b"\n" + hashlib.sha256(cbor).hexdigest().encode() + cbor)
        time.sleep(2.1)  # a file that has just changed is always hashed
        return by_host(push(box, "a", "--dry-run"), "outcome")["a"]

    def test_unchanged_file_is_not_hashed_again(self):
        self.for_each("pushhashes", lambda box: self.assertEqual(self.predicted_outcome(box), "unchanged"), SEVENTH_RELEASE)

    def test_changed_file_is_hashed_again(self):
        self.for_each("pushhashes", lambda box: self.assertEqual(self.predicted_outcome(box, restamp=False), "replaced"), SEVENTH_RELEASE)

    def test_newer_record_is_ignored(self):
        with unpacked(f"pushhashes-{SEVENTH_RELEASE}") as box:
            self.assertEqual(self.predicted_outcome(box, title=b"shoal hashes 2"), "replaced")


class UnfinishedHashes(FixtureCase):
    def uses_recorded_hash(self, box, title=None):
        """Gives the checkpoint the key of a source with other bytes, and shares that."""
        status = write("origin/weights", content("other", HASHED_SIZE)).stat()
        key = hashlib.sha256(f"{PIECE}\n{status.st_size} {status.st_ino} {status.st_mtime_ns} {status.st_ctime_ns}\n".encode()).hexdigest()
        [record] = ROOT.glob("cache/shoal/hashes/*.unfinished")
        recorded_title, _, rest = read(record).partition(b"\n")
        cbor, count = re.subn(rb"(?<=\x83\x78\x40)[0-9a-f]{64}", key.encode(), rest[64:])
        self.assertEqual(count, 1)
        write(record, (title or recorded_title) + b"\n" + hashlib.sha256(cbor).hexdigest().encode() + cbor)
        time.sleep(2.1)  # a file that has just changed is always hashed
        self.assertEqual(start_share(box, "--seed-for", "0").wait(), 0)
        self.assertIn(hashlib.sha1(read("origin/weights")[-PIECE:]).digest(), read("weights.torrent"))
        # The threads hash in any order, so the checkpoint need not have the first piece.
        torrent = read("weights.torrent")
        return any(hashlib.sha1(HASHED_MODEL["weights"][at:at + PIECE]).digest() in torrent for at in range(0, HASHED_SIZE, PIECE))

    def test_only_the_rest_is_hashed(self):
        self.for_each("unfinished", lambda box: self.assertTrue(self.uses_recorded_hash(box)), SEVENTH_RELEASE)

    def test_newer_checkpoint_is_ignored(self):
        with unpacked(f"unfinished-{SEVENTH_RELEASE}") as box:
            self.assertFalse(self.uses_recorded_hash(box, title=b"shoal unfinished hashes 2"))
