"""`shoal publish --watch`: clips arrive once they are complete, whatever fails in between."""

import json
import os
import shutil
import signal
import subprocess
import time
import unittest
import unittest.mock

from channel_support import Machine, start_local_daemon
from clip_support import CLIP, ClipCase, bytes_read
from shoal_testing.processes import Background, wait_until
from shoal_testing.tools import program
from tree_support import LOCAL

SMALL = 50_000
UNPRIVILEGED = ("setpriv", "--bounding-set=-all", "--inh-caps=-all")


class WatchCase(ClipCase):
    def watch(self, *words, settle="300ms", prefix=()):
        self.watcher = Background([*prefix, program("shoal"), "publish", "camera/latest", self.clips, "--key", "camera.key", "--watch",
                                   "--settle", settle, "--json", *LOCAL, *words], self.folder / "watcher", cwd=self.folder)
        self.addCleanup(self.watcher.stop)

    def events(self, name):
        return [event for event in map(json.loads, self.watcher.output().splitlines()) if event["event"] == name]

    def snapshots(self):
        return list(self.folder.glob(".shoal-snapshot-*"))


class WithoutADaemon(WatchCase):
    def setUp(self):
        super().setUp()
        self.channel()
        self.host = self.follower("host")

    def test_an_open_file_waits_and_holds_up_no_other(self):
        self.watch()
        self.watcher.wait_for("has no settled data")
        with (self.clips / "open").open("wb", buffering=0) as recording:
            recording.write(b"the first half")
            self.record("a", size=SMALL)
            self.wait_for_files(self.host, "a")
            self.record("b", size=SMALL)
            self.wait_for_files(self.host, "a", "b")
            recording.write(b" and the second")
        self.arrived(self.host, 3)
        (self.clips / "a").unlink()
        self.arrived(self.host, 4)
        self.assertEqual(self.watcher.stop(signal.SIGINT), 0)
        self.assertEqual([event["release"] for event in self.events("published")], [1, 2, 3, 4])
        self.assertEqual((len(self.events("stopped")), self.snapshots()), (1, []))

    def test_a_replaced_file_keeps_its_last_version_and_an_overwritten_one_is_left_out(self):
        self.record("index", "log", size=SMALL)
        old = (self.clips / "index").read_bytes()
        self.watch()
        self.arrived(self.host, 1)
        with (self.folder / "next").open("wb", buffering=0) as index, (self.clips / "log").open("ab", buffering=0) as log:
            index.write(b"half")
            (self.folder / "next").rename(self.clips / "index")
            log.write(b"half")
            self.record("a", size=SMALL)
            self.wait_for_files(self.host, "a", "index")
            self.assertEqual(self.host.current()["index"], old)
        self.wait_for_files(self.host, "a", "index", "log")
        wait_until(lambda: self.host.current()["index"] == b"half", "the new index")

    def test_what_cannot_be_sent_is_named_once_and_left_out(self):
        self.record("a", "bad\\name", size=SMALL)
        os.mkfifo(self.clips / "pipe")
        (self.clips / "key").write_bytes((self.folder / "other.key").read_bytes())
        self.watch()
        self.wait_for_files(self.host, "a")
        self.record("b", size=SMALL)
        self.wait_for_files(self.host, "a", "b")
        for text in ("FIFO", "secret key", "rename it"):
            self.assertEqual(sum(text in event["message"] for event in self.events("warning")), 1, text)

    def test_the_release_is_served_after_its_clips_were_deleted(self):
        self.record("a", size=SMALL)
        content = (self.clips / "a").read_bytes()
        self.watch()
        self.arrived(self.host, 1)
        self.host.daemon.stop()
        (self.clips / "a").unlink()
        self.watcher.wait_for("has no settled data")
        late = self.follower("late")
        late.wait("healthy", 1)
        self.assertEqual(late.current(), {"a": content})

    def test_it_outlasts_the_tracker_and_a_host_that_was_away_catches_up(self):
        self.record("a", size=SMALL)
        self.watch()
        self.arrived(self.host, 1)
        self.host.daemon.stop()
        self.tracker.stop()
        self.record("b", size=SMALL)
        self.watcher.wait_for("will retry")
        self.tracker.start()
        (self.clips / "a").unlink()
        self.record("c", size=SMALL)
        self.host.start()
        self.wait_for_files(self.host, "b", "c")

    def test_a_restart_reads_and_publishes_nothing_again(self):
        self.record("a", "b", "c")
        self.watch()
        self.arrived(self.host, 1)
        for how in (signal.SIGINT, signal.SIGKILL):
            self.watcher.stop(how)
            self.watch()
            self.watcher.wait_for("listening")
            self.assertEqual([event["release"] for event in self.events("published_already")], [1])
            self.assertLess(bytes_read(self.watcher), CLIP)
            self.assertEqual(len(self.snapshots()), 1)

    def test_a_mount_point_holds_its_own_snapshots(self):
        self.small_disk(self.clips, "4m")
        self.watch("--no-whole-tree", "--hidden")
        for names in ("a", "ab"):
            self.record(names[-1], size=SMALL)
            self.wait_for_files(self.host, *names)
        self.assertEqual(((self.clips / "a").stat().st_nlink, self.snapshots()), (3, []))
        self.assertIn("skip .shoal-snapshot-*", self.watcher.output())

    def test_frequent_releases_do_not_accumulate_on_a_follower(self):
        self.watch(settle="0s")
        for number in range(1, 10):
            (self.folder / "next").write_text(str(number))
            (self.folder / "next").rename(self.clips / str(number))
            self.host.wait("healthy", number)
        wait_until(lambda: len(self.host.view()["kept"]) <= 3, "older releases are deleted")

    def test_removals_are_reported_and_limited(self):
        self.record(*"abcd", size=SMALL)
        self.watch("--max-delete", "1")
        self.arrived(self.host, 1)
        (self.clips / "a").unlink()
        self.arrived(self.host, 2)
        self.watcher.stop()
        self.assertEqual([(event["removed"], event["removed_bytes"]) for event in self.events("published")], [([], 0), (["a"], SMALL)])
        for name in "bc":
            (self.clips / name).unlink()
        self.watch("--max-delete", "1")
        self.watcher.wait_for("would remove 2 files")
        self.watcher.stop()
        self.content = self.clips
        self.assertIn("would remove 2 files", self.publish("--max-delete", "1", code=1))
        self.assertIn("--max-delete", self.publish("--max-delete", "-1", code=2))
        self.assertIn("removed 2 files (97.66 KiB): b, c", self.publish("--max-delete", "2"))

    def test_a_lost_disk_stops_releases_until_it_is_back_also_after_a_restart(self):
        self.small_disk(self.folder / "disk", "4m")
        self.mount(self.clips, "--bind", self.folder / "disk")
        self.record("a", size=SMALL)
        self.watch()
        self.wait_for_files(self.host, "a")
        subprocess.run(["umount", "--lazy", self.clips], check=True)
        self.record("stray", size=SMALL)
        self.watcher.wait_for("unmounted or replaced")
        self.watcher.stop()
        self.watch()
        self.watcher.wait_for("unmounted or replaced")
        self.mount(self.clips, "--bind", self.folder / "disk")
        self.record("b", size=SMALL)
        self.wait_for_files(self.host, "a", "b")
        self.assertEqual(self.latest()["release"], 2)

    def test_deleting_a_version_1_record_of_mounts_accepts_the_loss(self):
        self.publish()
        record = self.folder / "camera-latest.channel.mounts"
        record.write_text(f'shoal mounts 1\n"{self.clips}/" "ext4 /mnt/camera/ 5f3a"\n')
        self.record("a", size=SMALL)
        self.watch()
        self.watcher.wait_for(f"delete {record}")
        record.unlink()
        self.watcher.wait_for('"release":2')

    def publish_with_a_disk(self):
        self.content = self.clips
        self.small_disk(self.clips / "disk", "4m")
        self.record("a", "disk/b", size=SMALL)
        self.publish()

    def test_a_single_publish_stops_for_a_lost_disk_until_the_record_is_deleted(self):
        self.publish_with_a_disk()
        subprocess.run(["umount", "--lazy", self.clips / "disk"], check=True)
        record = self.folder / "camera-latest.channel.mounts"
        for _ in range(2):
            self.assertRegex(self.publish(code=5), f"{self.clips}/disk/: its file system was unmounted.*delete {record}")
        self.watch()
        self.watcher.wait_for("unmounted or replaced")
        self.watcher.stop()
        self.assertEqual(self.latest()["release"], 1)
        record.unlink()
        self.assertIn("disk/b", self.publish())
        self.assertEqual(self.latest()["release"], 2)

    def test_a_single_publish_accepts_a_new_volume_an_exclusion_and_another_source(self):
        self.publish_with_a_disk()
        subprocess.run(["umount", "--lazy", self.clips / "disk"], check=True)
        self.small_disk(self.clips / "disk", "4m")
        self.record("disk/c", size=SMALL)
        self.publish()
        self.content = self.folder / "other"
        self.content.mkdir()
        (self.content / "d").write_text("d")
        self.publish()
        self.content = self.clips
        self.publish()
        subprocess.run(["umount", "--lazy", self.clips / "disk"], check=True)
        self.publish("--exclude", "disk")
        self.assertEqual(self.latest()["release"], 5)

    def test_it_follows_a_link_that_moves(self):
        self.record("a", size=SMALL)
        self.clips.symlink_to(self.clips.rename(self.folder / "first"))
        self.watch()
        self.wait_for_files(self.host, "a")
        (self.folder / "second").mkdir()
        (self.folder / "second" / "b").write_text("b")
        self.clips.unlink()
        self.clips.symlink_to("second")
        self.wait_for_files(self.host, "b")

    def test_an_unreadable_directory_keeps_its_files_and_blocks_no_other(self):
        (self.clips / "lost+found").mkdir(mode=0)
        (self.clips / "day").mkdir()
        self.record("day/a", size=SMALL)
        self.watch(prefix=UNPRIVILEGED)
        self.wait_for_files(self.host, "day")
        (self.clips / "day").chmod(0)
        self.watcher.wait_for("day cannot be read.*--exclude")
        self.record("b", size=SMALL)
        self.wait_for_files(self.host, "b", "day")
        self.assertTrue((self.host.to / "current/day/a").exists())
        self.watcher.stop()
        self.watch(prefix=UNPRIVILEGED)
        self.watcher.wait_for("would delete the followers' copies")

    def test_a_file_whose_writer_cannot_be_seen_waits_longer(self):
        self.record("own", "old", "recent", size=SMALL)
        os.utime(self.clips / "old", (0, 0))
        for name in ("old", "recent"):
            os.chown(self.clips / name, 1000, 1000)
        self.watch("--settle-unseen", "1h", prefix=UNPRIVILEGED)
        self.wait_for_files(self.host, "old", "own")
        self.assertIn("cannot see the writers", self.watcher.output())

    def test_it_registers_again_with_a_tracker_that_lost_its_database(self):
        self.record("a", size=SMALL)
        self.watch("--token-file", "token")
        self.arrived(self.host, 1)
        self.tracker.stop()
        for file in self.folder.glob("db*"):
            file.unlink()
        self.tracker.start()
        self.record("b", size=SMALL)
        self.watcher.wait_for('"release":2')
        self.assertEqual(self.latest()["release"], 2)

    def test_wrong_options_are_refused(self):
        publish = ("publish", "camera/latest", "--key", "camera.key")
        self.assertIn("--watch needs a directory", self.shoal(*publish, self.content, "--watch", code=2))
        self.assertIn("--watch", self.shoal(*publish, self.clips, "--settle", "1s", code=2))
        self.assertIn("--seed-for", self.shoal(*publish, self.clips, "--watch", "--seed-for", "1s", code=2))


