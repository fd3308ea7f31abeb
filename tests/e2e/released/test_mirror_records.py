"""The blobs and the records of unverified bytes that the mirror of an earlier release stored. See released/README.md."""

import contextlib
import http.client
import json
import sqlite3

from cache_fixtures import BLOBS, MIB, pull, start_hub, start_mirror
from released_support import ROOT, read, write
from shoal_testing.hub import Fault
from test_stored_formats import SEVENTH_RELEASE, FixtureCase, unpacked



def restamp_blob(**changes):
    """Gives the record of the complete blob the inode and times of the unpacked file, and returns the blob's directory."""
    [record] = ROOT.glob("state/mirror/shoal-blob-*/record.json")
    [status] = (path.stat() for path in record.parent.glob("sha256-*"))
    stamp = f"{status.st_size} {status.st_ino} {status.st_mtime_ns} {status.st_ctime_ns}"
    return write(record, json.dumps({**json.loads(read(record)), "stamp": stamp, **changes}).encode()).parent


def start(box):
    """Returns the mirror's upstream."""
    hub = start_hub(box, BLOBS)
    box.tracker("--db", ":memory:")
    start_mirror(box)
    return hub


def resumes(box, name):
    """A refusal is a status if the mirror knew it in time, and otherwise a short body."""
    response = pull(box, name, MIB)
    try:
        return (response.status, response.read()) == (206, BLOBS[name][MIB:])
    except http.client.IncompleteRead:
        return False


class Blobs(FixtureCase):
    def test_a_blob_is_listed_and_served_without_a_download(self):
        def check(box):
            directory = restamp_blob()
            record = json.loads(read(directory / "record.json"))
            hub = start(box)
            [listed] = box.json("shoal", "mirror", "list")[0]["blobs"]
            self.assertEqual([listed[key] for key in ("digest", "size", "source")], [record[key] for key in ("digest", "size", "source")])
            self.assertEqual((pull(box, "cached").read(), hub.body_bytes), (BLOBS["cached"], 0))
            # The other directories hold downloads that the kill interrupted.
            self.assertEqual(list(ROOT.glob("state/mirror/shoal-blob-*")), [directory])
        self.for_each("mirror", check, SEVENTH_RELEASE)

    def test_a_newer_blob_is_deleted_and_downloaded_again(self):
        with unpacked(f"mirror-{SEVENTH_RELEASE}") as box:
            directory = restamp_blob(format=2)
            hub = start(box)
            self.assertEqual((pull(box, "cached").read(), hub.body_bytes, directory.exists()), (BLOBS["cached"], len(BLOBS["cached"]), False))


class Answers(FixtureCase):
    def test_a_file_is_served_by_its_branch_while_the_hub_is_down(self):
        def check(box):
            restamp_blob()
            start(box).faults.append(Fault(status=503, times=None))
            self.assertEqual(pull(box, "cached").read(), BLOBS["cached"])
        self.for_each("answers", check, SEVENTH_RELEASE)

    def test_a_newer_database_is_replaced(self):
        with unpacked(f"answers-{SEVENTH_RELEASE}") as box:
            restamp_blob()
            with contextlib.closing(sqlite3.connect(ROOT / "state/mirror/shoal-answers.db")) as database:
                database.execute("PRAGMA user_version = 2")
            hub = start(box)
            for status, expected in ((503, 503), (None, 200), (503, 200)):
                hub.faults = [Fault(status=status, times=None)]
                self.assertEqual(pull(box, "cached").status, expected)


class SentPrefixes(FixtureCase):
    def test_only_right_bytes_are_resumed(self):
        def check(box):
            start(box)
            self.assertEqual((resumes(box, "right"), resumes(box, "wrong")), (True, False))
            self.assertEqual(pull(box, "wrong", MIB).status, 416)
            self.assertTrue(pull(box, "wrong").read() == BLOBS["wrong"])
        self.for_each("mirror", check, SEVENTH_RELEASE)

    def test_a_newer_directory_is_ignored(self):
        with unpacked(f"mirror-{SEVENTH_RELEASE}") as box:
            (ROOT / "state/mirror-prefixes").rename(ROOT / "state/mirror-prefixes-2")
            start(box)
            self.assertTrue(resumes(box, "wrong"))
