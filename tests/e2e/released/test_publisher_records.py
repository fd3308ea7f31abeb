"""What `shoal publish` and `shoal rollback` of earlier releases left on the publisher's machine. See released/README.md."""

import os
import re

from publisher_fixtures import CLIPS, CLIPS_ON_DISK, MOUNTS, mount_disk, snapshots, watch
from released_support import CHANNEL, FLEET, LOCAL, ROOT, events, read, torrents, write
from test_stored_formats import FOURTH_RELEASE, SEEDING, FixtureCase, replace_in, unpacked


def start_tracker(box):
    box.environment.update(FLEET)
    box.tracker("--db", "tracker.db")


def latest(box):
    return box.json("shoal", "channel", "latest", CHANNEL, "-o", "latest.torrent")["release"]


def published(box, watcher):
    """Returns the number and the removed files of the watcher's first release."""
    event = box.wait(lambda: events(watcher, "published"), "a release")[0]
    return event["release"], event["removed"]


class Mounts(FixtureCase):
    def watch_without_the_disk(self, box):
        start_tracker(box)
        write("clips", {**CLIPS, "new": b"new"})
        return watch(box)

    def test_a_missing_disk_stops_releases_until_it_is_back(self):
        def check(box):
            watcher = self.watch_without_the_disk(box)
            watcher.wait_for(f'{ROOT}/clips/disk/: its file system was unmounted or replaced|"published"')
            self.assertEqual((events(watcher, "published"), latest(box)), ([], 1))
            watcher.stop()
            mount_disk(box)
            write("clips", CLIPS_ON_DISK)
            self.assertEqual(published(box, watch(box)), (2, []))
        self.for_each("mounts", check, FOURTH_RELEASE)

    def test_files_may_be_deleted_from_the_recorded_disk(self):
        def check(box):
            # Each mount of a tmpfs has a new identifier.
            stamp = b"%x" % os.statvfs(mount_disk(box)).f_fsid
            record, count = re.subn(rb'(?<=/clips/disk/ )\w+(?=")', stamp, read(MOUNTS))
            self.assertEqual(count, 1)
            write(MOUNTS, record)
            self.assertEqual(published(box, self.watch_without_the_disk(box)), (2, list(CLIPS_ON_DISK)))
        self.for_each("mounts", check, FOURTH_RELEASE)

    def test_newer_record_is_ignored(self):
        with unpacked(f"mounts-{FOURTH_RELEASE}") as box:
            replace_in(MOUNTS, b"shoal mounts 1\n", b"shoal mounts 2\n")
            self.assertEqual(published(box, self.watch_without_the_disk(box)), (2, list(CLIPS_ON_DISK)))


class Snapshots(FixtureCase):
    def test_that_of_a_killed_watcher_is_deleted(self):
        def check(box):
            [abandoned] = snapshots()
            start_tracker(box)
            box.publish_in_fleet(write("clips", {**CLIPS, **CLIPS_ON_DISK, "new": b"new"}))
            self.assertNotIn(abandoned, snapshots())
        self.for_each("mounts", check, FOURTH_RELEASE)

    def test_a_served_one_stays_and_supplies_its_release(self):
        def check(box):
            [served] = snapshots()
            start_tracker(box)
            box.daemon()
            box.wait(lambda: [one["status"] for one in torrents("status").values()] == [SEEDING], "the daemon serves the snapshot")
            self.assertEqual(latest(box), 1)
            box.run("shoal", "get", "latest.torrent", "-o", "got", "--peer", "127.0.0.1:7100", "--listen", "127.0.0.1:0", "--seed-for", "0", *LOCAL)
            self.assertEqual(read("got/clips"), CLIPS)
            box.publish_in_fleet(write("clips", {**CLIPS, "new": b"new"}))
            self.assertEqual((latest(box), read(served / "clips")), (2, CLIPS))
        self.for_each("snapshot", check, FOURTH_RELEASE)


class UnsentRelease(FixtureCase):
    def test_the_next_publish_sends_it(self):
        def check(box):
            start_tracker(box)
            box.publish_in_fleet(ROOT / "origin/today")
            self.assertEqual(latest(box), 4)
        self.for_each("unsent", check, "460248e")

    def test_a_later_rollback_by_another_machine_replaces_it(self):
        def check(box):
            start_tracker(box)
            said = ROOT / "fleet/operator/camera-latest.channel.said"
            record = said.read_bytes()
            said.unlink()
            box.run("shoal", "rollback", CHANNEL)
            said.write_bytes(record)
            self.assertIn("ignoring release 4", box.run("shoal", "channel", "renew", CHANNEL).stderr)
            self.assertEqual(latest(box), 1)
            self.assertEqual(box.json("shoal", "channel", "latest", CHANNEL)["sequence"], 7, "above that of the unsent head")
        self.for_each("unsent", check, "460248e")

    def test_a_rollback_withdraws_it(self):
        def check(box):
            start_tracker(box)
            self.assertIn("to release 2 from 4", box.run("shoal", "rollback", CHANNEL).stdout)
        self.for_each("unsent", check, "460248e")