class WithADaemon(WatchCase):
    def test_snapshots_and_torrents_do_not_accumulate(self):
        self.start_publisher()
        host = self.follower("host")
        self.record("0", "1")
        self.watch()
        first = self.arrived(host, 1)
        for number in range(2, 6):
            self.record(str(number))
            self.assertEqual(self.arrived(host, number)["0"], first["0"])
        wait_until(lambda: len(self.snapshots()) == len(self.torrents()) == 3, "as many as the channel keeps")
        self.create("--after", "camera-latest.channel", "--keep", "2")
        self.register()
        wait_until(lambda: len(self.snapshots()) == len(self.torrents()) == 2, "as many as the new root keeps")
        (self.clips / "0").unlink()
        self.arrived(host, 6)
        wait_until(lambda: len(self.snapshots()) == len(self.torrents()) == 1, "none has the deleted clip")
        self.assertNotIn("content changed", self.publisher.output() + host.daemon.output())
        self.assertEqual(self.events("listening"), [])

    def test_the_same_content_again_does_not_count_as_a_kept_release(self):
        self.start_publisher()
        self.record("a", size=SMALL)
        self.watch()
        self.watcher.wait_for('"release":1')
        self.record("b", size=SMALL)
        self.watcher.wait_for('"release":2')
        os.utime(self.clips / "b")
        self.watcher.wait_for('"published_already"')
        self.record("c", size=SMALL)
        self.watcher.wait_for('"release":3')
        time.sleep(3)  # A release that is no longer kept stays for two seconds.
        self.assertCountEqual([torrent["info_hash"] for torrent in self.torrents()], [event["info_hash"] for event in self.events("published")])
        self.assertEqual(len(self.snapshots()), 3)

    def test_a_full_disk_gets_its_space_back_even_if_nothing_can_be_published(self):
        self.start_publisher()
        self.small_disk(self.clips, "4m")
        self.record(*"abcd", size=1 << 20)
        self.watch("--max-delete", "0")
        self.wait_for_files(self.follower("host"), *"abcd")
        self.assertEqual(shutil.disk_usage(self.clips).free, 0)
        (self.clips / "a").unlink()
        wait_until(lambda: shutil.disk_usage(self.clips).free == 1 << 20, "the space is free")
        self.record("a", size=SMALL)
        self.watcher.wait_for('"release":2')
        self.watcher.stop()
        (self.clips / "b").unlink()
        self.watch("--max-delete", "0")
        wait_until(lambda: shutil.disk_usage(self.clips).free > 1 << 20, "the earlier run's snapshot is deleted")

    def test_an_appended_log_leaves_the_release_intact(self):
        self.start_publisher()
        (self.clips / "log").write_text("one\n")
        self.watch()
        self.watcher.wait_for('"published"')
        with (self.clips / "log").open("ab", buffering=0) as log:
            log.write(b"two\n")
            host = self.follower("host")
            host.wait("healthy", 1)
            self.assertEqual(host.current(), {"log": b"one\n"})
        self.arrived(host, 2)

    def test_it_seeds_while_the_daemon_is_away(self):
        self.start_publisher()
        self.record("a", size=SMALL)
        self.watch()
        self.watcher.wait_for('"release":1')
        self.record("b", size=SMALL)
        self.watcher.wait_for('"release":2')
        self.publisher.stop()  # If this interrupts the handover, the watcher keeps release 2 itself.
        host = self.follower("host")
        self.arrived(host, 2)
        start_local_daemon(self)
        self.record("c", size=SMALL)
        self.arrived(host, 3)
        self.watcher.wait_for('"release":3')
        first, _, third = (event["info_hash"] for event in self.events("published"))
        self.assertLessEqual({first, third}, {torrent["info_hash"] for torrent in self.torrents()})

    def test_it_renews_the_head_and_leaves_a_rollback_alone(self):
        self.create("--expires", "6s")
        self.register()
        self.record("a", size=SMALL)
        self.watch()
        self.watcher.wait_for('"release":1')
        self.record("b", size=SMALL)
        self.watcher.wait_for('"release":2')

        def status():
            return json.loads(self.call("GET", "?status")[1])
        renewed = status()["sequence"]
        wait_until(lambda: status()["sequence"] > renewed, "a renewal")
        back = json.loads(self.shoal("rollback", "camera/latest", "--key", "camera.key", "--json"))["sequence"]
        wait_until(lambda: status()["sequence"] > back, "a renewal of the rollback")
        self.assertEqual(self.latest()["release"], 1)

    def test_a_daemon_that_needs_credentials_is_named_and_then_used(self):
        self.channel()
        daemon = Machine(self, "publisher", "--rpc-auth", "user:a-long-password")
        self.record("a", size=SMALL)
        self.assertIn("SHOAL_RPC_AUTH", self.publish_tree(self.clips, "--rpc", daemon.rpc, "--seed-for", "0s"))
        with unittest.mock.patch.dict(os.environ, SHOAL_RPC=daemon.rpc, SHOAL_RPC_AUTH="user:a-long-password"):
            self.assertNotIn("listening", self.publish_tree(self.clips))
            self.assertEqual([row["name"] for row in self.torrents()], ["clips"])


if __name__ == "__main__":
    unittest.main()
