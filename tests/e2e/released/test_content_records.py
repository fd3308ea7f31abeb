"""The `shoal tree` of a manifest, and the attribute `user.shoal.verified`, as earlier releases wrote them. See released/README.md."""

import functools
import os
import struct

from content_fixtures import EMPTY_DIRECTORY, LINKS, SINGLE_FILE, VERIFIED, write_tree
from released_push import add_host, by_host, push, write_source
from released_support import ROOT, content, read, write
from test_stored_formats import FOURTH_RELEASE, SEVENTH_RELEASE, FixtureCase, get, replace_in, seed, unpacked


class TreeEntries(FixtureCase):
    def download(self, box):
        write_tree()
        get(box, "tree", "--peer", seed(box, "tree", {}))
        tree = ROOT / "downloads/tree"
        self.assertEqual(read(tree / "file"), SINGLE_FILE)
        return tree

    def test_links_and_empty_directories_arrive(self):
        def check(box):
            tree = self.download(box)
            self.assertEqual(({name: os.readlink(tree / name) for name in LINKS}, os.listdir(tree / EMPTY_DIRECTORY)), (LINKS, []))
        self.for_each("tree", check, FOURTH_RELEASE)

    def test_newer_entries_are_ignored(self):
        with unpacked(f"tree-{FOURTH_RELEASE}") as box:
            replace_in("tree.torrent", b"10:shoal tree", b"12:shoal tree 2")
            self.assertFalse((self.download(box) / EMPTY_DIRECTORY).exists())


class VerifiedAttribute(FixtureCase):
    def predicted_outcome(self, box, attribute=VERIFIED):
        """The host's file has other bytes than the source, so only the attribute makes them seem equal.

        The attribute keeps its recorded info-hash and boot. It gets the time of this file, and the FNV-1a hash of its size, inode and time.
        """
        box.replace_boot_id()
        write_source(SINGLE_FILE)
        file = write(add_host(box, "a") / "model", content("other", len(SINGLE_FILE)))
        file.chmod(0o644)
        status = file.stat()
        stamp = struct.pack("<3Q", status.st_size, status.st_ino, status.st_mtime_ns)
        mark = functools.reduce(lambda value, byte: (value ^ byte) * 0x100000001b3 % 2**64, stamp, 0xcbf29ce484222325)
        _, info_hash, _, boot = read(VERIFIED).split(b" ")
        # Setting the attribute changes the ctime again, which must not be later than the noted time.
        os.setxattr(file, attribute, b"%d %s %x %s" % (status.st_ctime_ns + 3600 * 10**9, info_hash, mark, boot))
        return by_host(push(box, "a", "--dry-run"), "outcome")["a"]

    def test_verified_file_is_not_hashed_again(self):
        self.for_each("verified", lambda box: self.assertEqual(self.predicted_outcome(box), "unchanged"), SEVENTH_RELEASE)

    def test_newer_attribute_is_ignored(self):
        with unpacked(f"verified-{SEVENTH_RELEASE}") as box:
            self.assertEqual(self.predicted_outcome(box, f"{VERIFIED}.2"), "replaced")
