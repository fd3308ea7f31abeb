"""The daemon only ever reads a directory that was published."""

import json
import shutil
import sqlite3

from channel_support import start_local_daemon
from shoal_testing.processes import run, wait_until
from shoal_testing.tools import program, tool
from tree_support import TreeCase, describe, fingerprint, make_tree

FIRST = {"weights": b"1" * 100_000, "empty": b"", "link": "weights"}
SECOND = {"weights": b"2" * 100_000, "train.log": b"notes"}


class Sources(TreeCase):
    def setUp(self):
        super().setUp()
        self.start_publisher()
        self.work = make_tree(self.folder / "work" / "out", FIRST)
        self.archive = make_tree(self.folder / "archive" / "out", FIRST)
        self.assertIn(f"the daemon serves {self.work}: leave it unchanged", self.publish_tree(self.work))

    def build_again(self):
        """Replaces the published directory with work that is not published, and returns its fingerprint."""
        shutil.rmtree(self.work)
        return fingerprint(make_tree(self.work, SECOND))

    def restart_publisher(self, meanwhile=lambda: None):
        self.publisher.stop()
        meanwhile()
        self.publisher = start_local_daemon(self)

    def wait_for_seeding(self):
        wait_until(lambda: [one["state"] for one in self.torrents()] == ["seeding"], "one torrent that is seeded")

    def test_publishing_a_copy_serves_the_copy_and_leaves_new_work_alone(self):
        before = self.build_again()
        self.assertIn("already published", self.publish_tree(self.archive))
        follower = self.follower("host")
        follower.wait("healthy", 1)
        self.assertEqual(describe(follower.to / "current"), describe(self.archive))
        self.assertEqual(fingerprint(self.work), before)

    def test_the_first_directory_may_be_deleted_after_a_copy_was_published(self):
        self.publish_tree(self.archive)
        shutil.rmtree(self.work.parent)
        self.restart_publisher()
        self.follower("host").wait("healthy", 1)
        self.assertFalse(self.work.parent.exists())

    def test_no_request_and_no_restart_writes_to_a_changed_source(self):
        self.follower("host").wait("healthy", 1)  # It has everything that the publisher's daemon lacks from now on.
        before = self.build_again()
        for step in (lambda: self.shoal("verify", "all"), lambda: self.shoal("resume", "all"), self.restart_publisher,
                     lambda: (self.shoal("pause", "all"), self.shoal("resume", "all"))):
            step()
            self.wait_for_error("the published source")
        self.shoal("remove", "all", "--delete-content")
        self.restart_publisher()
        self.assertEqual(fingerprint(self.work), before)

    def test_a_deleted_source_is_not_downloaded_and_is_served_again_once_restored(self):
        self.follower("host").wait("healthy", 1)
        self.restart_publisher(lambda: shutil.rmtree(self.work))
        self.wait_for_error("No such file")
        self.assertIn("No such file", self.shoal("resume", "all", code=1))
        self.assertEqual(list(self.work.parent.iterdir()), [])
        shutil.copytree(self.archive, self.work, symlinks=True)
        self.shoal("resume", "all")
        self.wait_for_seeding()

    def test_an_intact_source_is_neither_moved_replaced_nor_deleted(self):
        before = fingerprint(self.work)
        moved = run([tool("transmission-remote"), "127.0.0.1:9091", "-t", "1", "--move", self.folder / "moved"])
        self.assertIn("which the daemon only reads", moved.stdout + moved.stderr)
        for number, (other, directory) in enumerate((("other/out", self.work.parent), ("other/work", self.folder)), 2):
            self.shoal("add", self.share(make_tree(self.folder / other, SECOND)), "--force", "--dir", directory)
            self.wait_for_error("which the daemon only reads")
            self.shoal("remove", number, "--delete-content")
        self.shoal("remove", "1", "--delete-content")
        self.publisher.wait_for(r"torrent removed id=1 .* with content=no")
        self.restart_publisher()
        self.assertEqual(fingerprint(self.work), before)

    def test_a_source_from_a_version_without_roles_is_recognised(self):
        def forget_role():
            database = sqlite3.connect(self.folder / "state" / "state.db")
            with database:
                record = json.loads(database.execute("SELECT text FROM record WHERE number = 1").fetchone()[0])
                del record["role"]
                database.execute("UPDATE record SET text = ? WHERE number = 1", [json.dumps(record)])
            database.close()

        self.follower("host").wait("healthy", 1)
        before = self.build_again()
        self.restart_publisher(forget_role)
        self.wait_for_error("the published source")
        self.assertEqual(run([program("shoal"), "resume", "all"]).returncode, 0)
        self.wait_for_error("the published source")
        self.assertEqual(fingerprint(self.work), before)
