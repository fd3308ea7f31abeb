"""Releases share their unchanged files, and nobody reads or writes those again."""

import os
import signal
import time
import unittest
import unittest.mock

from clip_support import CLIP, ClipCase, bytes_read
from shoal_testing.processes import wait_until
from shoal_testing.tools import program
from tree_support import describe


def overwrite_unnoticed(path, start=b"changed"):
    """Changes the first bytes, and restores the mode and the modification time."""
    before = path.stat()
    with path.open("r+b") as file:
        file.write(start)
    os.utime(path, ns=(before.st_atime_ns, before.st_mtime_ns))


class SharedFiles(ClipCase):
    def setUp(self):
        super().setUp()
        self.start_publisher()
        self.record("a", "c", "e")

    def first_release(self, *words):
        self.host = self.follower("host", *words)
        self.publish_tree(self.clips)
        return self.arrived(self.host, 1)

    def next_release(self, number):
        self.publish_tree(self.clips)
        return self.arrived(self.host, number)

    def test_adding_renaming_and_deleting_cost_only_what_changed(self):
        first = self.first_release()
        read = bytes_read(self.publisher)
        self.record("b")
        second = self.next_release(2)
        self.assertEqual({name: second[name] for name in first}, first)
        self.assertLess(self.downloaded(self.host), 1.1 * CLIP)
        (self.clips / "a").unlink()
        self.wait_for_error("has changed")
        self.assertEqual(self.next_release(3), {name: second[name] for name in "bce"})
        self.assertLess(bytes_read(self.publisher) - read, 2.9 * CLIP, "it verified and sent one clip")
        (self.clips / "c").rename(self.clips / "z")
        self.assertEqual(self.next_release(4)["z"], first["c"])
        wait_until(lambda: sorted(self.host.view()["kept"]) == [2, 3, 4] and not list(self.host.to.glob(".gone-*")), "release 1 is deleted")
        self.record("f")
        self.assertEqual(self.next_release(5)["e"], first["e"])
        self.assertNotIn("content changed", self.host.daemon.output())
        self.assertEqual((self.host.to / "current" / "e").stat().st_mode & 0o222, 0)

    def test_a_source_that_lacks_a_file_is_not_read(self):
        self.record(*(f"frame{number}" for number in range(3000)), size=10)
        self.publish_tree(self.clips)
        wait_until(lambda: self.torrents()[0]["state"] == "seeding", "the source is served")
        read = bytes_read(self.publisher)
        (self.clips / "a").unlink()
        self.wait_for_error("has changed")
        self.assertLess(bytes_read(self.publisher) - read, CLIP)

    def test_a_file_that_has_become_a_key_is_refused_among_unchanged_ones(self):
        key = (self.folder / "camera.key").read_bytes()
        self.record("notes", size=len(key))
        time.sleep(0.05)  # newer files are not recorded
        self.publish_tree(self.clips)
        overwrite_unnoticed(self.clips / "notes", key)
        self.assertIn("notes: contains a secret key", self.publish_tree(self.clips, code=2))

    def test_an_unchanged_file_is_refused_once_it_is_the_token(self):
        (self.clips / "token").write_bytes((self.folder / "token").read_bytes())
        time.sleep(0.05)  # newer files are not recorded
        self.publish_tree(self.clips, "--dry-run")
        self.assertIn("contains the secret of", self.publish_tree(self.clips, "--token-file", "token", code=2))

    def test_with_place_copy_no_file_has_a_second_link_and_only_changes_are_downloaded(self):
        self.first_release("--place", "copy")
        self.host.daemon.stop()
        self.host.start()
        self.record("b")
        self.next_release(2)
        self.assertLess(self.downloaded(self.host), 1.1 * CLIP)
        links = [path.stat().st_nlink for path in self.host.to.glob("[12]/*/*")]
        self.assertEqual(links, [1] * 7)

    def test_small_files_share_pieces_and_most_of_them_are_linked(self):
        for name in "ace":
            (self.clips / name).unlink()
        self.record(*(f"frame{number:03}" for number in range(100)), size=250_000)
        first = self.first_release()
        before = describe(self.host.to / "1")
        self.record("frame098b", size=250_000)
        second = self.next_release(2)
        self.assertGreater(sum(first[name] == second[name] for name in first), 50)
        self.assertLess(self.downloaded(self.host), 1_500_000)
        self.assertEqual(describe(self.host.to / "1"), before)

    def test_another_mode_or_a_second_copy_gets_its_own_inode(self):
        first = self.first_release()
        (self.clips / "a").chmod(0o755)
        (self.clips / "d").write_bytes((self.clips / "c").read_bytes())
        second = self.next_release(2)
        self.assertEqual([second[name] == first[name] for name in "ace"], [False, True, True])
        self.assertNotEqual(second["d"], second["c"])
        self.assertFalse(os.access(self.host.to / "1" / "clips" / "a", os.X_OK))

    def test_a_change_that_keeps_size_and_time_is_published(self):
        time.sleep(0.05)  # newer files are not recorded
        self.first_release()
        self.assertIn("already published", self.publish_tree(self.clips))
        overwrite_unnoticed(self.clips / "c")
        self.next_release(2)
        (self.folder / "camera-latest.channel.hashes").write_bytes(b"shoal hashes 1\ndamaged")
        self.assertIn("already published", self.publish_tree(self.clips))

    def test_a_file_changed_through_one_release_is_repaired_in_both(self):
        self.first_release()
        before = describe(self.clips)
        self.record("b")
        self.next_release(2)
        overwrite_unnoticed(self.host.to / "2" / "clips" / "c")
        wait_until(lambda: self.host.daemon.output().count("release downloaded") == 3, "the repair")
        self.arrived(self.host, 2)
        self.shoal("rollback", "camera/latest", "--key", "camera.key")
        wait_until(lambda: self.host.daemon.output().count("release downloaded") == 4, "the repair of release 1")
        self.host.wait("healthy", 1)
        self.assertEqual(describe(self.host.to / "current"), before)

    def test_damage_that_no_stamp_shows_is_repaired_after_a_verification(self):
        self.first_release()
        self.record("b")
        self.next_release(2)
        self.host.daemon.stop()
        overwrite_unnoticed(self.host.to / "2" / "clips" / "c")
        self.host.start()
        self.shoal("verify", "2", "--rpc", self.host.rpc)
        self.host.daemon.wait_for("release downloaded")
        self.arrived(self.host, 2)

    def start_stalled_release(self):
        """Release 2 has its links on the follower, and waits for the new clip."""
        self.record("b")
        self.shoal("limit", "--up", "1kB/s")
        self.publish_tree(self.clips)
        wait_until(lambda: [row["state"] for row in self.torrents(self.host)][1:] == ["downloading"], "the download")
        self.assertEqual((self.host.to / "1" / "clips" / "c").stat().st_nlink, 2)

    def test_a_file_that_changes_during_the_download_is_not_delivered(self):
        self.first_release()
        self.start_stalled_release()
        self.shoal("pause", "1", "--rpc", self.host.rpc)  # so that the repair of release 1 does not come first
        overwrite_unnoticed(self.host.to / "1" / "clips" / "c")
        self.shoal("limit", "--up", "unlimited")
        self.wait_for_error("changed while the next version was prepared", self.host)
        self.shoal("resume", "2", "--rpc", self.host.rpc)
        self.arrived(self.host, 2)

    def test_a_download_never_writes_into_a_shared_file(self):
        self.first_release()
        self.start_stalled_release()
        self.shoal("pause", "1", "--rpc", self.host.rpc)
        overwrite_unnoticed(self.host.to / "1" / "clips" / "c", b"x" * CLIP)
        before = describe(self.host.to / "1")
        self.shoal("verify", "2", "--rpc", self.host.rpc)
        wait_until(lambda: self.torrents(self.host)[1]["left"] > 1.5 * CLIP, "the check finds the damage")
        self.shoal("limit", "--up", "unlimited")
        self.host.daemon.wait_for("torrent stopped id=2 .*Permission denied")  # the follower soon tries again
        self.arrived(self.host, 2)
        self.assertEqual(describe(self.host.to / "1"), before)

    def test_after_a_crash_nothing_is_written_into_the_earlier_release(self):
        first = self.first_release()
        self.start_stalled_release()
        self.host.daemon.stop(signal.SIGKILL)
        damaged = self.host.to / "1" / "clips" / "c"
        damaged.write_bytes(bytes(CLIP))
        with damaged.open("rb") as file:
            self.shoal("limit", "--up", "unlimited")
            self.host.start()
            self.assertNotEqual(self.arrived(self.host, 2)["c"], first["c"])
            self.assertEqual(file.read(), bytes(CLIP))

    def test_exchanged_directories_are_told_apart_although_they_share_files(self):
        first = self.first_release("--place", "exchange")
        before = describe(self.clips)
        self.record("b")
        self.assertEqual(self.next_release(2)["a"], first["a"])
        self.shoal("rollback", "camera/latest", "--key", "camera.key")
        self.assertEqual(self.host.wait("healthy", 1)["current"], 1)
        self.assertEqual(describe(self.host.to / "current"), before)
        self.host.daemon.stop()
        self.host.start()
        self.assertEqual(self.host.wait("healthy", 1)["current"], 1)
        self.record("d")
        self.assertEqual(self.next_release(3)["a"], first["a"])
        self.assertEqual(len(list(self.host.to.glob(".linked-*"))), 3)

    def test_with_reflinks_no_inode_is_shared_and_the_daemon_reads_only_the_new_clip(self):
        time.sleep(0.05)
        with unittest.mock.patch.dict(os.environ, LD_PRELOAD=program("libreflinks.so"), REFLINKS="1"):
            first = self.first_release()
            read = bytes_read(self.publisher)
            self.record("b")
            self.assertFalse(set(self.next_release(2).values()) & set(first.values()))
        self.assertLess(bytes_read(self.publisher) - read, 2.9 * CLIP)
        self.assertLess(self.downloaded(self.host), 1.1 * CLIP)

    def test_a_superseded_download_is_continued(self):
        self.record("g", "h")
        self.host = self.follower("host")
        self.shoal("limit", "--up", "2MB/s")
        self.publish_tree(self.clips)
        wait_until(lambda: any(row["size"] - row["left"] >= CLIP for row in self.torrents(self.host)), "one clip")
        self.shoal("pause", "all", "--rpc", self.host.rpc)
        self.shoal("limit", "--up", "unlimited")
        self.record("b")
        self.next_release(2)
        self.assertEqual(len(self.torrents(self.host)), 1)
        self.assertLess(self.downloaded(self.host), 5.5 * CLIP)
        self.assertFalse((self.host.to / ".partial").exists())


if __name__ == "__main__":
    unittest.main()
