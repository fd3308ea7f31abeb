"""The record and the work directory that an earlier push left on a host. See released/README.md."""

import re

from released_push import MODEL, add_host, push, write_source
from released_support import read
from test_stored_formats import FixtureCase, replace_in, unpacked

FIRST_RECORD, FIRST_JOURNAL = "0c3a1db", "c936927"
SMALLER_MODEL = {"weights": MODEL["weights"]}


def restore_inodes(out):
    """Gives the lists of pushed files the inode numbers of the unpacked files, and returns their paths."""
    trees = [out / "model", *out.glob("*.work/*/old")]

    def restored(entry):
        paths = [tree / entry["path"].decode() for tree in trees]
        return b"".join(b"%d%s" % (path.stat().st_ino, entry["rest"]) for path in paths if path.exists())

    lists = [*out.glob(".shoal-push-" + "?" * 16), *out.glob("*.work/*/disposable")]
    for file in lists:
        file.write_bytes(re.sub(rb"\d+(?P<rest>,\d+,[\d.]+ (?P<path>[^\0]+)\0)", restored, file.read_bytes()))
    return lists


class InterruptedUpdate(FixtureCase):
    def moved_by_next_push(self, box, out):
        write_source(SMALLER_MODEL)
        push(box, "a")
        self.assertEqual((read(out / "model"), list(out.glob("*.work"))), (SMALLER_MODEL, []))
        return [read(directory) for directory in sorted(out.glob("model.extra*"))]

    def test_only_pushed_files_are_deleted(self):
        def check(box):
            out = add_host(box, "a")
            restore_inodes(out)
            self.assertEqual(self.moved_by_next_push(box, out), [{"notes": b"own"}])
        self.for_each("update", check, FIRST_RECORD)

    def test_newer_lists_delete_nothing(self):
        with unpacked(f"update-{FIRST_RECORD}") as box:
            out = add_host(box, "a")
            for file in restore_inodes(out):
                replace_in(file, b"shoal files 1\n", b"shoal files 2\n")
            self.assertEqual(self.moved_by_next_push(box, out),
                             [{**MODEL, "dropped": b"pushed once", "notes": b"own"}, {"sub/config": MODEL["sub/config"]}])


class Journal(FixtureCase):
    """The host was killed while its directory was aside. The journal has only outgoing entries, whose steps need no inode."""

    def next_push(self, box, version):
        """Returns whether the directory is back in its place."""
        out = add_host(box, "a")
        restore_inodes(out)
        [journal], [aside] = out.glob("*.work/*/update/journal"), out.glob("*.work/*.stand-ins.extra/old")
        inode = aside.stat().st_ino
        journal.write_bytes(re.sub(rb"update 1\nt \d+", b"update %d\nt %d" % (version, inode), journal.read_bytes()))
        write_source(MODEL)
        push(box, "a")
        self.assertEqual((read(out / "model"), list(out.glob("*.work"))), (MODEL, []))
        self.assertEqual([read(file) for file in out.glob("model.extra*/notes")], [b"own"])
        return (out / "model").stat().st_ino == inode

    def test_the_update_is_finished(self):
        self.for_each("journal", lambda box: self.assertTrue(self.next_push(box, 1)), FIRST_JOURNAL)

    def test_a_newer_journal_is_ignored(self):
        with unpacked(f"journal-{FIRST_JOURNAL}") as box:
            self.assertFalse(self.next_push(box, 2))
